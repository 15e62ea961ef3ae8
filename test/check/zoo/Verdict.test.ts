// Goal: an unfinished detector causes neither a pass nor a failure. Method: prepared rows with timeouts.
import { describe, expect, test } from "vitest"
import { columns } from "../../../check/zoo/Matrix.ts"
import type { Cell, Column, MutantRow, WatcherRow } from "../../../check/zoo/Matrix.ts"
import { verdictOf } from "../../../check/zoo/Verdict.ts"

const killed: Cell = { status: "killed", name: "VoteOnce", where: "election", names: ["VoteOnce"], seconds: 1 }
const silent: Cell = { status: "silent", seconds: 1 }
const open: Cell = { status: "failed", reason: "timed out after 240 s of CPU time", seconds: 240, undecided: true }
const threw: Cell = { status: "failed", reason: "TypeError", seconds: 1 }

const row = (id: string, cells: Partial<Record<Column, Cell>>, missing: ReadonlyArray<string> = []): MutantRow => ({
  id,
  rule: "",
  title: `mistake ${id}`,
  cells: {
    ...Object.fromEntries(columns.map((column) => [column, { status: "absent" }])) as Record<Column, Cell>,
    ...cells
  },
  missing
})
const sober = row("none", { explorer: silent, fuzz: silent })

const verdict = (
  rows: ReadonlyArray<MutantRow>,
  controls: ReadonlyArray<MutantRow> = [sober],
  watchers: ReadonlyArray<WatcherRow> = []
) => verdictOf({ rows, watchers, properties: [] }, controls, { alarms: [], open: [] })
const nothing = { faults: [], undecided: [] }

describe("A mutant", () => {
  test("is killed if its expected property detects it, even if other detectors time out", () => {
    expect(verdict([row("E01", { explorer: killed, fuzz: open, runtime: open })])).toEqual(nothing)
  })

  test("that is not detected survives if all detectors finished, and is undecided if one timed out", () => {
    expect(verdict([row("E01", { explorer: silent, fuzz: threw })]))
      .toEqual({ faults: ["E01 survives (mistake E01); fuzz: TypeError"], undecided: [] })
    expect(verdict([row("E01", { explorer: silent, fuzz: open })]))
      .toEqual({
        faults: [],
        undecided: ["whether E01 is killed (mistake E01); fuzz: timed out after 240 s of CPU time"]
      })
  })

  test("is undecided if the explorer times out before it finds the expected violation", () => {
    expect(verdict([row("E01", { explorer: open, fuzz: killed }, ["VoteOnce"])]).undecided).toHaveLength(1)
    expect(verdict([row("E01", { explorer: silent, fuzz: killed }, ["VoteOnce"])]).faults).toHaveLength(1)
  })

  test("that is a pair is undecided if TLC times out, and fails the zoo if TLC finds nothing", () => {
    expect(verdict([row("E01", { explorer: killed, pair: open })]).undecided).toHaveLength(1)
    expect(verdict([row("E01", { explorer: killed, pair: silent })]).faults).toEqual(["E01 as a pair: not detected"])
  })
})

describe("On the unmutated code", () => {
  test("a detector that reports a bug fails the zoo", () => {
    expect(verdict([row("E01", { explorer: killed })], [row("none", { explorer: killed })]).faults).toHaveLength(1)
  })

  test("a detector that times out makes undecided only the mutants that it alone detects", () => {
    const slow = [row("none", { explorer: silent, fuzz: open })]
    expect(verdict([row("E01", { explorer: killed, fuzz: killed })], slow)).toEqual(nothing)
    expect(verdict([row("L02", { explorer: silent, fuzz: killed })], slow).undecided).toHaveLength(1)
  })
})

test("A checker mutant is undecided if its negative check did not finish", () => {
  const watcher: WatcherRow = {
    id: "W01",
    title: "a mistake",
    noticedBy: "a check",
    notice: undefined,
    skipped: false,
    seconds: 1
  }
  expect(verdict([], [], [watcher]).faults).toEqual(["W01 is not detected (a mistake): a check"])
  expect(verdict([], [], [{ ...watcher, undecided: "out of memory" }]).undecided).toHaveLength(1)
})
