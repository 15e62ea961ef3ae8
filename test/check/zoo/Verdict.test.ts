// Goal: what wasn't found out is neither a pass nor a fault. Method: rows as a busy machine leaves them.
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
  test("that its property noticed is killed, however slow the others were", () => {
    expect(verdict([row("E01", { explorer: killed, fuzz: open, runtime: open })])).toEqual(nothing)
  })

  test("that nobody noticed is unkilled when all had their say, and undecided when one hadn't", () => {
    expect(verdict([row("E01", { explorer: silent, fuzz: threw })]))
      .toEqual({ faults: ["E01 survives (mistake E01); fuzz: TypeError"], undecided: [] })
    expect(verdict([row("E01", { explorer: silent, fuzz: open })]))
      .toEqual({
        faults: [],
        undecided: ["whether E01 is killed (mistake E01); fuzz: timed out after 240 s of CPU time"]
      })
  })

  test("whose expected property the explorer hadn't the time to find is undecided", () => {
    expect(verdict([row("E01", { explorer: open, fuzz: killed }, ["VoteOnce"])]).undecided).toHaveLength(1)
    expect(verdict([row("E01", { explorer: silent, fuzz: killed }, ["VoteOnce"])]).faults).toHaveLength(1)
  })

  test("as a pair is undecided when TLC was, and a fault when TLC finds nothing", () => {
    expect(verdict([row("E01", { explorer: killed, pair: open })]).undecided).toHaveLength(1)
    expect(verdict([row("E01", { explorer: killed, pair: silent })]).faults).toEqual(["E01 as a pair: not detected"])
  })
})

describe("Without a mistake", () => {
  test("a column that notices one is a fault", () => {
    expect(verdict([row("E01", { explorer: killed })], [row("none", { explorer: killed })]).faults).toHaveLength(1)
  })

  test("one that didn't get to its end matters to mutants that no other notices", () => {
    const slow = [row("none", { explorer: silent, fuzz: open })]
    expect(verdict([row("E01", { explorer: killed, fuzz: killed })], slow)).toEqual(nothing)
    expect(verdict([row("L02", { explorer: silent, fuzz: killed })], slow).undecided).toHaveLength(1)
  })
})

test("A watcher whose check was ended before its time is undecided", () => {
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
