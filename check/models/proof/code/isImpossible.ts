/** A quick test of the conditions on a path through the code, without a solver. */
import { FALSE, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"

/** True only if the formulas contradict each other. A contradiction may be missed. */
export const isImpossible = (facts: ReadonlyArray<Term>): boolean => {
  const known = new Map<Term, boolean>()
  const assume = (term: Term, value: boolean): void => {
    known.set(term, value)
    if (term.op === "not") assume(term.args[0]!, !value)
    else if (term.op === (value ? "and" : "or")) { for (const part of term.args) assume(part, value) }
  }
  const cannotBe = (term: Term, value: boolean): boolean => {
    if (known.get(term) === !value || term === (value ? FALSE : TRUE)) return true
    const [a, b, c] = term.args as [Term, Term, Term]
    switch (term.op) {
      case "not":
        return cannotBe(a, !value)
      case "and":
      case "or":
        return term.args[(term.op === "and") === value ? "some" : "every"]((part) => cannotBe(part, value))
      case "ite":
        return (cannotBe(a, true) || cannotBe(b, value)) && (cannotBe(a, false) || cannotBe(c, value))
      default:
        return false
    }
  }
  for (const fact of facts) assume(fact, true)
  return facts.some((fact) => cannotBe(fact, true))
}
