/** Function application and the operators on sequences. */
import { and, eq, ite, le, minus, number, plus, some, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import { sequence, setOf } from "./collections.ts"
import { merge } from "./merge.ts"
import { unlessGuaranteed } from "./sets.ts"
import { asFunction, asSequence, asTerm, checkArity, isNil, isTerm, mapFields } from "./Value.ts"
import type { Sequence, Sets, Value } from "./Value.ts"

export const tuple = (items: readonly Value[]): Sequence => {
  const at = (n: Term): Value =>
    items.slice(0, -1).reduceRight(
      (rest, item, k) => merge(eq(n, number(k + 1)), item, rest),
      items.at(-1) ?? refuse("the empty sequence has no element")
    )
  return sequence(number(items.length), at, { most: items.length, elements: setOf(items) })
}

const unconstrainedSet = (set: Sets, key: readonly Term[]): Sets => ({
  kind: "set",
  all: (holds) => some("undefinedAll", "Bool", [...key, set.all(holds)]),
  has: (x) => some("undefinedHas", "Bool", [...key, set.has(x), ...isTerm(x) ? [x] : []]),
  infinite: true
})

/** An unconstrained value with the shape of `v`. The same key and the same `v` give the same value. */
const unconstrained = (v: Value, key: readonly Term[]): Value => {
  if (isTerm(v)) return some("undefined", v.sort, [...key, v])
  switch (v.kind) {
    case "record":
      return mapFields(v.fields, (field, name) => unconstrained(field(), [...key, word(name)]))
    case "set":
      return unconstrainedSet(v, key)
    case "either": {
      const branch = (x: Value): Value => isNil(x) ? x : unconstrained(x, key)
      return merge(some("undefined", "Bool", [...key, v.c]), branch(v.a), branch(v.b))
    }
    case "function": {
      const at = (...args: Term[]): Value => unconstrained(v.at(...args), [...key, ...args])
      if (v.length === undefined) return { kind: "function", domain: v.domain.map((s) => unconstrainedSet(s, key)), at }
      return sequence(some("undefinedLength", "Int", [...key, v.length], (n) => le(number(0), n)), at)
    }
  }
}

/** `f[args]`. Outside the domain the result is unconstrained, so a proof must show that its indexes are in range. */
export const apply = (value: Value, args: readonly Term[]): Value => {
  const f = asFunction(value)
  checkArity(f.domain.length, args)
  // The empty sequence has no sort of elements. Any use other than as an entry is refused.
  if (f.most === 0) return some("undefined", "Entry", args)
  if (f.unknown) return f.at(...args.map((x, n) => asTerm(x, f.domain[n]!.sort)))
  const inside = unlessGuaranteed(and(...args.map((x, n) => f.domain[n]!.has(x))))
  const result = f.at(...args)
  return inside === TRUE ? result : merge(inside, result, unconstrained(result, [inside, ...args]))
}

export const subSeq = (s: Value, from: Term, to: Term): Sequence => {
  const whole = asSequence(s)
  const length = ite(le(from, plus(to, 1)), plus(minus(to, from), 1), number(0))
  return sequence(length, (n) => apply(whole, [plus(plus(from, n), -1)]))
}

export const concat = (first: Value, second: Value): Sequence => {
  const a = asSequence(first)
  const b = asSequence(second)
  if (a.most === 0) return b
  if (b.most === 0) return a
  return sequence(plus(a.length, b.length), (n) => merge(le(n, a.length), a.at(n), b.at(minus(n, a.length))))
}
