/** TLA+ evaluated on real values. It shares only the parser with the symbolic evaluator, so each can test the other. */
export * from "./checkTwins.ts"
export * from "./Evaluator.ts"
export { faultOf } from "./faults.ts"
export * from "./fromCode.ts"
export * from "./loadCode.ts"
export * from "./Logs.ts"
export type { Operator } from "./operators.ts"
export * from "./values.ts"
