/** What a campaign takes and what it returns. A report is plain data. */
import type { Explanation } from "../explanation/Explanation.ts"
import type { Failure } from "../adapter/Adapter.ts"
import type { Request, Traits } from "../adapter/protocol.ts"
import type { Action } from "../moves/actions.ts"
import type { Exchange } from "../run/Run.ts"
import type { Rule, Violation } from "../run/Violation.ts"

export const defaults = { seed: 1, runs: 500, steps: 400 } as const

export interface Options {
  readonly seed?: number | undefined
  readonly runs?: number | undefined
  /** No run begins after this time. Without `runs`, only this time limits the search. Shrinking takes extra time. */
  readonly seconds?: number | undefined
  /** Plays only one share of the runs, numbered from 1. All shares together are the runs of the whole search. */
  readonly shard?: readonly [index: number, count: number] | undefined
  /** A finding whose signature contains one of these texts ends its run, and is only counted. */
  readonly known?: ReadonlyArray<string> | undefined
  /** A random run has faults for a quarter, half or all of these steps. Every tenth run is four times as long. */
  readonly steps?: number | undefined
  /** Default: five servers in about every third run, otherwise three. */
  readonly servers?: number | undefined
  /** Violations of these rules are only counted. What follows them is reported if the search finds nothing else. */
  readonly ignore?: ReadonlyArray<Rule> | undefined
  /** The name of the one scenario that all runs play, or `none` for random runs alone. */
  readonly scenario?: string | undefined
  /** The campaign rejects with the signal's reason, unless it has a finding. */
  readonly signal?: AbortSignal | undefined
  /** Called after each run. */
  readonly onProgress?: ((progress: Progress) => void) | undefined
}

export interface Progress {
  readonly phase: "searching" | "shrinking" | "continuing"
  readonly summary: Summary
}

/** What the runs of the search have met, in total. */
export interface Summary {
  runs: number
  steps: number
  /** The sum of each run's highest term. */
  terms: number
  /** Terms with a leader. */
  leaders: number
  /** Log entries, the library's own included. */
  committed: number
  /** Proposed values, each counted once. */
  applied: number
  acked: number
  /** Absent if no read has begun. */
  reads?: { begun: number; answered: number }
  /** Requests for a leadership transfer. Absent if there were none. */
  transfers?: number
  snapshotsTaken: number
  snapshotsInstalled: number
  truncations: number
  restarts: number
  /** Messages that the driver has reported as lost. */
  lost: number
  duplicated: number
  /** Messages delivered after a later one of the same link. */
  reordered: number
  /** Broken connections. */
  cuts: number
  partitions: number
  /** The number of runs that violate each ignored rule. */
  readonly ignored: Partial<Record<Rule, number>>
  /** With the option `known`: the number of runs that each of its texts has ended. */
  known?: ReadonlyArray<{ readonly text: string; runs: number }>
  /** Of a search: the calm phases that ended with a new value, those without a verdict, and the floods among them. */
  recovery?: { recovered: number; unjudged: number; slowestMs: number; flooded?: number }
  /** Of a search: the scenarios that it may play, and whose point no run has reached. */
  unreached?: ReadonlyArray<string>
  /** Of a stage: what the check of single steps could not judge. Absent if it has judged everything. */
  unchecked?: ReadonlyArray<string>
  /** Present if the option `seconds` has ended the search. */
  outOfTime?: true
}

/** A run that ends in a violation, as it happened. */
export interface FailingRun {
  readonly servers: number
  /** The seed of the run's `reset`. */
  readonly seed: number
  readonly traits: Traits
  readonly violation: Violation
  readonly transcript: ReadonlyArray<Exchange>
  /** The run in the format of `lockstep conform`. */
  readonly lines: ReadonlyArray<object>
}

/** The content of a replay file. */
export interface SavedRun {
  readonly format: "lockstep-drive-1"
  readonly servers: number
  readonly seed: number
  readonly rule: Rule
  /** Of an adapter with threads: whether at least half of the replays showed the finding when it was saved. */
  readonly repeatable?: boolean
  readonly ignore: ReadonlyArray<Rule>
  /** With the rule `Stuck`: the calm phase that follows the actions. */
  readonly calm?: { readonly servers: ReadonlyArray<number>; readonly losesAll: boolean; readonly idle?: boolean }
  readonly actions: ReadonlyArray<Action>
  /** What the adapter replied. A replay is compared with it, and an adapter with threads may never repeat it. */
  readonly transcript: ReadonlyArray<Exchange>
}

export interface Finding extends FailingRun {
  readonly saved: SavedRun
  /** The finding without the numbers of its run, for the option `known`. */
  readonly signature: string
  readonly explanation: Explanation
  /** The ignored rules that the run also violates. The finding may be their consequence. */
  readonly after: ReadonlyArray<Rule>
  /** Whether a signal has ended the work on the finding, which may then be long, and lack `replays` and `loss`. */
  readonly interrupted?: true
  /** How the search has come to the finding. A replay has none. */
  readonly search?: {
    /** The number of the failing run, from 1, and its length before shrinking. */
    readonly run: number
    readonly steps: number
    readonly scenario?: string | undefined
    readonly shrinkRuns: number
    /** Whether a replay of the shrunk run has violated the same rule. An adapter with threads gets five. */
    readonly replays?: boolean | undefined
  }
  /** A loss that a client can see. Before shrinking, the scenario continued the finding's run, or began `afresh`. */
  readonly loss?: FailingRun & { readonly scenario: string; readonly afresh: boolean }
}

export interface AdapterFailure {
  readonly failure: Failure
  readonly message: string
  /** The requests of the run, from its `reset`. The adapter has failed at the last one. */
  readonly requests: ReadonlyArray<Request>
  readonly stderr: string
}

export type Verdict =
  | { readonly verdict: "passed" }
  | { readonly verdict: "violated"; readonly finding: Finding }
  | { readonly verdict: "undecided"; readonly reason: string }
  | { readonly verdict: "failed"; readonly failure: AdapterFailure }

export type Report = Verdict & {
  readonly seed: number
  readonly summary: Summary
  /** The traits of the last run. */
  readonly traits?: Traits | undefined
  /** Of a replay: the first position at which its transcript differs from the saved one. */
  readonly differsAt?: number | undefined
  /** Of a replay that passes: the rule of the saved finding, unless it is ignored. */
  readonly gone?: Rule | undefined
  /** Of a replay: the number of saved actions that it could not take. */
  readonly skipped?: number | undefined
}
