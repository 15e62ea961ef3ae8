// Goal: `firstDifference` finds where two logs differ, whether or not they share pages. Method: a log of several pages,
// changed at every index.
import { expect, test } from "vitest"
import { lastIndex, replaceAfter } from "../../../src/raft/Server.ts"
import type { Entry, Log } from "../../../src/raft/Server.ts"
import { entriesOf, firstDifference, logOf } from "../../../check/models/raft/Log.ts"

const entries = (count: number, term = 1): ReadonlyArray<Entry> =>
  Array.from({ length: count }, () => ({ term, type: "command", value: "v" }))
const copy = (log: Log): Log => logOf(log.lastIncludedIndex, log.lastIncludedTerm, entriesOf(log))

test("two logs differ at the first unequal entry or where one ends, whether or not they share pages", () => {
  const log = logOf(7, 1, entries(300))
  expect([lastIndex(log), firstDifference(log, log), firstDifference(log, copy(log))]).toEqual([
    307,
    Infinity,
    Infinity
  ])
  for (let k = 7; k < 307; k++) {
    const shorter = replaceAfter(log, k, [])
    const other = replaceAfter(log, k, entries(2, 2))
    const same = replaceAfter(log, k, entries(307 - k))
    expect([shorter, other, same].map((changed) => firstDifference(log, changed))).toEqual([k + 1, k + 1, Infinity])
    expect([shorter, other, same].map((changed) => firstDifference(copy(changed), log))).toEqual([
      k + 1,
      k + 1,
      Infinity
    ])
  }
})

test("compacted entries are not compared, and a log with an earlier snapshot differs from index 1", () => {
  const [early, late] = [logOf(0, 0, entries(300)), logOf(200, 1, entries(100))]
  expect([firstDifference(early, late), firstDifference(late, early)]).toEqual([Infinity, 1])
  expect(firstDifference(early, logOf(200, 1, entries(100, 2)))).toBe(201)
})
