/** The visualization of a history of transactions, with one sheet for each anomaly. */
import { emptyPicture } from "../pages/emptyPicture.ts"
import type { CircleSheet, Picture } from "../pages/Picture.ts"
import { abbreviated, closingLines, counted, heading, operationsShown, smallestFirst } from "./explain/anomalyText.ts"
import type { ExplainedAnomaly } from "./explain/explain.ts"
import type { TransactionsReport } from "./verify.ts"

export const transactionsPicture = ({ anomalies, file }: TransactionsReport): Picture => ({
  ...emptyPicture(file),
  sheets: smallestFirst(anomalies).map(sheetOf)
})

const CYCLE = "each transaction must come before the next, and the last one before the first, so no order exists"

export const sheetOf = (anomaly: ExplainedAnomaly): CircleSheet => {
  const { name, reason, steps, transactions } = anomaly
  const at = (called: string) => transactions.findIndex((transaction) => transaction.name === called)
  /** The position of an operation among those that are shown. */
  const shownAt = (called: string, operation: number): number => {
    const { cited, operations } = transactions[at(called)]!
    return abbreviated(operations.map((_, n) => String(n)), cited).indexOf(String(operation))
  }
  return {
    kind: "circle",
    name,
    reason: `${heading(anomaly)}: ${reason ?? CYCLE}`,
    found: `an example of ${counted(anomaly)}`,
    notes: closingLines(anomaly),
    transactions: transactions.map((t) => ({
      ...t,
      operations: operationsShown(t),
      isRead: t.operations.every((operation) => operation.startsWith("r "))
    })),
    steps: steps.map(({ from, joins, kind, reason: why, to }) => ({
      from: at(from),
      to: at(to),
      kind,
      reason: why,
      ...(joins === undefined ? {} : { joins: [shownAt(from, joins[0]), shownAt(to, joins[1])] as const })
    }))
  }
}
