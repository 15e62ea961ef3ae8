/** The comparison of a TLA+ module's state graph with that of its twin in TypeScript. */
export type { Comparison, EqualOptions } from "./Comparison.ts"
export { equal } from "./equal.ts"
