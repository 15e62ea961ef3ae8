/** Asks the solver for a state of the abstract Raft, in a finite universe, in which given formulas are true. */
import { and, eq, smt, symbol, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import type { Solver } from "../logic/Solver.ts"
import { roles, Universe } from "./Universe.ts"
import type { Size } from "./Universe.ts"

/** The solver's answer. Elements of the universe appear by their names, and numbers as text. */
export interface State {
  readonly universe: Universe
  /** The value of a function, such as `at("A.voted", "s1", 2, "s3")`, or of a parameter. */
  readonly at: (name: string, ...args: ReadonlyArray<string | number>) => string
  /** The constants in the formulas: an action's arguments, or a lemma's variables. */
  readonly parameters: ReadonlyArray<Term>
}

/** The functions that make up a state: the sorts of the arguments, and last the sort of the value. */
const functions: Readonly<Record<string, string>> = {
  prefix: "Log Log Bool",
  TermOf: "Log Int",
  Conf: "Log Log",
  Old: "Log Group",
  New: "Log Group",
  "A.term": "Id Int",
  "A.log": "Id Log",
  "A.commit": "Id Log",
  "A.asked": "Id Int Log Bool",
  "A.voted": "Id Int Id Bool",
  "A.leader": "Id Int Bool",
  "A.led": "Int Log Bool",
  "A.acked": "Id Int Log Bool",
  "A.known": "Log Int Bool"
}

/** In the solver's own steps. */
const limit = 30_000_000

/** Phase 0 makes the solver prefer FALSE, so that a state records few facts. */
const options = { rlimit: limit, "smt.phase_selection": 0, "smt.auto_config": false }

const parametersIn = (formulas: ReadonlyArray<Term>): ReadonlyArray<Term> => {
  const seen = new Set(formulas)
  for (const { args } of seen) for (const arg of args) seen.add(arg)
  return [...seen].filter((t) => t.args.length === 0 && t.isSymbol && t.op !== "Empty")
    .sort((a, b) => a.op < b.op ? -1 : 1)
}

/** The terms whose values describe a state, by the words that `State.at` joins. */
const questionsOf = (universe: Universe): ReadonlyArray<readonly [string, Term]> => [
  ...Object.entries(functions).flatMap(([name, signature]) => {
    const sorts = signature.split(" ")
    const tuples = sorts.slice(0, -1).reduce<ReadonlyArray<ReadonlyArray<Term>>>(
      (shorter, sort) => shorter.flatMap((tuple) => universe.domain(sort)!.map((x) => [...tuple, x])),
      [[]]
    )
    const nameOf = (x: Term) => x.sort === "Int" ? universe.terms.indexOf(x) : x.op
    return tuples.map((args) => [[name, ...args.map(nameOf)].join(" "), symbol(name, args, sorts.at(-1)!)] as const)
  }),
  ...universe.servers.flatMap((v) =>
    roles.map((role) => [`${role} ${v.op}`, eq(symbol("A.role", [v], "Word"), word(role))] as const)
  )
]

/** `undefined` if the universe has no such state, or if the solver reaches its limit. */
export const findState = async (
  solver: Solver,
  facts: Iterable<Term>,
  formulas: ReadonlyArray<Term>,
  size: Size
): Promise<State | undefined> => {
  const universe = new Universe(size)
  const parameters = parametersIn(formulas)
  const questions = [...questionsOf(universe), ...parameters.map((p) => [p.op, p] as const)]
  const setting = universe.setting(parameters.filter(({ sort }) => sort === "Int"))
  const { show, text } = smt([[undefined, and(setting, ...[...facts, ...formulas].map((t) => universe.ground(t)))]])
  const sat = questions.map(([, term]) => `(eval ${show(term)} :completion true)`).join("")
  const { more, verdict } = await solver.ask(universe.close(text), options, { sat })
  if (verdict !== "sat") return undefined
  const answers = more.trim().split("\n")
  const values = new Map(questions.map(([key], n) => [key, answers[n]!]))
  return { universe, parameters, at: (...words) => values.get(words.join(" "))! }
}
