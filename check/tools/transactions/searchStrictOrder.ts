// The fallback for repeated values: the general search for a linearization, which needs no read to name its writer.
import { conclude, decideObjects } from "../linearizability/check/decisions.ts"
import type { Operation } from "../linearizability/history/History.ts"
import type { CheckResult } from "../linearizability/history/Result.ts"
import { mapModel, mapOperations } from "./explain/asOneMap.ts"
import { Deadline } from "./history/Deadline.ts"
import { checkedIn, includes, mainLevels } from "./history/levels.ts"
import { inTime, LATE, shortageOf } from "./history/limits.ts"
import { noStrictOrder } from "./explain/noStrictOrder.ts"
import type { Transactions } from "./history/Transactions.ts"
import type { TransactionsVerdict } from "./verifyTransactions.ts"

const STRICT = "strict-serializable"

/** The search is exponential, so it has limits even if the caller sets none. */
const DEFAULT_MS = 10_000
const DEFAULT_BYTES = 2 ** 30

/** An estimate of the bytes for each read or write, before the search begins. */
const CONVERTED = 1000

/** Improves an undecided result. A strict order proves every level; the lack of one refutes only the strongest. */
export const searchStrictOrder = (
  history: Transactions,
  undecided: TransactionsVerdict,
  deadline: number = Infinity,
  memory: number = Infinity
): TransactionsVerdict => {
  const { level } = undecided
  const provable = history.hasRealTime || history.hasProcesses ? checkedIn(history, STRICT) : "serializable"
  if (!includes(provable, level)) return undecided
  const because = (cause: string): TransactionsVerdict => ({ ...undecided, reason: `${undecided.reason}; ${cause}` })
  const end = deadline === Infinity ? performance.now() + DEFAULT_MS : deadline
  const memoryBytes = memory === Infinity ? DEFAULT_BYTES : memory
  const shortage = shortageOf(history, CONVERTED, memoryBytes)
  if (shortage !== undefined) return because(shortage)
  const operations = inTime(() => mapOperations(history, new Deadline(end)))
  if (operations === undefined) return because(LATE)
  const check = (some: ReadonlyArray<Operation>): CheckResult =>
    conclude(decideObjects(some, mapModel(history), { memoryBytes, timeoutMs: end - performance.now() }))

  const { keys, verdict } = check(operations)
  const group = keys.find((found) => found.verdict === verdict)!
  if (group.verdict === "unknown") return because(`the search for a serial order ran out of ${group.reason}`)
  if (verdict === "ok") {
    const strongest = mainLevels.find((main) => includes(provable, main) && includes(main, level)) ?? level
    return { verdict, level, strongest, undecidedLevels: history.hasRealTime ? [] : [STRICT], anomalies: [] }
  }
  if (!history.hasRealTime) return undecided
  const undecidedLevels = undecided.undecidedLevels.filter((other) => other !== STRICT)
  if (!includes(level, STRICT)) return { ...because(`${STRICT} is violated`), undecidedLevels }
  const own = operations.filter(({ key }) => key === group.key)
  const anomalies = [noStrictOrder(history, own, check)]
  return { verdict, level, strongest: undefined, undecidedLevels, anomalies }
}
