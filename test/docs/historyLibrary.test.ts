// Goal: the examples in history-library.md are those in examples/linearizability. Method: compare the text.
import { readdirSync, readFileSync } from "node:fs"
import { expect, test } from "vitest"

const examples = new URL("../../examples/linearizability/", import.meta.url)
const page = readFileSync(new URL("../../docs/check/history-library.md", import.meta.url), "utf8")
const example = /^From \[examples\/linearizability\/(.+)\]\(.+\/\1\):\n\n```ts\n([^]*?)\n```$/gm
const blocks = [...page.matchAll(example)].map(([, name, code]) => [name!, code!] as const)

test("history-library.md links to all examples", () => {
  const linked = Array.from(page.matchAll(/\(\.\.\/\.\.\/examples\/linearizability\/(.+?)\)/g), ([, name]) => name)
  expect(linked.sort()).toEqual(readdirSync(examples).sort())
  expect(page.match(/```/g)).toHaveLength(2 * blocks.length)
})

test.each(blocks)("history-library.md shows %s as it is", (name, code) => {
  expect(code).toBe(readFileSync(new URL(name, examples), "utf8").trimEnd())
})
