// The library's checker of transactions (`lockstep/transactions`).
import "../../../src/node.ts"
export type { ExplainedAnomaly } from "./explain.ts"
export { levels } from "./levels.ts"
export type { Level } from "./levels.ts"
export type { MicroOperation, Transaction } from "./Transaction.ts"
export { verifyTransactions } from "./verifyTransactions.ts"
export type { TransactionsVerdict } from "./verifyTransactions.ts"
