/** The messages between the page and the worker that runs the model checker. */
import type { RaftSpec } from "../../models/table/Table.ts"
import type { OfferedModel } from "../Data.ts"

/** What may happen in a search from a moment of a Raft run. A missing number is 0. */
export interface Bounds extends Partial<RaftSpec["left"]> {
  /** The number of terms beyond the highest current one. */
  readonly terms?: number
  /** The configurations that an operator may request. */
  readonly change?: RaftSpec["change"]
  /** Whether crashed servers restart and the partition heals before the search. */
  readonly recover?: boolean
}

/** The violation of one invariant, or a state that satisfies one of the lessons' goals. */
export type Goal = { readonly violates: string } | { readonly reaches: string }

/** A run without branches: the lines that begin it, and its commands. */
export interface Run {
  readonly setup: ReadonlyArray<string>
  readonly commands: ReadonlyArray<string>
}

/** A place at which a bug or an edit differs from the correct rules. */
export interface Change {
  readonly file: string
  readonly rule: string
  readonly line: number
  /** The index of the place's probe. Absent: the rule as a whole. */
  readonly site?: number
}

export interface Covered {
  readonly file: string
  readonly name: string
  hasRun: boolean
  /** Indexes in `sitesOf(file).sites`. */
  readonly sites: Set<number>
}

/** Tells which rules have run. */
export interface Coverage {
  /** Adds the rules and sites that `run` reaches to `coverage`. */
  readonly cover: <A>(run: () => A | Promise<A>) => Promise<A>
  /** Inside `cover`, leaves out what `run` reaches. */
  readonly skip: <A>(run: () => A) => A
  /** One entry for each rule. */
  readonly coverage: ReadonlyArray<Covered>
}

export interface Request {
  /** Models that are searched one after the other, or the run at whose end the search starts. */
  readonly from: ReadonlyArray<OfferedModel> | Run
  /** Default: a violation of any invariant that still holds at the start. */
  readonly goal?: Goal | undefined
  /** For a Raft run. Default: several bounds, from small to large. */
  readonly bounds?: Bounds | undefined
  /** The bytes that one exploration may take. */
  readonly memory?: number | undefined
  /** The places that a search must run, to approve the rules. */
  readonly changes?: ReadonlyArray<Change> | undefined
}

/** One exploration: of a model, or from a moment within one set of bounds. */
export interface Exploration {
  readonly name: string
  /** The bounds, in words. */
  readonly bounds: string
  readonly states: number
  /** The levels of the breadth-first search. */
  readonly depth: number
  /** `complete`: every check of the model passed. `partial`: only invariants were checked, and they hold. */
  readonly status:
    | "running"
    | "waiting"
    | "stopped"
    | "memory limit"
    | "broken opening"
    | "found"
    | "unreached"
    | "wrongly ignored"
    | "no progress"
    | "partial"
    | "complete"
  /** What went wrong, in sentences. */
  readonly findings: ReadonlyArray<string>
  /** Whether progress belongs to the model's checks. Absent: the search checks only invariants. */
  readonly progress?: "required" | "not promised" | "not defined" | "not checked"
  /** A run without progress, as a scenario. */
  readonly endless?: string | undefined
}

interface Ended {
  /** The result in a sentence. */
  readonly summary: string
  readonly explorations: ReadonlyArray<Exploration>
  /** Of an `exhausted` search: it left out a check, or never ran a change. Such a search approves nothing. */
  readonly isPartial?: boolean
  /** The user or an error ended the search. */
  readonly isStopped?: boolean
  /** The names of the rules that never ran, by file. */
  readonly unrun?: Readonly<Record<string, ReadonlyArray<string>>>
}

export interface Found extends Ended {
  readonly verdict: "found"
  /** The violated invariant, or the goal. */
  readonly name: string
  /** The run that leads to the start of the search. */
  readonly start: Run
  /** The commands from there. */
  readonly commands: ReadonlyArray<string>
}

/** `exhausted`: every exploration ended without a finding. `failed`: a check other than an invariant failed. */
export type Outcome = Found | (Ended & { readonly verdict: "exhausted" | "failed" | "undecided" | "error" })

/** `1 state`, `1,234 states`. */
export const counted = (count: number, noun: string): string =>
  `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`

export const statesOf = (explorations: ReadonlyArray<Exploration>): string =>
  counted(explorations.reduce((sum, { states }) => sum + states, 0), "state")
