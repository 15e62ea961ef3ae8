// Explains why transactions with repeated values have no strict order, by a few that have none among themselves.
import type { Operation } from "../../linearizability/history/History.ts"
import type { CheckResult } from "../../linearizability/history/Result.ts"
import { withTheirWriters } from "./asOneMap.ts"
import { operationsOf, valuesRead } from "./claims.ts"
import { transactionsNamedBy } from "./explain.ts"
import type { ExplainedAnomaly } from "./explain.ts"
import { Narrator } from "./Narrator.ts"
import { READ, WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

type Operations = ReadonlyArray<Operation>
type Check = (some: Operations) => CheckResult

/** An example is looked for among so many transactions before the blocked one. */
const RECENT = 64

/** The first operation at whose return no order is left; a later one if time runs out. */
const firstBlocked = (
  operations: Operations,
  check: Check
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

/** The latest writers of the keys and values that a transaction has read. */
const latestWriters = (history: Transactions, reader: Operation, earlier: Operations): Operations => {
  const { keys, kinds, values } = history
  const writes = earlier.flatMap((x) => operationsOf(history, x.client)).filter((i) => kinds.at(i) === WRITE)
  const owners = operationsOf(history, reader.client).filter((i) => kinds.at(i) === READ).flatMap((read) => {
    const ofKey = writes.filter((i) => keys.at(i) === keys.at(read))
    const seen = valuesRead(history, read).at(-1)
    return [ofKey.findLast((i) => values.at(i) === seen), ofKey.at(-1)]
      .flatMap((write) => write === undefined ? [] : history.ownerOf(write))
  })
  return earlier.filter((x) => owners.includes(x.client))
}

/** `all` must have no order. */
export const noStrictOrder = (history: Transactions, all: Operations, check: Check): ExplainedAnomaly => {
  const blocked = firstBlocked(all, check)
  const earlier = all.filter((x) => x !== blocked && x.call <= blocked.return!)
  const first = [blocked, ...latestWriters(history, blocked, earlier)]
  const suffice = (more: Operations): boolean => check(withTheirWriters([...first, ...more], all)).verdict === "illegal"
  let needed = [[], earlier.filter((x) => !first.includes(x)).slice(-RECENT)].find(suffice)
  for (const x of needed ?? []) {
    const fewer = needed!.filter((other) => other !== x)
    if (suffice(fewer)) needed = fewer
  }
  const narrator = new Narrator(history)
  for (const x of [...first, ...needed ?? []]) narrator.name(x.client)
  return {
    name: "no-strict-order",
    meaning: "reads that fit no serial order in real time",
    breaks: "strict-serializable",
    count: 1,
    unit: "examples",
    transactions: transactionsNamedBy(narrator).map((named) => ({
      ...named,
      cited: named.operations.flatMap((text, n) => text.startsWith("r ") ? n : [])
    })),
    steps: [],
    isOneOfMany: false,
    reason: needed === undefined
      ? "no serial order that respects real time explains all reads up to the end of T1"
      : "no serial order that respects real time explains these reads, whichever transactions wrote their values",
    notes: needed === undefined ? ["the transactions above may not show this without the others"] : []
  }
}
