/** An obligation is one question to the solver: do the facts and the assumptions imply the goal? */
import { not, smt } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"

/** Where the rules are read from: spec/*.tla or src/raft/*.ts. */
export type Source = "spec" | "code"

export interface Sources {
  /** The text of a file of the project, such as "spec/proof/Link.tla" or "src/raft/Commit.ts". */
  read(path: string): string
}

/** Axioms, parts of the invariant and lemmas, by name. */
export type Facts = ReadonlyMap<string, Term>

export interface Obligation {
  /** A topic, and the path to a part of its goal: "rule TimeoutAction / MayWin / Quorum". */
  readonly name: string
  /** The first word of the name. */
  readonly group: string
  /** "both" if the obligation is the same for each source. */
  readonly source: Source | "both"
  /** All facts that the proof may use. */
  readonly facts: Facts
  /** The names of the facts that the solver is given. */
  readonly slice: readonly string[]
  readonly given: readonly Term[]
  readonly goal: Term
  /** Whether the formulas nest conditionals deeply; see `smt`. */
  readonly namesConditionals?: boolean
}

/**
 * The SMT-LIB assertions that are unsatisfiable if the obligation holds. A slice only selects from `facts`, so it
 * cannot add an assumption. With `labelled`, the facts can appear in an unsat core.
 */
export const queryOf = ({ facts, given, goal, namesConditionals, slice }: Obligation, labelled = false): string =>
  smt([
    ...slice.filter((name) => facts.has(name)).map((name) => [labelled ? name : undefined, facts.get(name)!] as const),
    ...[...given, not(goal)].map((formula) => [undefined, formula] as const)
  ], namesConditionals).text
