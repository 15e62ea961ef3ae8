/** What a counterexample to an obligation consists of: plain data, for `--json` and for counterexampleText.ts. */

/** A definition in a TLA+ module. */
export interface Condition {
  readonly name: string
  readonly file: string
  readonly line: number
  /** The comment above the definition; empty if there is none. */
  readonly sentence: string
}

/** A state of the abstract Raft that satisfies the invariant, and in which an obligation is false. */
export interface StateCounterexample {
  readonly kind: "state"
  /** The name of the obligation. */
  readonly refutes: string
  /** A line for each server. */
  readonly servers: ReadonlyArray<string>
  /** A line for each term, with the facts that the state records of it. */
  readonly history: ReadonlyArray<string>
  /** The arguments of the action, or the variables of the lemma. */
  readonly values: Readonly<Record<string, string>>
  /** Absent for a lemma. */
  readonly action?: Condition
  /** False after the action; for a lemma, false in the state itself. */
  readonly condition: Condition
}

/** The innermost false part of a formula. */
export interface Falsehood {
  /** The definitions that lead to the part, outermost first. */
  readonly within: ReadonlyArray<Condition>
  /** The part, as TLA+. */
  readonly formula: string
  /** The values of the part's operands, as `A.term[v] is 2`. */
  readonly values: ReadonlyArray<string>
}

export interface RunStep {
  /** What happened, as a sentence. */
  readonly event: string
  /** The server after the step. */
  readonly server: string
}

/** A run of three servers from the initial state. The link explains every step but the last. */
export interface RunCounterexample {
  readonly kind: "run"
  /** The rule of the last step, and the false condition. */
  readonly refutes: string
  /** The settings that differ from the defaults, as `maxBatchBytes = 1`. */
  readonly settings: ReadonlyArray<string>
  readonly steps: ReadonlyArray<RunStep>
  /** All servers before the last step. */
  readonly before: ReadonlyArray<string>
  /** The acting server after the last step. */
  readonly after: string
  /** The messages that the last step sends. */
  readonly sends: ReadonlyArray<string>
  readonly falsehood: Falsehood
}

export type Counterexample = StateCounterexample | RunCounterexample
