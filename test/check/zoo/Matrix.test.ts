// Goal: the last line of the zoo's report agrees with its verdict. Method: a row that only a side detector noticed.
import { expect, test } from "vitest"
import { columns, matrixText } from "../../../check/zoo/Matrix.ts"
import type { Cell, Column, MutantRow } from "../../../check/zoo/Matrix.ts"
import { verdictOf } from "../../../check/zoo/Verdict.ts"

const killed: Cell = { status: "killed", name: "VoteOnce", where: "election", names: ["VoteOnce"], seconds: 1 }
const silent: Cell = { status: "silent", seconds: 1 }
const open: Cell = { status: "failed", reason: "out of memory", seconds: 1, undecided: true }

const summary = (cells: Partial<Record<Column, Cell>>, missing: ReadonlyArray<string>, alarms: Array<string> = []) => {
  const absent = Object.fromEntries(columns.map((column) => [column, { status: "absent" }])) as Record<Column, Cell>
  const row: MutantRow = { id: "E01", rule: "", title: "a bug", cells: { ...absent, ...cells }, missing }
  const found = { rows: [row], watchers: [], properties: [] }
  const verdict = verdictOf(found, [], { alarms, open: [] })
  const text = matrixText({ ...found, ...verdict, scope: "deep", skipped: [], seconds: 1, interrupted: false })
  return text.split("\n").at(-1)
}

test("a mutant counts as killed only if all its expected violations were found", () => {
  expect(summary({ explorer: killed, pair: killed }, [])).toBe("1 of 1 mutants killed, in 1.0 s")
  expect(summary({ explorer: silent, fuzz: killed }, ["VoteOnce"])).toBe("0 of 1 mutants killed, 1 fault, in 1.0 s")
  expect(summary({ explorer: killed, pair: silent }, [])).toBe("0 of 1 mutants killed, 1 fault, in 1.0 s")
  expect(summary({ explorer: killed, pair: open }, [])).toBe("0 of 1 mutants killed, 1 undecided, in 1.0 s")
})

test("a false alarm is in the summary, although all mutants are killed", () => {
  expect(summary({ explorer: killed }, [], ["a check fails"])).toBe("1 of 1 mutants killed, 1 fault, in 1.0 s")
})
