/** The symbolic evaluator, which translates TLA+ into first-order terms. */
export { image, sequence, setBy, setOf, singleton } from "./collections.ts"
export { equal } from "./equal.ts"
export { Evaluator } from "./Evaluator.ts"
export { apply, concat, subSeq, tuple } from "./functions.ts"
export { choose, condition, merge } from "./merge.ts"
export { except, field, record } from "./records.ts"
export { elementsOf, fingerprint, selected } from "./selections.ts"
export { asGroup, asSet, exists, extreme, filter, range, setWhere, union } from "./sets.ts"
export {
  asEntryValue,
  asFormula,
  asFunction,
  asNumber,
  asRecord,
  asSequence,
  asTerm,
  cases,
  each,
  isEither,
  isFunction,
  isNil,
  isRecord,
  isSequence,
  isSet,
  isTerm,
  kindOf,
  nil,
  once,
  provided,
  shapeOf
} from "./Value.ts"
export type { Either, Fun, Operator, Rec, Scope, Sequence, Sets, Value } from "./Value.ts"
