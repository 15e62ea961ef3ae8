/** The speed of the checks that have no peer. */
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { projectJar } from "../../../check/models/compare/TlcModel.ts"
import { fuzz } from "../../../check/runs/fuzz/Fuzz.ts"
import type { Trace } from "../../../check/runs/trace/Format.ts"
import { readTrace } from "../../../check/runs/trace/TraceReader.ts"
import { headerOf, linesOf, traceText } from "../../../check/runs/trace/TraceWriter.ts"
import { validateTraces } from "../../../check/runs/trace/validate.ts"
import { measureConformance } from "../../conform.ts"
import { figure } from "./cells.ts"
import type { Section } from "./Section.ts"

/** The events a second that TLC validates, in the traces of so many random executions. */
const validationRate = async (runs: number): Promise<number> => {
  const traces: Array<Trace> = []
  await fuzz({
    servers: 3,
    runs,
    seed: 1,
    onRun: (run) => {
      const text = traceText(headerOf(run.ids, run.settings, 1, {}), linesOf(run.sent, run.taken))
      traces.push(Result.getOrThrow(readTrace(text, "bench")))
    }
  })
  const began = performance.now()
  const validation = Effect.flatMap(projectJar, (jar) => validateTraces(traces, { jar }))
  const { lines, verdicts } = await Effect.runPromise(Effect.provide(validation, NodeServices.layer))
  if (verdicts.some(({ status }) => status === "rejected"))
    throw new Error("TLC rejects the trace of a random execution")
  return 1000 * lines / (performance.now() - began)
}

export const checks: Section = {
  name: "checks",
  tools: ["Java"],
  seconds: 35,
  measure: async (quick) => {
    const { eventsPerSecond } = await fuzz({ servers: 3, runs: quick ? 5 : 500, seed: 1 })
    const validated = await validationRate(quick ? 1 : 20)
    const { lines, seconds } = await measureConformance(quick ? 10 : 500)
    return {
      head: ["check", "speed"],
      rows: [
        ["`lockstep fuzz`: 3 servers, all invariants", `${figure(eventsPerSecond)} events/s`],
        ["`lockstep validate`: those traces, with the start of TLC", `${figure(validated)} events/s`],
        ["`lockstep conform`: a correct run, with parsing", `${figure(lines / seconds)} lines/s`]
      ]
    }
  }
}
