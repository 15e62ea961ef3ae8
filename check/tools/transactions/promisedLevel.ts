// Chooses the isolation level from the consistency models that a run of Jepsen or Maelstrom promised.
import type { HistoryReport, TransactionsReader } from "../linearizability/files/verify.ts"
import { includes, levels } from "./history/levels.ts"
import type { Level } from "./history/levels.ts"
import type { TransactionsReport } from "./verify.ts"

/** This model of Elle has no checker. It implies read committed, and follows from snapshot isolation. */
const intermediate = "cursor-stability"

/** Jepsen's `causal` is a model of single operations, and not the level of that name. */
const levelNamed = (name: string): Level | undefined =>
  name === "causal" ? undefined : levels.find((level) => level === name)

/** A level that the model implies. */
const levelBelow = (name: string): Level =>
  levelNamed(name) ?? (name === intermediate ? "read-committed" : "read-uncommitted")

/** A level that implies the model. */
const levelAbove = (name: string): Level =>
  levelNamed(name) ?? (name === intermediate ? "snapshot-isolation" : "strict-serializable")

/** The reader for the level `asked`, or else for the strongest of `promised`, or else for the default level. */
export const readerAtPromisedLevel = (
  asked: Level | undefined,
  promised: ReadonlyArray<string>,
  readerAt: (level: Level | undefined) => TransactionsReader
): TransactionsReader => {
  if (promised.length === 0) return readerAt(asked)
  const reader = readerAt(asked ?? levels.find((level) => promised.map(levelBelow).includes(level)))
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

/** A pass needs every promised model. */
const withAllOf = (promised: ReadonlyArray<string>, report: TransactionsReport): TransactionsReport => {
  const { level, strongest = level, verdict } = report
  const open = promised.filter((name) => {
    const needed = levelAbove(name)
    return !includes(level, needed) && !includes(strongest, needed)
  })
  if (verdict !== "ok" || open.length === 0) return report
  return { ...report, verdict: "unknown", nothing: `${level} holds, but ${open.join(", ")} was not checked` }
}
