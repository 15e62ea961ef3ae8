// Goal: the benchmark restarts each server once under load. Method: a run with few keys.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { measure, ownProgram } from "../../../bench/cluster/rollingRestart.ts"

test("a rolling restart covers all three servers, and its longest gap is that of the worst restart", async () => {
  const { longestGapMs, restarts } = await Effect.runPromise(measure(ownProgram, { keys: 1200, seconds: 1 }))
  expect(restarts.map(({ id }) => id).toSorted()).toEqual(["s1", "s2", "s3"])
  expect(restarts.filter((one) => one.startMs > 0 && one.longestGapMs > 0)).toHaveLength(3)
  expect(restarts.map((one) => one.longestGapMs).toSorted((a, b) => b - a)[0]).toBe(longestGapMs)
})
