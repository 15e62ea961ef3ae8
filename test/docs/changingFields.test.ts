// Goal: the manual says what a change of each field of the cluster file does. Method: compare its table with the Schema.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { File } from "../../src/shell/ClusterFile.ts"
import { root } from "./Page.ts"

/** The paths of all fields, each with whether it has fields of its own. A record's keys are written as `ID`. */
const pathsIn = (ast, path: ReadonlyArray<string> = []): ReadonlyArray<readonly [path: string, isLeaf: boolean]> => {
  const children = [
    ...(ast.propertySignatures ?? []).map(({ name, type }) => [name, type]),
    ...(ast.indexSignatures ?? []).map(({ type }) => ["ID", type])
  ]
  return [
    [path.join("."), children.length === 0],
    ...children.flatMap(([name, type]) => pathsIn(type, [...path, name]))
  ]
}

const section = readFileSync(join(root, "docs/reference/configuration.md"), "utf8").split("\n## Changing a field\n")[1]!
const rows = [...section.matchAll(/^\| `(.*?)` \| (.*?) \|/gm)]
const listed = rows.flatMap(([, fields]) => fields!.split("`, `"))
const paths = pathsIn(File.ast)

test("each field of the cluster file has a row", () => {
  const leaves = paths.filter(([, isLeaf]) => isLeaf).map(([path]) => path)
  expect(leaves).toEqual(expect.arrayContaining(["cluster", "servers.ID.listen.http", "settings.lease", "groups.ID"]))
  expect(leaves.filter((path) => !listed.includes(path))).toEqual([])
})

test("each row has one of the four classes, and names fields that exist and are in no other row", () => {
  expect(new Set(rows.map((row) => row[2]))).toEqual(new Set(["free", "stop all", "ignored", "refused"]))
  expect(listed.filter((field) => !paths.some(([path]) => path === field))).toEqual([])
  expect(listed).toEqual([...new Set(listed)])
})
