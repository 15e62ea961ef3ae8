// Checks a history for the property of its workload, key by key.
import { ValueLabels } from "../../pages/ValueLabels.ts"
import { withLabels } from "../history/reportLabels.ts"
import { History, isAnswered } from "../history/History.ts"
import type { Operation } from "../history/History.ts"
import { NO_UPDATE } from "../history/outcomes.ts"
import { validateOperations } from "../history/validateOperations.ts"
import { worst } from "../history/Result.ts"
import type { Verdict } from "../history/Result.ts"
import { named } from "./Workload.ts"
import type { Judgement, Workload, WorkloadPromise } from "./Workload.ts"

export interface WorkloadResult {
  readonly promise: WorkloadPromise
  /** `unknown` also where a key has nothing to judge, such as no final read. */
  readonly verdict: Verdict
  readonly keys: ReadonlyArray<Judgement & { readonly key: string }>
}

/** The limits are those of `checkLinearizable`. Only counters with many large adds of unknown outcome reach them. */
export interface WorkloadOptions {
  readonly timeoutMs?: number
  readonly memoryBytes?: number
}

const hasUpdate = (history: History, rows: ReadonlyArray<number>, { seesUpdate }: Workload): boolean => {
  if (seesUpdate === undefined) return true
  const answered = rows.filter((row) => isAnswered(history, row))
  const reads = named(history, answered, "read")
  return reads.length < answered.length || seesUpdate(history, reads)
}

/** Throws a TypeError at an operation that the workload does not have. */
export const checkWorkload = (
  operations: History | ReadonlyArray<Operation>,
  workload: Workload,
  { memoryBytes = 2 ** 30, timeoutMs = 10_000 }: WorkloadOptions = {}
): WorkloadResult => {
  const history = operations instanceof History ? operations : History.of(operations)
  validateOperations(history, workload)
  const { calls, keyNames } = history
  const budget = { deadline: performance.now() + timeoutMs, bytes: memoryBytes }
  const byKey = Map.groupBy(calls.keys(), (row) => history.keys[row]!)
  const labels = new ValueLabels()
  const judged = Array.from(byKey, ([key, rows]) => ({
    key: keyNames[key]!,
    ...withLabels(labels, () => workload.judge(history, rows.sort((a, b) => calls[a]! - calls[b]!), budget))
  }))
  const isEmpty = judged.every(({ verdict }) => verdict === "ok")
    && !byKey.values().some((rows) => hasUpdate(history, rows, workload))
  const keys = isEmpty ? judged.map((key) => ({ ...key, verdict: "unknown" as const, reason: NO_UPDATE })) : judged
  return {
    promise: workload.promise,
    verdict: keys.length === 0 ? "unknown" : worst(keys.map((k) => k.verdict)),
    keys
  }
}
