/** Traces, from wherever they come, as TLC has them. */
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import { labs } from "../../runs/labs/run.ts"
import { traceOfLab } from "../../runs/labs/traces.ts"
import type { Taken } from "../../models/scenarios/cluster/Cluster.ts"
import { raftModels } from "../../models/table/load.ts"
import { rootOf } from "../../models/families/RaftModel.ts"
import { projectJar } from "../../models/compare/TlcModel.ts"
import type { Trace } from "../../runs/trace/Format.ts"
import { readTrace } from "../../runs/trace/TraceReader.ts"
import { headerOf, linesOf, traceText } from "../../runs/trace/TraceWriter.ts"
import { validateTraces } from "../../runs/trace/validate.ts"
import { aborted } from "./Interrupt.ts"
import { row } from "./Row.ts"
import { scaled } from "./Options.ts"
import type { Scale, SuiteOptions } from "./Options.ts"
import { grouped } from "../../tools/support/figures.ts"

/** How many servers the random executions have that leave them. */
export const sizes = [3, 4, 5, 7]

/** The fewest steps of each size's runs that TLC validates. */
export const traceLines = (options: Scale) => scaled(options, 4_000, 15_500, 15_500)

/** The same of real replicas, of each size. */
export const runtimeTraceLines = (options: Scale) => scaled(options, 2_000, 4_000, 4_000)

/** How the roots of prepared worlds are reached: the specification must allow that, too. */
export const rootTraces = (): ReadonlyArray<Trace> =>
  raftModels().filter((spec) => spec.root.length > 0).map((spec) => {
    const taken: Array<Taken> = []
    const { cluster } = rootOf(spec, (step) => taken.push(step))
    const text = traceText(headerOf(spec.first ?? cluster.ids, spec.settings, null, {}), linesOf(cluster.sent, taken))
    return Result.getOrThrow(readTrace(text, `root of ${spec.name}`))
  })

/** Restarts, a follower behind the leader's log, a full window: small runs of them, for TLC. */
const tracedLabs = ["RC-1", "E-26", "E-37"]

export const labTraces = (seed: number): ReadonlyArray<Trace> =>
  labs.filter(({ id }) => tracedLabs.includes(id)).map((lab) => traceOfLab(lab, seed))

/** Fails also when there are too few steps to say anything. */
export const traceRow = (
  traces: () => ReadonlyArray<Trace>,
  { onProgress, signal, ...scale }: Scale & Pick<SuiteOptions, "onProgress" | "signal">
) =>
  row("traces", "validated by TLC", Effect.gen(function*() {
    const all = traces()
    const jar = yield* projectJar
    const found = yield* validateTraces(all, {
      jar,
      concurrency: 1,
      onProgress: (done) => Effect.sync(() => onProgress(`traces: ${grouped(done.lines)} of ${grouped(done.of)} events`))
    }).pipe(Effect.raceFirst(Effect.as(aborted(signal), undefined)))
    if (found === undefined) return { status: "stopped", found: "interrupted" }
    const { distinctSteps, lines, verdicts } = found
    const rejected = verdicts.filter((v) => v.status === "rejected")
    return rejected.length === 0 && lines >= sizes.length * traceLines(scale)
      ? { status: "ran", found: `${grouped(lines)} events of ${all.length} runs, ${grouped(distinctSteps)} distinct steps`, totals: { "events validated by TLC": lines, traces: all.length } }
      : { status: "failed", found: rejected[0]?.message ?? `only ${grouped(lines)} events` }
  }))
