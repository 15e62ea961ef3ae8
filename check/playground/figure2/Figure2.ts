/** The shape of Figure 2's source. The manual's page and the playground's panel are both made from that source. */
import type { ProofPart } from "./proofParts.ts"

/** A function in a module of `src/raft`. Its operator in `spec` has the same name and the same module. */
export interface Place {
  readonly module: "Commit" | "Election" | "Raft" | "Replication"
  readonly name: string
}

export interface Bug {
  /** The id of a mutant of the zoo. */
  readonly mutant: string
  /** The definition that `lockstep zoo --proof` names for the mutant. Absent if the proof still holds. */
  readonly breaks?: ProofPart
}

/** Texts mark names of the code with backticks. */
export interface Rule {
  /** The id without its prefix `Fig2.`. */
  readonly id: string
  readonly title: string
  readonly sentence: string
  /** How Lockstep differs from the figure. */
  readonly differs?: string
  readonly places: ReadonlyArray<Place>
  /** What goes wrong without the rule. */
  readonly without: string
  readonly bugs: ReadonlyArray<Bug>
}

export interface RuleGroup {
  readonly title: string
  /** The title where space is scarce. */
  readonly label: string
  readonly rules: ReadonlyArray<Rule>
}

/** Variables of a server, or fields of a message. */
export interface FieldGroup {
  readonly title: string
  /** The type of the message in the code. */
  readonly type?: string
  /** The meaning of each field, by its name in the code. */
  readonly fields: Readonly<Record<string, string>>
  /** How Lockstep differs from the figure. */
  readonly differs?: string
}

export const typescriptOf = ({ module }: Place): string => `src/raft/${module}.ts`

export const specOf = ({ module }: Place): string => `spec/${module}.tla`
