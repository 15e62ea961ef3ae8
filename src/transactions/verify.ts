// What `lockstep verify` does with a file of transactions.
import type { HistoryReport, TransactionsReader } from "../linearizability/files/verify.ts"
import { TransactionEvents } from "./events.ts"
import type { ExplainedAnomaly } from "./explain.ts"
import { promiseOf } from "./levels.ts"
import type { Level } from "./levels.ts"
import { verifyTransactions } from "./verifyTransactions.ts"

/** `operations` are transactions here. */
export interface TransactionsReport extends HistoryReport {
  readonly level: Level
  /** The strongest level that holds; `undefined`: none does, or it is undecided. */
  readonly strongest: Level | undefined
  /** Main levels above `strongest` that may hold too: they were not decided. */
  readonly undecidedLevels: ReadonlyArray<Level>
  readonly anomalies: ReadonlyArray<ExplainedAnomaly>
}

/** For `VerifyOptions.transactions`. `key`: only this one of independent tests. */
export const transactionsAt = (level: Level, timeoutMs = Infinity, key?: string, memoryBytes = Infinity) => (file: string, format: HistoryReport["format"]): TransactionsReader => {
  const events = new TransactionEvents(file, key)
  return {
    get operations() {
      return events.operations
    },
    add: (event, line) => events.add(event, line),
    quick: events.quick,
    end: () => events.end(),
    report: (readSeconds): TransactionsReport => {
      const start = performance.now()
      const { history } = events
      const { anomalies, reason, strongest, undecidedLevels, verdict } = verifyTransactions(history, level, start + timeoutMs, memoryBytes)
      return {
        file,
        format,
        model: history.workload === "register" ? "rw-register" : "list-append",
        operations: history.length,
        promise: promiseOf(level),
        level,
        strongest,
        undecidedLevels,
        verdict,
        keys: history.keyCount,
        bad: anomalies.map(({ meaning, name }) => ({ key: "*", reason: `${name}: ${meaning}` })),
        undecided: [],
        ...(reason === undefined ? {} : { nothing: reason }),
        anomalies,
        readSeconds,
        seconds: (performance.now() - start) / 1000
      }
    }
  }
}
