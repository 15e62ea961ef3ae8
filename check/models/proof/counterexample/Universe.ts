/** A finite universe for the abstract Raft: three servers with real majorities, and a few logs and terms. */
import { and, builtIn, eq, not, number, or, substitute, symbol, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { withArguments } from "../logic/Term.ts"
import { ids, subsets } from "./servers.ts"

export interface Size {
  /** How many different logs there are, the empty one included. */
  readonly logs: number
  readonly lastTerm: number
  /** Whether entries may be configurations. */
  readonly changes: boolean
}

export const roles = ["follower", "candidate", "leader"] as const

const iff = (holds: boolean, formula: Term): Term => holds ? formula : not(formula)

export class Universe {
  readonly servers: ReadonlyArray<Term> = ids.map((id) => builtIn(id, [], "Id"))
  readonly groups: ReadonlyArray<Term> = subsets.map((members) => builtIn(`${members.join("_")}_`, [], "Group"))
  /** The first is the empty log. Which log is a prefix of which is left to the solver. */
  readonly logs: ReadonlyArray<Term>
  readonly terms: ReadonlyArray<Term>
  readonly #changes: boolean
  readonly #grounded = new Map<Term, Term>()

  constructor({ changes, lastTerm, logs }: Size) {
    this.logs = Array.from({ length: logs }, (_, n) => builtIn(`log_${"0abcdef"[n]}`, [], "Log"))
    this.terms = Array.from({ length: lastTerm + 1 }, (_, term) => number(term))
    this.#changes = changes
  }

  /** The elements of a sort; `undefined` if the abstract Raft doesn't have the sort. */
  domain(sort: string): ReadonlyArray<Term> | undefined {
    return { Id: this.servers, Group: this.groups, Log: this.logs, Int: this.terms }[sort]
  }

  /** The formula with a conjunction in the place of each quantifier. */
  ground(formula: Term): Term {
    let result = this.#grounded.get(formula)
    if (result === undefined) {
      const { args, op } = formula
      const [first, second] = args as [Term, Term]
      const instance = (x: Term) => substitute(this.ground(second), new Map([[first, x]]))
      result = op === "forall"
        ? and(...this.domain(first.sort)!.map(instance))
        : op === "!"
        ? this.ground(first)
        : args.length === 0
        ? formula
        : withArguments(formula, args.map((arg) => this.ground(arg)))
      this.#grounded.set(formula, result)
    }
    return result
  }

  /**
   * The meaning of `Empty`, `Majority` and membership. Each number of the state, and each of `numbers`, is confined to
   * the terms, because quantifiers range over those only.
   */
  setting(numbers: ReadonlyArray<Term>): Term {
    const { groups, logs, servers, terms } = this
    const empty = logs[0]!
    const counted = [
      ...numbers,
      ...logs.map((l) => symbol("TermOf", [l], "Int")),
      ...servers.map((v) => symbol("A.term", [v], "Int"))
    ]
    return and(
      eq(symbol("Empty", [], "Log"), empty),
      ...["Old", "New"].map((name) => eq(symbol(name, [empty], "Group"), groups.at(-1)!)),
      ...this.#changes ? [] : logs.map((l) => eq(symbol("Conf", [l], "Log"), empty)),
      ...counted.map((n) => or(...terms.map((term) => eq(n, term)))),
      ...servers.map((v) => or(...roles.map((role) => eq(symbol("A.role", [v], "Word"), word(role))))),
      ...subsets.flatMap((g, n) => [
        ...ids.map((id, k) => iff(g.includes(id), symbol("member", [servers[k]!, groups[n]!], "Bool"))),
        ...subsets.map((q, k) => {
          const isMajority = 2 * g.filter((id) => q.includes(id)).length > g.length
          return iff(isMajority, symbol("Majority", [groups[k]!, groups[n]!], "Bool"))
        })
      ])
    )
  }

  /** An SMT-LIB text with the universe's elements in the place of its open sorts. */
  close(text: string): string {
    return ["Id", "Group", "Log"].reduce((closed, sort) => {
      const constructors = this.domain(sort)!.map(({ op }) => `(${op})`).join("")
      return closed.replace(`(declare-sort ${sort} 0)`, `(declare-datatypes ((${sort} 0)) ((${constructors})))`)
    }, text)
  }
}
