// Goal: the rules that judge any Raft raise no alarm about ours. Method: the rows of `check`, with few runs.
import * as Effect from "effect/Effect"
import { expect, it } from "vitest"
import { firstViolationIn } from "../../../check/runs/conformance/lockstepObservations.ts"
import type { Trace } from "../../../check/runs/trace/Format.ts"
import { conformanceRow } from "../../../check/suite/rows/conformance.ts"
import { fuzzRow, runtimeRow } from "../../../check/suite/rows/executions.ts"
import { acceptedTails, rejectedTails } from "../runs/trace/lostTails.ts"

it("a leader may lose its uncounted entries, and no server may lose others", () => {
  for (const [claim, trace] of acceptedTails) expect(firstViolationIn(trace), claim).toBeUndefined()
  const losses = rejectedTails.filter(([, , , found]) => found.includes("found the entries up to"))
  expect(losses.map(([, trace]) => firstViolationIn(trace)?.rule)).toEqual(Array(6).fill("log"))
})

it("random runs of the rules and of real replicas are a Raft's; one with a vote changed isn't", async () => {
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
