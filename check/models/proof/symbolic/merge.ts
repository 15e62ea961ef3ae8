/** `IF c THEN a ELSE b` for symbolic values: the condition moves inwards until it reaches terms. */
import { eq, FALSE, forall, ite, not, some, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import { sequence, singleton } from "./collections.ts"
import { asSet } from "./sets.ts"
import {
  cases,
  inOneSort,
  isEither,
  isFunction,
  isNil,
  isNilAndOther,
  isRecord,
  isSet,
  isTerm,
  mapFields,
  shapeOf
} from "./Value.ts"
import type { Fun, Sets, Value } from "./Value.ts"

/** An equivalent formula without quantifiers: a quantified condition is replaced by a symbol that is defined as it. */
export const condition = (c: Term): Term => {
  if (c.height === 0) return c
  return c.op === "not" ? not(condition(c.args[0]!)) : some("whether", "Bool", [c], (x) => eq(x, c))
}

const mergeSets = (c: Term, a: Sets, b: Sets): Value => {
  if (a.group && b.group) return ite(c, a.group, b.group)
  if (a.only && b.only) return singleton(merge(c, a.only, b.only))
  return {
    kind: "set",
    all: (holds) => cases(c, () => a.all(holds), () => b.all(holds)),
    has: (x) => ite(c, a.has(x), b.has(x)),
    infinite: a.infinite || b.infinite,
    repeats: (a.repeats ?? b.repeats) && ite(c, a.repeats ?? FALSE, b.repeats ?? FALSE)
  }
}

const isSamePredicate = (a: Sets, b: Sets): boolean =>
  a === b || (a.sort === "Int" && b.sort === "Int" && forall("Int", (x) => eq(a.has(x), b.has(x))) === TRUE)

const mergeFunctions = (c: Term, a: Fun, b: Fun): Fun => {
  if (a.domain.length !== b.domain.length) refuse("the branches are functions with different numbers of arguments")
  const at = a.most === 0 ? b.at : b.most === 0 ? a.at : (...args: Term[]) => merge(c, a.at(...args), b.at(...args))
  if (a.length && b.length) {
    const most = a.most === undefined || b.most === undefined ? undefined : Math.max(a.most, b.most)
    const elements = a.elements && b.elements && asSet(merge(c, a.elements, b.elements))
    return sequence(ite(c, a.length, b.length), at, { elements, most })
  }
  const domain = a.domain.map((set, n) => isSamePredicate(set, b.domain[n]!) ? set : asSet(merge(c, set, b.domain[n]!)))
  return { kind: "function", domain, at }
}

export const merge = (c: Term, a: Value, b: Value): Value => {
  if (c === TRUE || a === b) return a
  if (c === FALSE) return b
  const isWordAndRecord = [a, b].some(isRecord) && [a, b].some((x) => isTerm(x) && x.sort === "Word")
  if (isNilAndOther(a, b) || isWordAndRecord || isEither(a) || isEither(b)) return { kind: "either", c, a, b }
  if (isTerm(a) && isTerm(b)) return ite(c, ...inOneSort(a, b))
  if (isTerm(a) || isTerm(b) || (isSet(a) && isSet(b))) return mergeSets(c, asSet(a), asSet(b))
  if (isFunction(a) && isFunction(b)) return mergeFunctions(c, a, b)
  if (isRecord(a) && isRecord(b) && shapeOf(a.fields) === shapeOf(b.fields)) {
    return mapFields(a.fields, (field, name) => merge(c, field(), b.fields[name]!()))
  }
  return { kind: "either", c, a, b }
}

/** The value, for use where it is known not to be `Nil`. */
export const withoutNil = (v: Value): Value => {
  if (!isEither(v)) return v
  const [a, b] = [withoutNil(v.a), withoutNil(v.b)]
  return isNil(a) ? b : isNil(b) ? a : merge(v.c, a, b)
}

/** Like `merge`, but a branch that cannot be taken is not evaluated. */
export const choose = (c: Term, a: () => Value, b: () => Value): Value =>
  c === TRUE ? a() : c === FALSE ? b() : merge(condition(c), a(), b())
