// Goal: the conformance rules accept Lockstep's own traces. Method: the rows of `check`, with few runs.
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { firstViolationIn } from "../../../check/runs/conformance/lockstepObservations.ts"
import type { Trace } from "../../../check/runs/trace/Format.ts"
import { conformanceRow } from "../../../check/suite/rows/conformance.ts"
import { fuzzRow, runtimeRow } from "../../../check/suite/rows/executions.ts"
import { acceptedTails, rejectedTails } from "../runs/trace/lostTails.ts"

it("a leader may lose entries that it has not counted as saved, and any other loss is rejected", () => {
  for (const [claim, trace] of acceptedTails) expect(firstViolationIn(trace), claim).toBeUndefined()
  const losses = rejectedTails.filter(([, , , found]) => found.includes("found the entries up to"))
  expect(losses.map(([, trace]) => firstViolationIn(trace)?.rule)).toEqual(Array(6).fill("log"))
})

it("traces of the core and of real replicas conform; a lowered term or no trace fails the row", async () => {
  const traces: Array<Trace> = []
  const options = {
    deep: false,
    requireTlc: false,
    seed: 7,
    signal: new AbortController().signal,
    onProgress: () => {}
  }
  await Effect.runPromise(fuzzRow(3, 20, traces, options).run)
  await Effect.runPromise(runtimeRow(3, 10, traces, options).run)
  const judged = (those: ReadonlyArray<Trace>) => Effect.runPromise(conformanceRow(() => those).run)
  expect(traces.length).toBeGreaterThan(5)
  expect(await judged(traces)).toMatchObject({ status: "ran" })
  const wrong = traces.map((trace) => ({
    ...trace,
    steps: trace.steps.map((step, n) =>
      n === trace.steps.length - 1
        ? { ...step, after: { ...step.after, currentTerm: step.before.currentTerm - 1 } }
        : step
    )
  }))
  expect(await judged(wrong)).toMatchObject({ status: "failed" })
  expect(await judged([])).toMatchObject({ status: "failed" })
})
