// The fallback for repeated values: the general search for a linearization, which needs no read to name its writer.
import { checkLinearizable } from "../linearizability/check/check.ts"
import type { Operation } from "../linearizability/history/History.ts"
import type { CheckResult } from "../linearizability/history/Result.ts"
import { mapModel, mapOperations } from "./asOneMap.ts"
import { operationsOf, valuesRead } from "./claims.ts"
import { Deadline } from "./Deadline.ts"
import { transactionsNamedBy } from "./explain.ts"
import type { ExplainedAnomaly } from "./explain.ts"
import { checkedIn, includes, mainLevels } from "./levels.ts"
import { inTime, LATE, shortageOf } from "./limits.ts"
import { Narrator } from "./Narrator.ts"
import { READ, WRITE } from "./Transactions.ts"
import type { Transactions } from "./Transactions.ts"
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
    checkLinearizable(some, mapModel(history), { explanations: false, memoryBytes, timeoutMs: end - performance.now() })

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
  const anomalies = [anomalyAt(history, firstBlocked(own, check), own)]
  return { verdict, level, strongest: undefined, undecidedLevels, anomalies }
}

/** The first operation at whose return no order is left; a later one if time runs out. */
const firstBlocked = (
  operations: ReadonlyArray<Operation>,
  check: (some: ReadonlyArray<Operation>) => CheckResult
): Operation => {
  const returned = operations.filter((x) => x.return !== null).sort((x, y) => x.return! - y.return!)
  let [low, high] = [0, returned.length - 1]
  while (low < high) {
    const middle = (low + high) >> 1
    const now = returned[middle]!.return!
    const prefix = operations.filter((x) => x.call <= now)
      .map((x) => (x.return !== null && x.return > now ? { ...x, return: null } : x))
    const { verdict } = check(prefix)
    if (verdict === "unknown") break
    if (verdict === "illegal") high = middle
    else low = middle + 1
  }
  return returned[high]!
}

const anomalyAt = (history: Transactions, blocked: Operation, all: ReadonlyArray<Operation>): ExplainedAnomaly => {
  const { keys, kinds, values } = history
  const writes = all.filter((x) => x !== blocked && x.call <= blocked.return!)
    .flatMap((x) => operationsOf(history, x.client)).filter((i) => kinds.at(i) === WRITE)
  const narrator = new Narrator(history)
  narrator.name(blocked.client)
  for (const read of operationsOf(history, blocked.client).filter((i) => kinds.at(i) === READ)) {
    const ofKey = writes.filter((i) => keys.at(i) === keys.at(read))
    const seen = valuesRead(history, read).at(-1)
    for (const write of [ofKey.findLast((i) => values.at(i) === seen), ofKey.at(-1)]) {
      if (write !== undefined) narrator.name(history.ownerOf(write))
    }
  }
  const hasContext = narrator.transactions.length > 1
  return {
    name: "no-strict-order",
    meaning: "reads that fit no serial order in real time",
    breaks: STRICT,
    count: 1,
    unit: "examples",
    transactions: transactionsNamedBy(narrator),
    steps: [],
    isOneOfMany: false,
    reason: "no serial order that respects real time explains all reads up to the end of T1",
    notes: hasContext ? ["the others are the latest writers of the keys and values that T1 read"] : []
  }
}
