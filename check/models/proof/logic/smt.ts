/** Writes formulas as SMT-LIB text. The text depends on the formulas alone. */
import { refuse } from "../tla/index.ts"
import { implies } from "./connectives.ts"
import { definitionOf } from "./skolem.ts"
import { ofSort, textOf, TRUE, valueOf, withArguments } from "./Term.ts"
import type { Term } from "./Term.ts"

/** A formula with a name appears in unsat cores as `|by NAME|`. */
export type Assertion = readonly [name: string | undefined, formula: Term]

export interface Script {
  readonly text: string
  /** The text of a term whose symbols occur in the script. */
  readonly show: (t: Term) => string
  /** The script represents each string by its index in this list. */
  readonly words: readonly string[]
}

/** An Id is a server, a Group a set of servers, a Word a string, a Value the value of an entry, and Opaque any data. */
const prelude = `(declare-sort Id 0)(declare-sort Group 0)(declare-sort Log 0)(define-sort Word () Int)
(declare-sort Opaque 0)
(declare-datatypes ((Value 0)) (((text (characters Word))
  (configuration (joint Bool) (first Group) (second Group) (learners Group)))))
(declare-datatypes ((Entry 0)) (((entry (e.term Int) (e.type Word) (e.value Value)))))`

/** A closed term whose text is longer than this is written once, as a `define-fun`. */
const longestRepeated = 60

/** Merges directly nested quantifiers: adds their variables to `bound`, and returns the body. */
const matrix = (t: Term, bound: Term[]): Term => {
  const [a, b] = t.args as [Term, Term]
  if (t.op[0] === ":") return matrix(a, bound)
  if (t.op === "forall") {
    bound.push(a)
    return matrix(b, bound)
  }
  if (t.op !== "=>" || a.op !== "<=" || (b.op !== "forall" && b.op !== "!")) return t
  // The guard of a quantifier over Nat moves inwards, so that a trigger covers all variables.
  const rest = matrix(b, bound)
  return rest.op === "!" ? withArguments(rest, rest.args.with(0, implies(a, rest.args[0]!))) : implies(a, rest)
}

/**
 * The assertions, with the declarations and definitions of their symbols. Z3 expands a `define-fun` at each use, which
 * takes exponential time for nested conditionals. `namesConditionals` declares a constant for each of those instead.
 */
export const smt = (assertions: readonly Assertion[], namesConditionals = false): Script => {
  const lines = [prelude]
  const pending = [...assertions]
  const words: string[] = []
  const signatures = new Map<string, string>()
  const texts = new Map<Term, string>()

  const declare = ({ op, args, sort }: Term): void => {
    const signature = `(${args.map((arg) => arg.sort).join(" ")}) ${sort}`
    const known = signatures.get(op)
    if (known === signature) return
    if (known !== undefined) refuse(`${op} is used both as ${known} and as ${signature}`)
    signatures.set(op, signature)
    lines.push(`(declare-fun ${op} ${signature})`)
    if (definitionOf(op) !== TRUE) pending.push([undefined, definitionOf(op)])
  }

  const written = (t: Term): string => {
    const { op, args } = t
    const value = valueOf(t)
    if (value !== undefined) return value < 0 ? `(- ${-value})` : `${value}`
    const text = textOf(t)
    if (text !== undefined) return `${words.push(text) - 1}`
    if (op === "forall") {
      const bound: Term[] = []
      const body = show(matrix(t, bound))
      return `(forall (${bound.map((v) => `(${v.op} ${v.sort})`).join(" ")}) ${body})`
    }
    if (op === "!") {
      const body = show(args[0]!)
      return `(! ${body} ${args.slice(1).map((list) => `:pattern (${list.args.map(show).join(" ")})`).join(" ")})`
    }
    if (t.isSymbol) declare(t)
    return args.length === 0 ? op : `(${op} ${args.map(show).join(" ")})`
  }

  const show = (t: Term): string => {
    if (t.op[0] === ":") return show(t.args[0]!)
    let text = texts.get(t)
    if (text !== undefined) return text
    text = written(t)
    if (t.free.length === 0 && text.length > longestRepeated) {
      const name = `$${texts.size}`
      const isConstant = namesConditionals && t.op === "ite" && t.height === 0
      lines.push(
        isConstant
          ? `(declare-fun ${name} () ${t.sort})(assert (= ${name} ${text}))`
          : `(define-fun ${name} () ${t.sort} ${text})`
      )
      text = name
    }
    texts.set(t, text)
    return text
  }

  // The loop also visits the definitions that `declare` appends.
  for (const [name, formula] of pending) {
    if (ofSort("Bool", formula).free.length > 0) throw new Error("an assertion has a free variable")
    const text = show(formula)
    lines.push(name === undefined ? `(assert ${text})` : `(assert (! ${text} :named |by ${name}|))`)
  }
  return { text: lines.join("\n"), show, words }
}
