/** CPU-bound checks without shared state, which can run in any thread. */
import type { LargeSpec, ModelSpec, RaftSpec } from "../../models/table/Table.ts"
import type { Trace } from "../../runs/trace/Format.ts"
import { callsRow } from "./calls.ts"
import { watchRow } from "./conformance.ts"
import { crashRow, refinementRow } from "./durability.ts"
import { fuzzRow, runtimeRow, shardsRow, systemRow } from "./executions.ts"
import { bruteForceRow, historyRow, transactionsRow } from "./histories.ts"
import { labsRow, recoveryRow } from "./labs.ts"
import { largeModelRow } from "./largeModels.ts"
import { explorerRow } from "./models.ts"
import type { SuiteOptions } from "./Options.ts"
import { progressAloneRow } from "./progress.ts"
import type { Check } from "./Row.ts"

/** The checks, by a name that can be sent to a thread. */
const computed = {
  replicas: (options) => labsRow("replicas", options),
  rules: (options) => labsRow("rules", options),
  statistic: (options) => labsRow("statistic", options),
  calls: callsRow,
  recovery: recoveryRow,
  refinement: refinementRow,
  crash: crashRow,
  recorded: historyRow,
  bruteForce: bruteForceRow,
  transactions: transactionsRow,
  watched: watchRow
} as const satisfies Readonly<Record<string, (options: SuiteOptions) => Check<never>>>

/** The checks that take arguments. */
type WithArguments =
  | { readonly row: "fuzz" | "runtime"; readonly servers: number; readonly runs: number }
  | { readonly row: "shards" | "system"; readonly runs: number }
  | { readonly row: "progress"; readonly models: ReadonlyArray<RaftSpec> }
  | { readonly row: "large"; readonly model: LargeSpec }

/** A check in a form that can be sent to a thread. A model stands for the explorer's check of it. */
export type Computed = keyof typeof computed | WithArguments | ModelSpec

/** The check adds the traces that it records to `traces`. */
export const checkOf = (task: Computed, options: SuiteOptions, traces: Array<Trace>): Check<never> => {
  if (typeof task === "string") return computed[task](options)
  if (!("row" in task)) return explorerRow(task)
  switch (task.row) {
    case "fuzz":
      return fuzzRow(task.servers, task.runs, traces, options)
    case "runtime":
      return runtimeRow(task.servers, task.runs, traces, options)
    case "shards":
      return shardsRow(task.runs, traces, options)
    case "system":
      return systemRow(task.runs, options)
    case "progress":
      return progressAloneRow(task.models, options)
    case "large":
      return largeModelRow(task.model, options)
  }
}
