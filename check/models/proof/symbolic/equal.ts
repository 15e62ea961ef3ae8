/** Equality of symbolic values. Values of different shapes are refused, unless one of them is `Nil`. */
import { and, eq, FALSE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import { asArgument, asSet } from "./sets.ts"
import {
  each,
  inOneSort,
  isEither,
  isFunction,
  isNilAndOther,
  isRecord,
  isSet,
  isTerm,
  kindOf,
  shapeOf
} from "./Value.ts"
import type { Fun, Value } from "./Value.ts"

const equalFunctions = (a: Fun, b: Fun): Term => {
  if (a.domain.length > 1 || b.domain.length > 1) refuse("functions of several arguments cannot be compared")
  const sameDomain = a.length && b.length ? eq(a.length, b.length) : equal(a.domain[0]!, b.domain[0]!)
  if (a.most === 0 || b.most === 0) return sameDomain
  return and(sameDomain, a.domain[0]!.all((x) => equal(a.at(asArgument(x)), b.at(asArgument(x)))))
}

export const equal = (a: Value, b: Value): Term => {
  if (isNilAndOther(a, b)) return FALSE
  if (isTerm(a) && isTerm(b)) return eq(...inOneSort(a, b))
  if (isEither(a) || isEither(b)) return each(a, (x) => each(b, (y) => equal(x, y)))
  if (isSet(a) || isSet(b)) return and(asSet(a).all(asSet(b).has), asSet(b).all(asSet(a).has))
  if (isFunction(a) && isFunction(b)) return equalFunctions(a, b)
  if (!isRecord(a) || !isRecord(b)) return refuse(`${kindOf(a)} cannot be compared with ${kindOf(b)}`)
  if (shapeOf(a.fields) !== shapeOf(b.fields)) refuse("records with different fields cannot be compared")
  return and(...Object.entries(a.fields).map(([name, field]) => equal(field(), b.fields[name]!())))
}
