// Goal: the manual's table of known faults has each fault that a patch names.
import { globSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"

const root = join(import.meta.dirname, "../../../../..")
const read = (file) => readFileSync(join(root, file), "utf8")

test("each patch is in the table, with its jars", () => {
  const table = read("docs/check/tlc.md").split(/^## Known faults$/m)[1].split(/^#/m)[0]
  const rows = [...table.matchAll(/^\| (\w+(?:, \w+)*) \|.*\| (.*) \|$/gm)]
  const jarsOf = new Map(rows.flatMap(([, faults, jars]) => faults.split(", ").map((fault) => [fault, jars])))
  const patches = globSync("check/tools/tlc/patches/*Patches.java", { cwd: root })
    .flatMap((file) => [...read(file).matchAll(/@Patch\(fault = ("\w+"|\{.*?\})([^]*?)\)\n/g)])
    .flatMap(([, faults, rest]) =>
      (faults.match(/\w+/g) ?? []).map((fault) => [fault, rest.includes("pinnedOnly") ? "pinned" : "all"])
    )
  expect(patches.length).toBeGreaterThan(40)
  expect(patches.map(([fault]) => [fault, jarsOf.get(fault)])).toEqual(patches)
})
