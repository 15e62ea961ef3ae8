// Goal: TLC accepts what real replicas do when a leader sends while it saves, and crashes before its fsync ends.
import { NodeServices } from "@effect/platform-node"
import { Effect } from "effect"
import { beforeAll, describe, expect, test } from "vitest"
import { projectJar } from "../../../../check/models/compare/TlcModel.ts"
import { firstViolationIn } from "../../../../check/runs/conformance/lockstepObservations.ts"
import { calm } from "../../../../check/runs/simulation/replicas/Network.ts"
import { runPlan } from "../../../../check/runs/simulation/replicas/Run.ts"
import { read } from "./alter.ts"
import type { Trace, TraceStep } from "../../../../check/runs/trace/Format.ts"
import { headerOf, linesOf, traceText } from "../../../../check/runs/trace/TraceWriter.ts"
import { validateTraces } from "../../../../check/runs/trace/validate.ts"
import { figure2, lastIndex } from "../../../../src/raft/Server.ts"
import { hasJava } from "../../../support/hasJava.ts"

/** A short run in which the power of the leader fails during an fsync. */
const traceOf = (seed: number): Trace => {
  const { ids, sent, settings, steps, violation } = runPlan({
    servers: 3,
    settings: figure2,
    maxRaftStateBytes: -1,
    weather: "crashes",
    identified: false,
    network: calm,
    clients: 2,
    sessionTimeout: 60_000,
    duration: 600,
    faults: [{ type: "crash", at: 450, lasts: 100, whom: "leader", kind: "power", moment: "inSync" }],
    tape: [],
    seed
  })
  expect(violation).toBeUndefined()
  return read(traceText(headerOf(ids, settings, seed, {}), linesOf(sent, steps)), `seed ${seed}`)
}

/** Whether the step is a restart that loses an entry which a follower has acknowledged. */
const losesSentTail = ({ action, after, before }: TraceStep): boolean =>
  action === "RestartAction" && Object.values(before.matchIndex).some((index) => index > lastIndex(after.log))

describe("the trace of a leader that crashes with entries that it has sent but not saved", () => {
  let trace: Trace
  beforeAll(() => {
    for (let seed = 1; seed <= 30; seed++) {
      trace = traceOf(seed)
      if (trace.steps.some(losesSentTail)) break
    }
  })

  test("shows the loss of those entries, and conforms to the rules for any Raft", () => {
    expect(trace.steps.filter(losesSentTail)).toHaveLength(1)
    expect(trace.steps.map(({ action }) => action)).toContain("CountSavedAction")
    expect(firstViolationIn(trace)).toBeUndefined()
  })

  test.skipIf(!hasJava)(
    `is accepted by TLC${hasJava ? "" : " (not run: no Java 25 or newer on the PATH)"}`,
    async () => {
      const validation = Effect.flatMap(projectJar, (jar) => validateTraces([trace], { jar }))
      const { verdicts } = await Effect.runPromise(Effect.provide(validation, NodeServices.layer))
      expect(verdicts).toEqual([{ status: "accepted", lines: trace.steps.length }])
    }
  )
})
