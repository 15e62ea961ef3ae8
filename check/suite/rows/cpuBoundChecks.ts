/** CPU-bound checks without shared state, which can run in any thread. */
import type { ModelSpec } from "../../models/table/Table.ts"
import { watchRow } from "./conformance.ts"
import { crashRow, refinementRow } from "./durability.ts"
import { bruteForceRow, transactionsRow } from "./histories.ts"
import { labsRow } from "./labs.ts"
import { explorerRow } from "./models.ts"
import type { SuiteOptions } from "./Options.ts"
import type { Check } from "./Row.ts"

/** The checks, by a name that can be sent to a thread. */
const computed = {
  replicas: (options) => labsRow("replicas", options),
  rules: (options) => labsRow("rules", options),
  statistic: (options) => labsRow("statistic", options),
  refinement: refinementRow,
  crash: crashRow,
  bruteForce: bruteForceRow,
  transactions: transactionsRow,
  watched: watchRow
} as const satisfies Readonly<Record<string, (options: SuiteOptions) => Check<never>>>

/** The name of one of these checks, or a model for the explorer. */
export type Computed = keyof typeof computed | ModelSpec

export const checkOf = (task: Computed, options: SuiteOptions): Check<never> =>
  typeof task === "string" ? computed[task](options) : explorerRow(task)
