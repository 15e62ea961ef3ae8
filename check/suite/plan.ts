/** The rows of `lockstep check`, in the order of the report. */
import type { NodeServices } from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { everyModel, isLarge, loadModels } from "../models/table/load.ts"
import type { ModelSpec, RaftSpec } from "../models/table/Table.ts"
import { leastRuns as leastSystemRuns } from "../runs/simulation/system/EventCoverage.ts"
import type { Trace } from "../runs/trace/Format.ts"
import { solversOf } from "../tools/support/lanes.ts"
import type { Scheduled } from "./inLanes.ts"
import { conformanceRow } from "./rows/conformance.ts"
import { branchCoverageRow, specCoverageRow } from "./rows/coverage.ts"
import type { Computed } from "./rows/cpuBoundChecks.ts"
import { alwaysByTlc, isForTlc, modelRow, tlcRow } from "./rows/models.ts"
import { nemesisKinds, nemesisRow } from "./rows/nemesis.ts"
import { scaled } from "./rows/Options.ts"
import type { SuiteOptions } from "./rows/Options.ts"
import { progressModels, progressRow } from "./rows/progress.ts"
import { proofRow } from "./rows/proof.ts"
import { row } from "./rows/Row.ts"
import type { Check } from "./rows/Row.ts"
import { replayRow, scenarioRow } from "./rows/scenarios.ts"
import { labTraces, rootTraces, sizes, traceRow } from "./rows/traces.ts"
import { oneBugRow, zooRow } from "./rows/zoo.ts"
import type { Threads } from "./Thread.ts"

export interface Planned extends Check<NodeServices>, Scheduled<Planned> {
  /** The form of this row in plain `check`: the row itself, a smaller one, or none. */
  readonly quick?: Check<NodeServices>
  /** The rows that are selected with this row, because they produce its input. */
  readonly needs?: ReadonlyArray<Planned>
}

/** The rows of a stage share the lanes, and the stages follow each other. */
export type Stage = ReadonlyArray<Planned>

const quick = (whole: Planned, smaller: Check<NodeServices> = whole): Planned => ({ ...whole, quick: smaller })

/** `noTlc` is the reason why TLC cannot run, if there is one. */
export const planOf = (
  options: SuiteOptions,
  threads: Threads,
  noTlc: string | undefined,
  lanes: number
): ReadonlyArray<Stage> => {
  const withTlc = noTlc === undefined
  const needsTlc = (check: Planned): Planned =>
    withTlc ? check : row(check.section, check.check, Effect.succeed({ status: "skipped", found: noTlc }))
  const inThread = (task: Computed): Check<never> => threads.check(task, options)

  // The largest models start first, so that the lanes finish together.
  const models = loadModels().toSorted((a, b) => (b.pinned?.seconds ?? 0) - (a.pinned?.seconds ?? 0))
  const model = (spec: ModelSpec): Planned => {
    const explored = inThread(spec)
    const whole = withTlc ? modelRow(spec, options, explored) : explored
    if (spec.scope === "deep") return whole
    return quick(whole, scaled(options, alwaysByTlc.includes(spec.name), true, true) ? whole : explored)
  }
  const large = options.deep ? everyModel().filter(isLarge) : []
  const liveness = progressModels(models.filter((spec): spec is RaftSpec => spec.layer === "raft"), options, withTlc)

  // Each row has its own list of traces, so their order does not depend on which row ends first.
  const recorded: Array<Array<Trace>> = []
  const recording = (task: Computed): Check<never> => {
    const own: Array<Trace> = []
    recorded.push(own)
    return threads.check(task, options, own)
  }
  const executions = sizes.map((servers) =>
    quick(recording({ row: "fuzz", servers, runs: scaled(options, 400, 800, 20_000) }))
  )
  const simulations = [
    recording({ row: "runtime", servers: 1, runs: scaled(options, 30, 60, 1_000) }),
    recording({ row: "runtime", servers: 3, runs: scaled(options, 100, 200, 7_000) }),
    recording({ row: "runtime", servers: 5, runs: scaled(options, 50, 100, 3_000) }),
    recording({ row: "shards", runs: scaled(options, 40, 80, 2_000) })
  ]
  const readsTraces = { needs: executions, after: [...executions, ...simulations] }
  const validated = needsTlc(traceRow(() => [...rootTraces(), ...labTraces(options.seed), ...recorded.flat()], options))

  // The proof is about half of the work of plain `check`.
  const solvers = solversOf(lanes / 2)

  return [
    [quick(scenarioRow)],
    [
      quick(inThread("recorded")),
      ...executions,
      quick(inThread("calls")),
      ...simulations,
      inThread({ row: "system", runs: scaled(options, leastSystemRuns, 60, 3_000) }),
      ...(["replicas", "rules", "statistic", "recovery", "refinement", "crash"] as const).map(inThread),
      ...(["bruteForce", "transactions", "watched"] as const).map(inThread),
      inThread({ row: "progress", models: liveness.alone }),
      branchCoverageRow(options),
      ...models.filter((spec) => !isForTlc(spec, options)).map(model),
      { ...quick(proofRow("both", options, solvers), proofRow("code", options, solvers)), startsFirst: true },
      // The remaining rows come last: they need the main thread, which translates for the proof at the start.
      { ...conformanceRow(() => recorded.flat()), ...readsTraces },
      { ...quick(validated), ...readsTraces },
      needsTlc(specCoverageRow(options)),
      needsTlc(replayRow(options)),
      ...large.filter((spec) => spec.large.tlc).map((spec) => needsTlc(tlcRow(spec, options))),
      ...models.filter((spec) => isForTlc(spec, options)).map(model),
      ...liveness.both.map((spec) => progressRow(spec, options))
    ],
    // A large model may need all the memory. Its thread ends with its stage, which frees that memory.
    ...large.map((spec) => [inThread({ row: "large", model: spec })]),
    // The zoo starts two processes of its own, and real servers run beside nothing else.
    [quick(zooRow(options, withTlc), oneBugRow(options))],
    ...nemesisKinds(options).map((kind) => [nemesisRow(options, kind)])
  ]
}
