/**
 * Quantifiers and substitution. A body is built on a fresh variable, which `bind` then names after the body's height.
 * Nested quantifiers therefore bind different names, no variable is captured, and formulas that differ only in the
 * names of bound variables are the same term.
 */
import { le, sum } from "./arithmetic.ts"
import { and, eq, implies, ite, named, not, or } from "./connectives.ts"
import { builtIn, freshVariable, namedVariable, ofSort, valueOf, withArguments } from "./Term.ts"
import type { Term } from "./Term.ts"

const sumOf = (args: readonly Term[]): Term => sum(args.map((arg) => [1, arg]))

/** Replaces a free variable by one that does not occur in the term. */
export const renamed = (term: Term, from: Term, to: Term): Term => {
  const done = new Map([[from, to]])
  const visit = (t: Term): Term => {
    if (!t.free.includes(from)) return t
    let result = done.get(t)
    if (result === undefined) {
      const args = t.args.map(visit)
      result = t.op === "+" ? sumOf(args) : withArguments(t, args)
      done.set(t, result)
    }
    return result
  }
  return visit(term)
}

/** Quantifies universally over a fresh variable. An unused variable is dropped, since no sort is empty. */
export const bind = (v: Term, body: Term): Term => {
  if (!ofSort("Bool", body).free.includes(v)) return body
  const bound = namedVariable(v.sort, `${v.sort}_${body.height}`)
  // Only the body of a quantifier that was taken apart without `instance` can have such a free variable.
  if (body.free.includes(bound)) throw new Error(`${bound.op} would be captured`)
  return builtIn("forall", [bound, renamed(body, v, bound)], "Bool")
}

export const forall = (sort: string, body: (v: Term) => Term): Term => {
  const v = freshVariable(sort)
  return bind(v, body(v))
}

/** The body of a quantifier that the solver instantiates only where it has met all terms of one of the lists. */
export const triggered = (body: Term, lists: ReadonlyArray<readonly Term[]>): Term =>
  builtIn("!", [ofSort("Bool", body), ...lists.map((terms) => builtIn("list", terms, "Bool"))], "Bool")

/** The operator of `t` on other arguments, simplified. */
const rebuilt = (t: Term, args: readonly Term[]): Term => {
  const [a, b, c] = args as [Term, Term, Term]
  switch (t.op) {
    case "+":
      return sumOf(args)
    case "*":
      return sum([[valueOf(a)!, b]])
    case "<=":
      return le(a, b)
    case "=":
      return eq(a, b)
    case "not":
      return not(a)
    case "and":
      return and(...args)
    case "or":
      return or(...args)
    case "=>":
      return implies(a, b)
    case "ite":
      return ite(a, b, c)
    default:
      return t.op[0] === ":" ? named(t.op.slice(1), a) : withArguments(t, args)
  }
}

/** Replaces free variables by terms, and simplifies. */
export const substitute = (term: Term, by: ReadonlyMap<Term, Term>): Term => {
  const done = new Map([...by].map(([v, t]) => [v, ofSort(v.sort, t)]))
  const visit = (t: Term): Term => {
    if (!t.free.some((v) => by.has(v))) return t
    let result = done.get(t)
    if (result === undefined) {
      const [bound, body] = t.args as [Term, Term]
      result = t.op === "forall"
        ? forall(bound.sort, (v) => substitute(body, new Map([...by, [bound, v]])))
        : rebuilt(t, t.args.map(visit))
      done.set(t, result)
    }
    return result
  }
  return visit(term)
}

/** The body of a quantifier for one value. */
export const instance = (t: Term, value: Term): Term => {
  if (t.op !== "forall") throw new Error(`${t.op} is not a quantifier`)
  return substitute(t.args[1]!, new Map([[t.args[0]!, value]]))
}
