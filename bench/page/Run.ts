/** The results of one run of `just bench`, which `--resume` and `--only` continue. */
import type { Table } from "./sections/Section.ts"

export interface Measured {
  readonly table: Table
  readonly date: string
  /** Of Lockstep, the tools and the libraries. */
  readonly versions: ReadonlyArray<string>
}

export interface Unmeasured {
  /** The tools that are not installed. Without any, the section has failed. */
  readonly missing: ReadonlyArray<string>
}

export type Outcome = Measured | Unmeasured

export interface Run {
  readonly machine: string
  /** The median time of an fsync when the run began. */
  readonly fsyncMs: number
  /** Whether all sections were asked for. Another run is written into the pages only with `--write`. */
  readonly isWhole: boolean
  readonly outcomes: Readonly<Record<string, Outcome>>
}

export interface Request {
  readonly only: ReadonlyArray<string>
  readonly resume: boolean
}

export const isMeasured = (outcome: Outcome | undefined): outcome is Measured =>
  outcome !== undefined && "table" in outcome

/** The run to add to, and the names of the sections to measure. A run of another machine is never continued. */
export const plan = (
  names: ReadonlyArray<string>,
  { only, resume }: Request,
  here: Pick<Run, "machine" | "fsyncMs">,
  saved: Run | undefined
): { readonly run: Run; readonly todo: ReadonlyArray<string> } => {
  const isWhole = only.length === 0
  const run = (resume || !isWhole) && saved?.machine === here.machine
    ? { ...saved, isWhole: isWhole || saved.isWhole }
    : { ...here, isWhole, outcomes: {} as Run["outcomes"] }
  const wanted = names.filter((name) => isWhole || only.includes(name))
  return { run, todo: wanted.filter((name) => !(resume && isMeasured(run.outcomes[name]))) }
}
