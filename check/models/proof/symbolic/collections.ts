/** Sets that are given by their elements, and sequences. */
import { and, not, number } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { equal } from "./equal.ts"
import { filter, range } from "./sets.ts"
import { each } from "./Value.ts"
import type { Sequence, Sets, Value } from "./Value.ts"

/** The set over whose elements `all` ranges. */
export const setBy = (all: Sets["all"], more: Partial<Sets> = {}): Sets => ({
  kind: "set",
  all,
  has: (x) => not(all((y) => not(equal(x, y)))),
  ...more
})

export const setOf = (items: readonly Value[]): Sets =>
  setBy((holds) => and(...items.map((x) => each(x, holds))), { items })

export const singleton = (only: Value): Sets => ({ ...setOf([only]), only })

export const image = (set: Sets, f: (x: Value) => Value): Sets =>
  setBy((holds) => set.all((x) => each(f(x), holds)), { infinite: set.infinite })

/** The length must not be negative. With a bound on the length, the domain needs no quantifier. */
export const sequence = (
  length: Term,
  at: (n: Term) => Value,
  more: Pick<Sequence, "elements" | "most" | "unknown"> = {}
): Sequence => {
  const indexes = range(number(1), length)
  const domain = more.most === undefined
    ? indexes
    : filter(setOf(Array.from({ length: more.most }, (_, n) => number(n + 1))), indexes.has)
  return { kind: "function", domain: [domain], at, length, ...more }
}
