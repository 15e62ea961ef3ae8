/** What the build puts into the playground's page, beside its script. */
import type { ModelSpec } from "../models/table/Table.ts"
import type { Mutant } from "../zoo/mutants/Mutant.ts"

/** Texts by file, from the project's directory: `src/raft/Commit.ts`, `spec/Commit.tla`. */
export type Texts = Readonly<Record<string, string>>

/** A model without its pins, except for the pinned number of states. */
export type OfferedModel = ModelSpec & {
  readonly distinct?: number
  /** The model joins a search because it shows a listed bug. That search does not check its progress. */
  readonly isForBug?: boolean
}

/** The run that a page starts with. */
export interface Opened {
  /** The text of a scenario. */
  readonly scenario?: string
  /** The id of a mutant. */
  readonly mutant?: string
  /** The id of a chapter or challenge. */
  readonly lesson?: string
}

export interface Data {
  /** The rule files and their TLA+ counterparts, byte for byte. */
  readonly texts: Texts
  /** The modules of the proof to which Figure 2 links. */
  readonly proofTexts: Texts
  /** All other code that runs the rules, as CommonJS modules. The module `api` is page/engine/api.ts. */
  readonly modules: Texts
  /** The rule files, compiled with probes. Parsing them all would delay the page's start. */
  readonly probed: Texts
  /** The names of the fields that some type of the rules declares as optional. */
  readonly optionalFields: ReadonlyArray<string>
  /** The models of the table, and those of the zoo that the mutants need, by name. */
  readonly models: Readonly<Record<string, OfferedModel>>
  /** The mutants of rule files that violate a safety property, or that Figure 2 names. */
  readonly mutants: ReadonlyArray<Mutant>
  /** The files `lessons/NAME.txt`, by name, in the order of the course. */
  readonly lessons: Texts
  readonly opened?: Opened
}
