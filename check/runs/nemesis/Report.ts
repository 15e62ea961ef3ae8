/** What came of a run, in figures: what it has shown, and whether it was enough of a torment to show anything. */
import * as Result from "effect/Result"
import type { History } from "../../tools/linearizability/history/History.ts"
import { median, percentile } from "../../tools/support/statistics.ts"
import type { Verdict } from "../trace/validate.ts"
import type { Fault } from "./Faults.ts"
import { missing } from "./MissingEvents.ts"
import type { Tormented } from "./Nemesis.ts"
import { patience } from "./ClientPacing.ts"

export interface Operations {
  readonly all: number
  readonly answered: number
  /** Certainly without effect. */
  readonly refused: number
  readonly unknown: number
  /** Median, of those under torment that were answered: how many others on the key were under way at the same time. */
  readonly overlap: number
  /** Milliseconds, of what was answered: the median, and what 99 in 100 took at most. */
  readonly median: number
  readonly slow: number
}

export interface Report {
  readonly operations: Operations
  /** How often each fault was felt, by its name. */
  readonly felt: Readonly<Record<string, number>>
  /** Terms with a leader, but for the first. */
  readonly failovers: number
  /** Of a cluster whose shards move: how often some did, and how often while clients asked for them. */
  readonly migrations?: { readonly all: number; readonly underLoad: number }
  /** Properties that don't hold, and servers that aren't well; each in a line. */
  readonly violations: ReadonlyArray<string>
  /** What keeps the run from saying much; each in a line. */
  readonly gaps: ReadonlyArray<string>
}

/** At least so many operations on a key meet an operation. */
const fewestMet = 3

/** `validated`: what TLC says of the trace, or why it wasn't asked. Servers of others have no trace. */
export const reportOf = (
  { history, late, leaders, linearizable, refused, sharing, struck, tormented, traces = [], transactions, wrong }: Tormented,
  validated: Verdict | string,
  asked: ReadonlyArray<Fault>,
  seconds: number
): Report => {
  const operations = operationsOf(history, tormented, transactions !== undefined)
  const bad = linearizable.keys.filter(({ verdict }) => verdict === "illegal")
  const felt = new Map([...Map.groupBy(struck.filter(({ bit }) => bit), ({ name }) => name)].map(([name, all]) => [name, all.length]))
  const migrations = sharing && { all: sharing.migrations.length, underLoad: sharing.migrations.filter(({ met }) => met > 0).length }
  return {
    operations,
    felt: Object.fromEntries(felt),
    failovers: Math.max(0, leaders.length - 1),
    ...migrations === undefined ? {} : { migrations },
    violations: [
      ...wrong,
      ...bad.map(({ key }) => `key ${key} is not linearizable`),
      ...transactions?.anomalies.map(({ meaning, name }) => `transactions are not strictly serializable: ${name}, ${meaning}`) ?? [],
      ...traces.flatMap((trace) => Result.isFailure(trace) ? [`the servers' traces: ${trace.failure.message}`] : []),
      ...typeof validated !== "string" && validated.status === "rejected" ? [validated.message] : []
    ],
    gaps: [
      ...late,
      ...missing({ ...operations, struck, areTransactions: transactions !== undefined, underLoad: migrations?.underLoad, refused }, asked, seconds),
      ...linearizable.verdict === "unknown" ? ["whether all keys are linearizable is undecided"] : [],
      ...transactions?.verdict === "unknown" ? [`whether the transactions are strictly serializable is undecided: ${transactions.nothing}`] : [],
      ...operations.overlap < fewestMet ? [`the median operation overlapped ${operations.overlap} others, not ${fewestMet}`] : []
    ]
  }
}

/** `areTried`: what had no effect was under way all the same, and in the way of others, as transactions are. */
const operationsOf = (history: History, tormented: number, areTried: boolean): Operations => {
  const all = Array.from({ length: history.length }, (_, i) => history.operation(i))
  const answered = all.flatMap((x) => x.return === null ? [] : [{ ...x, return: x.return }])
  // Who got no answer has waited for one.
  const tried = all.slice(0, tormented).flatMap((x) => x.applied === false && !areTried ? [] : [{ ...x, end: x.return ?? x.call + 1000 * patience }])
  const met: Array<number> = []
  for (const same of Map.groupBy(tried, ({ key }) => key).values()) {
    for (const x of same) if (x.return !== null) met.push(same.filter((y) => y !== x && y.call <= x.end && x.call <= y.end).length)
  }
  const times = answered.map((x) => (x.return - x.call) / 1000)
  const refused = all.filter(({ applied }) => applied === false).length
  return {
    all: all.length,
    answered: answered.length,
    refused,
    unknown: all.length - answered.length - refused,
    overlap: median(met),
    median: median(times),
    slow: percentile(times, 99)
  }
}
