import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { tokensOf, tokensOfModule } from "../spec/tokens.ts"

/** Whether a module or a configuration in `dir` has a character beyond ASCII outside its comments. */
export const hasAccents = (dir: string): boolean =>
  globSync("*.{tla,cfg}", { cwd: dir }).some((file) => {
    const source = readFileSync(join(dir, file), "utf8")
    return (file.endsWith(".tla") ? tokensOfModule(source) : tokensOf(source)).some(({ text }) =>
      /\P{ASCII}/u.test(text)
    )
  })
