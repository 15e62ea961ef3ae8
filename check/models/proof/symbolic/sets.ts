/** Sets that are given by a predicate, and operations on all sets. */
import { and, conjuncts, eq, FALSE, forall, ite, le, not, or, some, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { refuse } from "../tla/index.ts"
import { asNumber, asTerm, isSet, isTerm, mismatch, provided } from "./Value.ts"
import type { Sets, Value } from "./Value.ts"

/**
 * The guards of the quantifiers whose bodies are being built. Each mentions its quantifier's fresh variable, so a term
 * that was simplified with a guard cannot occur outside that quantifier.
 */
const guards: Term[] = []

/** The formula without the conjuncts that an enclosing quantifier guarantees. */
export const unlessGuaranteed = (t: Term): Term => and(...conjuncts(t).filter((part) => !guards.includes(part)))

const guarded = (x: Term, guard: Term, body: () => Term): Term => {
  const outer = guards.length
  guards.push(...conjuncts(guard).filter((part) => part.free.includes(x)))
  try {
    return provided(guard, body)
  } finally {
    guards.length = outer
  }
}

/** The terms of a sort that satisfy a predicate. Pass `infinite` unless finitely many do. */
export const setWhere = (sort: string, has: (x: Term) => Term, more: Partial<Sets> = {}): Sets => ({
  kind: "set",
  sort,
  has: (x) => has(sort === "Group" ? asGroup(x) : asTerm(x, sort)),
  all: (holds) => forall(sort, (x) => guarded(x, has(x), () => holds(x))),
  ...more
})

export const range = (from: Term, to: Term): Sets => setWhere("Int", (k) => and(le(from, k), le(k, to)))

export const exists = (set: Sets, holds: (x: Value) => Term): Term => not(set.all((x) => not(holds(x))))

export const filter = (set: Sets, keeps: (x: Value) => Term): Sets => {
  const { sort, infinite } = set
  const has = (x: Value): Term => and(set.has(x), keeps(x))
  if (sort !== undefined) return setWhere(sort, has, { infinite })
  return { kind: "set", has, all: (holds) => set.all((x) => provided(keeps(x), () => holds(x))), infinite }
}

export const union = (a: Sets, b: Sets): Sets => ({
  kind: "set",
  has: (x) => or(a.has(x), b.has(x)),
  all: (holds) => and(a.all(holds), b.all(holds)),
  infinite: a.infinite || b.infinite
})

const isMember = (j: Term, group: Term): Term => symbol("member", [j, group], "Bool")

export const asSet = (v: Value): Sets => {
  if (isTerm(v) && v.sort === "Group") return setWhere("Id", (j) => isMember(j, v), { group: v })
  return isSet(v) ? v : mismatch("a set", v)
}

/** A set of servers as a term. Every set of servers is a Group: the set of all servers is finite, of any size. */
export const asGroup = (v: Value): Term => {
  const set = asSet(v)
  const hasSameMembers = (group: Term): Term => forall("Id", (j) => eq(isMember(j, group), set.has(j)))
  return set.group ?? some("group", "Group", [forall("Id", set.has)], hasSameMembers)
}

/** The argument of a function: a term, or a set of servers. */
export const asArgument = (v: Value): Term => isTerm(v) ? v : asGroup(v)

/** The largest or smallest element of a finite set of numbers. For the empty set the result is unconstrained. */
export const extreme = (name: "Max" | "Min", set: Sets): Term => {
  const beats = (x: Term, y: Term): Term => name === "Max" ? le(y, x) : le(x, y)
  if (set.items?.length) return set.items.map(asNumber).reduce((x, y) => ite(beats(x, y), x, y))
  if (set.infinite) refuse(`${name} of a set that may be infinite`)
  const key = set.all((y) => symbol("of", [asNumber(y)], "Bool"))
  const isExtreme = (x: Term): Term => and(or(set.has(x), set.all(() => FALSE)), set.all((y) => beats(x, asNumber(y))))
  return some(name, "Int", [key], isExtreme)
}
