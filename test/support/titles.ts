/** For every test of the suite (vitest.config.ts): its title says what it claims, and doesn't print a whole value. */
import { beforeEach } from "vitest"

const longest = 120

beforeEach(({ task }) => {
  const { length } = task.name
  if (length > longest) throw new Error(`a title of ${length} characters, at most ${longest} are good to read`)
})
