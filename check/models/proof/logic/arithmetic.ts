/**
 * Linear integer arithmetic. Sums have a normal form, in which `base + (k - base)` is `k`, because the solver
 * instantiates quantifiers by the shape of terms.
 */
import { ite } from "./connectives.ts"
import { builtIn, FALSE, isLiteral, number, ofSort, TRUE, valueOf } from "./Term.ts"
import type { Term } from "./Term.ts"

/** Refuses a result that JavaScript would round. */
const exact = (n: number): number => Number.isSafeInteger(n) ? n : valueOf(number(n))!

/** The sum of the terms, each multiplied by its factor. */
export const sum = (parts: ReadonlyArray<readonly [factor: number, term: Term]>): Term => {
  const factors = new Map<Term, number>()
  let constant = 0
  const add = (factor: number, t: Term): void => {
    const value = valueOf(ofSort("Int", t))
    if (value !== undefined) constant = exact(constant + exact(factor * value))
    else if (t.op === "+") { for (const arg of t.args) add(factor, arg) }
    else if (t.op === "*") add(exact(factor * valueOf(t.args[0]!)!), t.args[1]!)
    else factors.set(t, exact((factors.get(t) ?? 0) + factor))
  }
  for (const [factor, t] of parts) add(factor, t)
  const args = [...factors]
    .filter(([, factor]) => factor !== 0)
    .sort(([a], [b]) => a.hash - b.hash || a.id - b.id)
    .map(([t, factor]) => factor === 1 ? t : builtIn("*", [number(factor), t], "Int"))
  if (constant !== 0 || args.length === 0) args.push(number(constant))
  return args.length === 1 ? args[0]! : builtIn("+", args, "Int")
}

export const plus = (a: Term, b: Term | number): Term => sum([[1, a], [1, typeof b === "number" ? number(b) : b]])
export const minus = (a: Term, b: Term): Term => sum([[1, a], [-1, b]])

export const le = (a: Term, b: Term): Term => {
  if (isLiteral(a) && b.op === "ite" && b.args.slice(1).every(isLiteral)) {
    return ite(b.args[0]!, le(a, b.args[1]!), le(a, b.args[2]!))
  }
  const difference = valueOf(minus(b, a))
  return difference === undefined ? builtIn("<=", [a, b], "Bool") : difference >= 0 ? TRUE : FALSE
}
