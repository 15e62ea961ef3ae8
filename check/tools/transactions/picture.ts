/** The visualization of a history of transactions, with one sheet for each anomaly. */
import { emptyPicture } from "../pages/emptyPicture.ts"
import type { CircleSheet, Picture } from "../pages/Picture.ts"
import { closingLines, counted, heading, operationsShown, smallestFirst } from "./explain/anomalyText.ts"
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
  return {
    kind: "circle",
    name,
    reason: `${heading(anomaly)}: ${reason ?? CYCLE}`,
    found: `an example of ${counted(anomaly)}`,
    notes: closingLines(anomaly),
    transactions: transactions.map((t) => ({
      ...t,
      summary: operationsShown(t),
      operations: t.operations.map((text, n) => ({ text, labels: t.labels[n]!, isCited: t.cited.includes(n) })),
      isRead: t.operations.every((operation) => operation.startsWith("r "))
    })),
    steps: steps.map(({ from, joins, kind, reason: why, to }) => ({
      from: at(from),
      to: at(to),
      kind,
      reason: why,
      ...(joins === undefined ? {} : { joins })
    }))
  }
}
