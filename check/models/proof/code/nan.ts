/**
 * Numbers that may be NaN or `undefined`, inside records, tables and lists. Such a number is stored as a term with an
 * arbitrary number in that case. The term has a shape from which the condition can be read back. An element past
 * the end of an array is stored in the same way.
 */
import { and, FALSE, ite, some, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"

type Parts = readonly [value: Term, defined: Term]

const standIns = new Set<string>()

export const orNaN = (value: Term, defined: Term): Term => {
  if (defined === TRUE) return value
  const standIn = some("NaN", value.sort, [value, defined])
  standIns.add(standIn.op)
  return ite(defined, value, standIn)
}

const takenApart = (term: Term): Parts => {
  if (standIns.has(term.op)) return [term, FALSE]
  if (term.op === "+" || term.op === "*") return [term, and(...term.args.map((part) => withoutNaN(part)[1]))]
  if (term.op !== "ite") return [term, TRUE]
  const [test, yes, no] = term.args as [Term, Term, Term]
  const [[a, hasA], [b, hasB]] = [withoutNaN(yes), withoutNaN(no)]
  if (hasA === TRUE && hasB === TRUE) return [term, TRUE]
  return [hasB === FALSE ? a : hasA === FALSE ? b : ite(test, a, b), ite(test, hasA, hasB)]
}

const known = new WeakMap<Term, Parts>()

/** The inverse of `orNaN`. */
export const withoutNaN = (term: Term): Parts => known.get(term) ?? known.set(term, takenApart(term)).get(term)!
