// Goal: an undecided check never looks like a measurement, and never improves the summary.
import { expect, test } from "vitest"
import type { Time } from "../../../bench/ownModel/measure.ts"
import { tableOf } from "../../../bench/ownModel/table.ts"

const ok = (cpuMs: number): Time => ({ verdict: "ok", cpuMs })
const undecided: Time = { verdict: "time", cpuMs: 1000 }

const warmColumn = (...pairs: ReadonlyArray<readonly [theirs: Time, ours: Time]>): ReadonlyArray<string> => {
  const results = pairs.map(([theirs, ours], n) => ({
    name: `${n}`,
    description: "",
    theirs: { warm: theirs, cold: ok(1) },
    ours: [{ warm: ours, cold: ok(1) }]
  }))
  const { head, rows } = tableOf(results, [{ name: "step" }])
  return rows.map((row) => row[head.indexOf("step, warm")]!)
}

test("the summary covers the cases that Porcupine decides", () => {
  expect(warmColumn([ok(800), ok(100)], [ok(100), ok(200)], [undecided, ok(100)], [undecided, undecided])).toEqual([
    "8.00× (100 ms)",
    "0.50× (200 ms)",
    "over 10.0× (100 ms)",
    "no ratio (undecided after 1.00 s)",
    "2.00×",
    "0.50× (`1`)"
  ])
})

test("a case that only Porcupine decides makes the summary an upper bound", () => {
  expect(warmColumn([ok(100), ok(100)], [ok(250), undecided]).slice(1)).toEqual([
    "under 0.25× (undecided after 1.00 s)",
    "under 0.50×",
    "under 0.25× (`1`)"
  ])
})
