/** The visualization of a history of transactions, with one sheet for each anomaly. */
import { verdictPicture, verdictWords } from "../linearizability/pictures/verdictPicture.ts"
import type { CircleSheet, Picture } from "../pages/Picture.ts"
import { amount } from "../pages/text.ts"
import { closingLines, operationsShown, smallestFirst } from "./explain/anomalyText.ts"
import type { ExplainedAnomaly } from "./explain/explain.ts"
import { breakAll } from "./history/levels.ts"
import { abbreviated } from "./explain/abbreviated.ts"
import type { TransactionsReport } from "./verify.ts"

const weakerLevels = ({ anomalies, strongest }: TransactionsReport): string => {
  if (strongest !== undefined) return `${strongest} holds`
  return breakAll(anomalies) ? "so is read-committed" : "which weaker level holds is undecided"
}

export const transactionsPicture = (report: TransactionsReport): Picture => ({
  ...verdictPicture(report),
  about: [
    `${report.promise} ${verdictWords[report.verdict]}`,
    ...(report.verdict === "illegal" ? [weakerLevels(report)] : []),
    amount(report.operations, "transaction"),
    amount(report.keys, "key")
  ].join(" · "),
  sheets: smallestFirst(report.anomalies).map(sheetOf)
})

const CYCLE = "each transaction must come before the next, and the last one before the first, so no order exists"

export const sheetOf = (anomaly: ExplainedAnomaly): CircleSheet => {
  const { meaning, name, reason, steps, transactions } = anomaly
  const at = (called: string) => transactions.findIndex((transaction) => transaction.name === called)
  /** The position of an operation among those that are shown. */
  const shownAt = (called: string, operation: number): number => {
    const { cited, operations } = transactions[at(called)]!
    return abbreviated(operations.map((_, n) => String(n)), cited).indexOf(String(operation))
  }
  return {
    kind: "circle",
    name,
    reason: reason ?? `${meaning}: ${CYCLE}`,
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
