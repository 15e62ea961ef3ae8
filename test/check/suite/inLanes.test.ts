// Goal: the scheduler fills its lanes, and no row starts before its input exists. Method: rows that sleep on virtual time.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as TestClock from "effect/testing/TestClock"
import { expect, test } from "vitest"
import { inLanes } from "../../../check/suite/inLanes.ts"
import type { Scheduled } from "../../../check/suite/inLanes.ts"
import { planOf } from "../../../check/suite/plan.ts"
import { Threads } from "../../../check/suite/Thread.ts"

interface Sleeper extends Scheduled<Sleeper> {
  readonly name: string
  readonly ms: number
}

const startsOf = (lanes: number, rows: ReadonlyArray<Sleeper>): Promise<Record<string, number>> =>
  Effect.gen(function*() {
    const starts: Record<string, number> = {}
    const fiber = yield* Effect.forkChild(inLanes(lanes, rows, ({ ms, name }) =>
      Effect.gen(function*() {
        starts[name] = yield* Clock.currentTimeMillis
        yield* Effect.sleep(ms)
      })))
    yield* TestClock.adjust("1 minute")
    yield* Fiber.join(fiber)
    return starts
  }).pipe(Effect.provide(TestClock.layer()), Effect.runPromise)

const runs: Sleeper = { name: "runs", ms: 30 }
const unselected: Sleeper = { name: "unselected", ms: 1 }
const rows: ReadonlyArray<Sleeper> = [
  runs,
  { name: "model", ms: 10 },
  { name: "proof", ms: 100, startsFirst: true },
  { name: "traces", ms: 20, after: [runs, unselected] }
]

test.each([
  { lanes: 1, starts: { proof: 0, runs: 100, model: 130, traces: 140 } },
  { lanes: 2, starts: { proof: 0, runs: 0, model: 30, traces: 40 } },
  { lanes: 8, starts: { proof: 0, runs: 0, model: 0, traces: 30 } }
])("with $lanes lanes, a row starts once it has a lane and its input", async ({ lanes, starts }) => {
  expect(await startsOf(lanes, rows)).toEqual(starts)
})

test("a row of the plan waits only for earlier rows of its stage, so one lane cannot deadlock", () => {
  const options = { deep: false, requireTlc: false, seed: 1, signal: AbortSignal.abort(), onProgress: (): void => {} }
  for (const stage of planOf(options, new Threads(), undefined, 1)) {
    for (const [n, { after = [], needs = [], startsFirst }] of stage.entries()) {
      expect(after.every((row) => !startsFirst && stage.slice(0, n).includes(row))).toBe(true)
      expect(needs.every((row) => after.includes(row))).toBe(true)
    }
  }
})
