// The library's checker of transactions (`lockstep/transactions`).
import "../../../src/node.ts"
export type { ExplainedAnomaly } from "./explain/explain.ts"
export { levels } from "./history/levels.ts"
export type { Level } from "./history/levels.ts"
export type { MicroOperation, Transaction } from "./input/Transaction.ts"
export { verifyTransactions } from "./verifyTransactions.ts"
export type { TransactionsVerdict } from "./verifyTransactions.ts"
