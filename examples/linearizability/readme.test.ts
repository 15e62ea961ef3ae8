// Goal: the examples in history-library.md are those that run here. Method: compare the text.
import { readdirSync, readFileSync } from "node:fs"
import { expect, test } from "vitest"

const here = new URL(".", import.meta.url)
const readme = readFileSync(new URL("../../docs/check/history-library.md", here), "utf8")
const example = /^From \[examples\/linearizability\/(.+)\]\(.+\/\1\):\n\n```ts\n([^]*?)\n```$/gm
const blocks = [...readme.matchAll(example)].map(([, name, code]) => [name!, code!] as const)

/** What users import in the place of our own files. */
const packages: ReadonlyArray<readonly [string, string]> = [
  ["../../check/tools/linearizability/index.ts", "lockstep/linearizability"],
  ["../../check/tools/linearizability/testing/vitest.ts", "lockstep/linearizability/vitest"],
  ["../../check/tools/linearizability/testing/concurrently.ts", "lockstep/linearizability/fast-check"],
  ["../../check/tools/linearizability/testing/Schedule.ts", "lockstep/linearizability/fast-check"]
]

test("history-library.md shows all examples", () => {
  expect(blocks.map(([name]) => name).sort()).toEqual(readdirSync(here).filter((name) => name !== "readme.test.ts").sort())
  expect(readme.match(/```/g)).toHaveLength(2 * blocks.length)
})

test.each(blocks)("history-library.md shows %s as it is", (name, code) => {
  const file = readFileSync(new URL(name, here), "utf8").trimEnd()
  expect(code).toBe(packages.reduce((text, [own, theirs]) => text.replaceAll(`"${own}"`, `"${theirs}"`), file))
})
