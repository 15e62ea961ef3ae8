// Goal: the column `proof` fails the zoo if an unsafe mutant is proved, and kills nothing. Method: prepared rows.
import { expect, test } from "vitest"
import { columns } from "../../../check/zoo/Matrix.ts"
import type { Cell, Column } from "../../../check/zoo/Matrix.ts"
import { mutants } from "../../../check/zoo/mutants/mutants.ts"
import { expectedOf } from "../../../check/zoo/ProofColumn.ts"
import type { ProofCell, ProofRow } from "../../../check/zoo/ProofColumn.ts"
import { verdictOf } from "../../../check/zoo/Verdict.ts"

const killed: Cell = { status: "killed", name: "VoteOnce", where: "election", names: ["VoteOnce"], seconds: 1 }

const faults = (expected: ProofRow["expected"], status: ProofCell["status"], explorer: Cell = killed) => {
  const absent = Object.fromEntries(columns.map((column) => [column, { status: "absent" }])) as Record<Column, Cell>
  const proof = { id: "E01", expected, code: { status, where: "rule A" } }
  const row = { id: "E01", rule: "", title: "a bug", cells: { ...absent, explorer }, missing: [], proof }
  return verdictOf({ rows: [row], watchers: [], properties: [] }, [], { alarms: [], open: [] }).faults
}

test("an unsafe mutant must not be proved, and a safe one must", () => {
  expect(faults("not proved", "proved")).toEqual(["E01 is unsafe, yet its code is proved"])
  expect(faults("not proved", "refused")).toEqual([])
  expect(faults("proved", "not proved")).toEqual(["E01 is safe, yet its code is not proved: rule A"])
  expect(faults("proved", "proved")).toEqual([])
})

test("a failed proof kills no mutant", () => {
  expect(faults("not proved", "not proved", { status: "silent", seconds: 1 })).toEqual(["E01 survives (a bug)"])
})

test("the column has the unsafe mutants of the Raft core, and three safe ones", () => {
  const of = (expected: string) => mutants.filter((mutant) => expectedOf(mutant) === expected).map(({ id }) => id)
  expect(of("not proved").length).toBeGreaterThanOrEqual(44)
  expect(of("proved").sort()).toEqual(["E16", "M19", "R17"])
})
