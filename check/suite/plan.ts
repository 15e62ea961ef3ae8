/** The rows of `lockstep check`, in the order in which they start. */
import type { NodeServices } from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import { loadModels } from "../models/table/load.ts"
import type { ModelSpec, RaftSpec } from "../models/table/Table.ts"
import type { Trace } from "../runs/trace/Format.ts"
import { conformanceRow } from "./rows/conformance.ts"
import { codeCoverageRow, specCoverageRow } from "./rows/coverage.ts"
import type { Computed } from "./rows/cpuBoundChecks.ts"
import { fuzzRow, runtimeRow, shardsRow, systemRow } from "./rows/executions.ts"
import { historyRow } from "./rows/histories.ts"
import { recoveryRow } from "./rows/labs.ts"
import { alwaysByTlc, isForTlc, modelRow } from "./rows/models.ts"
import { nemesisKinds, nemesisRow } from "./rows/nemesis.ts"
import { scaled } from "./rows/Options.ts"
import type { SuiteOptions } from "./rows/Options.ts"
import { progressAloneRow, progressModels, progressRow } from "./rows/progress.ts"
import { proofRow } from "./rows/proof.ts"
import { row } from "./rows/Row.ts"
import type { Check } from "./rows/Row.ts"
import { replayRow, scenarioRow } from "./rows/scenarios.ts"
import { labTraces, rootTraces, sizes, traceRow } from "./rows/traces.ts"
import { oneBugRow, zooRow } from "./rows/zoo.ts"
import type { Threads } from "./Thread.ts"

export interface Planned extends Check<NodeServices> {
  /** The form of this row in plain `check`: the row itself, a smaller one, or none. */
  readonly quick?: Check<NodeServices>
  /** The rows that produce this row's input. */
  readonly needs?: ReadonlyArray<Planned>
}

/** Two rows of a stage run at a time, and the stages follow each other. */
export interface Stage {
  /** These rows run in order, because they keep the main thread busy or need an earlier one. */
  readonly serial: ReadonlyArray<Planned>
  /** These rows wait for another thread or process. */
  readonly parallel: ReadonlyArray<Planned>
}

const quick = (whole: Planned, smaller: Check<NodeServices> = whole): Planned => ({ ...whole, quick: smaller })

/** `noTlc` is the reason why TLC cannot run, if there is one. */
export const planOf = (options: SuiteOptions, threads: Threads, noTlc: string | undefined): ReadonlyArray<Stage> => {
  const withTlc = noTlc === undefined
  const needsTlc = (check: Planned): Planned =>
    withTlc ? check : row(check.section, check.check, Effect.succeed({ status: "skipped", found: noTlc }))
  const inThread = (task: Computed): Check<never> => threads.check(task, options)

  // The largest models start first, so that both cores finish together.
  const models = loadModels().toSorted((a, b) => (b.pinned?.seconds ?? 0) - (a.pinned?.seconds ?? 0))
  const model = (spec: ModelSpec): Planned => {
    const explored = inThread(spec)
    const whole = withTlc ? modelRow(spec, options, explored) : explored
    if (spec.scope === "deep") return whole
    return quick(whole, scaled(options, alwaysByTlc.includes(spec.name), true, true) ? whole : explored)
  }
  const liveness = progressModels(models.filter((spec): spec is RaftSpec => spec.layer === "raft"), options, withTlc)

  const traces: Array<Trace> = []
  const executions = sizes.map((servers) => quick(fuzzRow(servers, scaled(options, 400, 800, 20_000), traces, options)))
  const validated = needsTlc(traceRow(() => [...rootTraces(), ...labTraces(options.seed), ...traces], options))

  return [
    { serial: [quick(scenarioRow)], parallel: [] },
    {
      serial: [
        quick(historyRow(options)),
        recoveryRow(options),
        ...executions,
        runtimeRow(3, scaled(options, 100, 200, 7_000), traces, options),
        runtimeRow(5, scaled(options, 50, 100, 3_000), traces, options),
        shardsRow(scaled(options, 40, 80, 2_000), traces, options),
        systemRow(scaled(options, 30, 60, 3_000), options),
        progressAloneRow(liveness.alone, options),
        { ...conformanceRow(() => traces), needs: executions },
        quick(proofRow("both", options), proofRow("code", options)),
        { ...quick(validated), needs: executions }
      ],
      // The rows of TLC come last: they also need the main thread, which is busy at the start.
      parallel: [
        ...(["replicas", "rules", "statistic", "refinement", "crash"] as const).map(inThread),
        ...(["bruteForce", "transactions", "watched"] as const).map(inThread),
        codeCoverageRow(options),
        ...models.filter((spec) => !isForTlc(spec, options)).map(model),
        needsTlc(specCoverageRow(options)),
        needsTlc(replayRow(options)),
        ...models.filter((spec) => isForTlc(spec, options)).map(model),
        ...liveness.both.map((spec) => progressRow(spec, options))
      ]
    },
    // The zoo starts two processes of its own, and real servers run beside nothing else.
    {
      serial: [
        quick(zooRow(options, withTlc), oneBugRow(options)),
        ...nemesisKinds(options).map((kind) => nemesisRow(options, kind))
      ],
      parallel: []
    }
  ]
}
