// Chooses the isolation level from the consistency models that a run of Jepsen or Maelstrom promised.
import type { HistoryReport, TransactionsReader } from "../linearizability/files/verify.ts"
import { includes, levels } from "./levels.ts"
import type { Level } from "./levels.ts"
import type { TransactionsReport } from "./verify.ts"

/** The reader for the level `asked`, or else for the strongest of `promised`, or else for the default level. */
export const readerAtPromisedLevel = (
  asked: Level | undefined,
  promised: ReadonlyArray<string>,
  readerAt: (level: Level | undefined) => TransactionsReader
): TransactionsReader => {
  if (promised.length === 0) return readerAt(asked)
  const reader = readerAt(asked ?? levels.find((level) => promised.includes(level)) ?? "read-uncommitted")
  const { report } = reader
  const note = asked === undefined
    ? `the run's directory promises ${promised.join(", ")}; --level overrides it`
    : `--level overrides the run's promise, ${promised.join(", ")}`
  return Object.assign(reader, {
    report: (readSeconds: number): HistoryReport => {
      const found = report(readSeconds) as TransactionsReport
      return { ...asked === undefined ? withAllOf(promised, found) : found, notes: [note, ...found.notes ?? []] }
    }
  })
}

/** A pass needs every promised model. Strict serializability implies the models that are not among `levels`. */
const withAllOf = (promised: ReadonlyArray<string>, report: TransactionsReport): TransactionsReport => {
  const { level, strongest = level, verdict } = report
  const open = promised.filter((name) => {
    const needed = levels.find((other) => other === name) ?? "strict-serializable"
    return !includes(level, needed) && !includes(strongest, needed)
  })
  if (verdict !== "ok" || open.length === 0) return report
  return { ...report, verdict: "unknown", nothing: `${level} holds, but ${open.join(", ")} was not checked` }
}
