// Goal: the package has no sources, so the manual names what each import path exports, and each call of a node.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"

const root = new URL("../../", import.meta.url)
const read = (path) => readFileSync(new URL(path, root), "utf8")
const paths = Object.entries(JSON.parse(read("package.json")).exports)
  .map(([path, files]) => [`lockstep${path.slice(1)}`, files.default.replace("./dist/", "").replace(/js$/, "ts")])

test.each(paths)("the table of libraries has %s, with exports that exist", async (path, source) => {
  const row = read("docs/reference/commands.md").split("\n").find((line) =>
    new RegExp(`^\\| \\[?\`${path}\``).test(line)
  )
  const listed = Array.from(row!.split("|").at(-2)!.matchAll(/`(\w+)`/g), ([, name]) => name)
  const exported = Object.keys(await import(new URL(source, root).href))
  expect(exported).toEqual(expect.arrayContaining(listed))
  expect(listed.length > 0).toBe(exported.length > 0)
})

test("the manual of a user's machine has every call of the node, and no link into the sources", () => {
  const manual = read("docs/run/state-machine.md")
  const calls = Array.from(
    read("src/replica/node/promised.ts").matchAll(/^ {2}readonly (\w+): [(<]/gm),
    ([, name]) => name
  )
  expect(calls).toContain("submit")
  expect(calls.filter((call) => !new RegExp(`^\\| [^|]*\`${call}\\(`, "m").test(manual))).toEqual([])
  expect(manual).not.toMatch(/\]\(\.\.\/\.\.\/(src|check)\//)
})
