// Goal: the guide lists the MIT suites without a gap, and each test name in the guide or a title selects its scenario.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { labs } from "../../../../check/runs/labs/run.ts"
import { isNamed } from "../../../../check/runs/labs/testNames.ts"

const guide = readFileSync(new URL("../../../../check/runs/labs/README.md", import.meta.url), "utf8")
const rows = [...guide.slice(guide.indexOf("| id |")).matchAll(/^\| (\w+)-(\d+) \| (.*) \| (.*) \|$/gm)]
  .map(([, suite, number, requirement, check]) => ({ suite, number: Number(number), requirement, check }))

const selected = (name: string): ReadonlyArray<string> => labs.filter((lab) => isNamed(lab, name)).map(({ id }) => id)

const mitSuites = {
  N: 13,
  RA: 3,
  RB: 10,
  RC: 8,
  RD: 7,
  KS: 6,
  KV1: 4,
  LK: 6,
  SM: 8,
  KA: 14,
  KB: 9,
  C: 13,
  S: 15,
  S5: 23
}

test.each(Object.entries(mitSuites))("the guide lists %s from 1 to %i", (name, length) => {
  expect(rows.filter(({ suite }) => suite === name).map(({ number }) => number))
    .toEqual(Array.from({ length }, (_, n) => n + 1))
})

test("each test name in the guide selects the scenarios of its row", () => {
  const pairs = rows.filter(({ suite }) => suite in mitSuites || ["E", "HC"].includes(suite))
    .flatMap(({ check, requirement }) => {
      const names = requirement.match(/(?<=^|^lock |, )[A-Z][\w.]+|^\w+$/g) ?? []
      const ids = check.match(/(?<=--only )[\w-]+/g) ?? []
      return names.flatMap((name) => ids.map((id) => ({ id, name })))
    })
  expect(pairs.length).toBeGreaterThan(140)
  expect(pairs.filter(({ id, name }) => !selected(name).includes(id))).toEqual([])
})

test("a test name that begins a title selects its scenario", () => {
  for (const { id, title } of labs) {
    const name = /^(?:\w+-\d+:? )*([A-Z]\w+)(?:[:,]|$)/.exec(title)?.[1]
    if (name !== undefined) expect(selected(name), name).toContain(id)
  }
})

test("a name matches as a whole, and selects its scenario in every suite", () => {
  expect(selected("figure8")).toEqual(["RC-4"])
  expect(selected("Concurrent2")).toEqual(["KS-2", "S-7"])
  expect(selected("")).toEqual([])
})

test.each([
  ["TestBackup2B", ["RB-9"]],
  ["TestFigure8Unreliable3C", ["RC-6"]],
  ["Backup3B", ["RB-9"]],
  ["TestFigure83C", ["RC-4"]],
  ["TestPersist12C", ["RC-1"]],
  ["TestConcurrent1_5B", ["S-6"]],
  ["TestBasic2", ["KS-1"]],
  ["TestMulti", ["C-4", "C-5", "C-11"]],
  ["TestMemPutManyClientsReliable", ["KV1-3"]],
  ["TestReliableBasic", ["LK-1"]],
  ["TestReliableNested", ["LK-2"]],
  ["Basic4A", ["SM-1"]],
  ["TestBackup2", []],
  ["Test", []]
])("%s selects %j", (name, ids) => {
  expect(selected(name)).toEqual(ids)
})

test("the lab's part in a Go name selects no suite, because the numbers have changed over the years", () => {
  expect(selected("TestBasic4A")).toEqual(selected("Basic"))
})
