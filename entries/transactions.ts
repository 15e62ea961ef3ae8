/** `lockstep/transactions`: the checker of isolation levels. */
import "../src/node.ts"

export type { ExplainedAnomaly } from "../check/tools/transactions/explain/explain.ts"
export { levels } from "../check/tools/transactions/history/levels.ts"
export type { Level } from "../check/tools/transactions/history/levels.ts"
export type { MicroOperation, Transaction } from "../check/tools/transactions/input/Transaction.ts"
export { verifyTransactions } from "../check/tools/transactions/verifyTransactions.ts"
export type { TransactionsVerdict } from "../check/tools/transactions/verifyTransactions.ts"
