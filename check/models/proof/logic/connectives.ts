/** Connectives, equality and conditionals. Each checks its sorts and simplifies constant cases. */
import { builtIn, FALSE, isLiteral, ofSort, TRUE } from "./Term.ts"
import type { Term } from "./Term.ts"

export const not = (a: Term): Term =>
  a === TRUE ? FALSE : a === FALSE ? TRUE : a.op === "not" ? a.args[0]! : builtIn("not", [ofSort("Bool", a)], "Bool")

const junction = (op: string, unit: Term, zero: Term) => (...parts: Term[]): Term => {
  const args = new Set<Term>()
  for (const part of parts) {
    if (ofSort("Bool", part).op === op) { for (const arg of part.args) args.add(arg) }
    else if (part !== unit) args.add(part)
  }
  if (args.has(zero)) return zero
  return args.size > 1 ? builtIn(op, [...args], "Bool") : [...args][0] ?? unit
}
export const and = junction("and", TRUE, FALSE)
export const or = junction("or", FALSE, TRUE)

export const conjuncts = (t: Term): readonly Term[] => t.op === "and" ? t.args : [t]

export const implies = (a: Term, b: Term): Term => {
  ofSort("Bool", a)
  ofSort("Bool", b)
  if (a === TRUE) return b
  if (a === FALSE || b === TRUE || a === b) return TRUE
  return b === FALSE ? not(a) : builtIn("=>", [a, b], "Bool")
}

export const ite = (c: Term, then: Term, otherwise: Term): Term => {
  ofSort("Bool", c)
  ofSort(then.sort, otherwise)
  const a = then.op === "ite" && then.args[0] === c ? then.args[1]! : then
  const b = otherwise.op === "ite" && otherwise.args[0] === c ? otherwise.args[2]! : otherwise
  if (c === TRUE || a === b) return a
  if (c === FALSE) return b
  if (a === TRUE) return or(c, b)
  if (a === FALSE) return and(not(c), b)
  if (b === FALSE) return and(c, a)
  if (b === TRUE) return or(not(c), a)
  return builtIn("ite", [c, a, b], a.sort)
}

export const eq = (a: Term, b: Term): Term => {
  if (a === ofSort(a.sort, b)) return TRUE
  if (isLiteral(a) && isLiteral(b)) return FALSE
  if (a.op === "ite" && isLiteral(b) && a.args.some(isLiteral)) {
    return ite(a.args[0]!, eq(a.args[1]!, b), eq(a.args[2]!, b))
  }
  return b === TRUE ? a : b === FALSE ? not(a) : builtIn("=", [a, b], "Bool")
}

/** A formula labelled with the name of its definition. Obligations are named after labels; the solver sees none. */
export const named = (name: string, t: Term): Term =>
  t === TRUE || t === FALSE ? t : builtIn(`:${name}`, [ofSort("Bool", t)], "Bool")
