/** First-order terms, and their text in SMT-LIB. */
export { le, minus, plus, sum } from "./arithmetic.ts"
export { and, conjuncts, eq, implies, ite, named, not, or } from "./connectives.ts"
export { forall, instance, substitute, triggered } from "./quantifiers.ts"
export { definitionOf, described, some } from "./skolem.ts"
export { smt } from "./smt.ts"
export type { Assertion, Script } from "./smt.ts"
export { builtIn, FALSE, number, ofSort, symbol, textOf, TRUE, valueOf, word } from "./Term.ts"
export type { Term } from "./Term.ts"
