// Goal: the rules T1 to T4 of log time. Method: by example.
import { expect, test } from "vitest"
import { Anchored, Carried, MayStamp, Pulses, ReadingAt, Reset } from "../../../src/kv/LogTime.ts"

const anchor = Reset(100, 7)

test("T1: a reading is the anchor's time plus the whole milliseconds since", () => {
  expect(ReadingAt(anchor, 9.9)).toBe(102)
})

test("T1: only a command of a term that the server does not lead resets the anchor, even backwards", () => {
  expect(Anchored(anchor, { type: "command", term: 1 }, 2, 90, 8)).toEqual({ time: 90, clock: 8 })
  expect(Anchored(anchor, { type: "command", term: 2 }, 2, 90, 8)).toBe(anchor)
  expect(Anchored(anchor, { type: "noop", term: 1 }, 2, 90, 8)).toBe(anchor)
})

test("T2: a leader stamps no entry while one of an earlier term is not applied", () => {
  expect([MayStamp(2, 1), MayStamp(2, 2)]).toEqual([false, true])
})

test("T3: a shard takes its own log time to its next group", () => {
  expect(Carried(100, 5)).toBe(105)
})

test("T4: each overdue part gets a pulse, or else the first part after a period without entries", () => {
  const [late, early] = [{ expiry: 30 }, { expiry: 20 }]
  expect([9, 10, 20, 21, 31].map((reading) => Pulses([late, early], 0, reading, 10))).toEqual([
    [],
    [late],
    [late],
    [early],
    [late, early]
  ])
})
