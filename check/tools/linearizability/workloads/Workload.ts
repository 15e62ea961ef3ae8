// Workloads of Jepsen and Maelstrom: histories that are checked for one property, without a search for an order.
import { isAnswered } from "../history/History.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import type { Budget } from "../history/Procedure.ts"

export type WorkloadPromise =
  | "the bank invariant"
  | "uniqueness"
  | "eventual consistency"
  | "log consistency"
  | "exact echoes"

/** A sequential object, together with the property that `checkWorkload` checks in place of linearizability. */
export interface Workload<S = any> extends Model<S> {
  readonly promise: WorkloadPromise
  /** Checks the operations on one key. `rows` are in the order of their calls, and include failed operations. */
  readonly judge: (history: History, rows: ReadonlyArray<number>, budget: Budget) => Judgement
  /**
   * Do these answered reads of one key show the effect of an update? A workload with this function is undecided if no
   * update succeeded or was seen.
   */
  readonly seesUpdate?: (history: History, reads: ReadonlyArray<number>) => boolean
}

/** The result for one key. `notes` say what was assumed or not judged. */
export type Judgement =
  & { readonly notes?: ReadonlyArray<string> }
  & (
    | { readonly verdict: "ok" }
    /** `rows` are the operations that `reason` names. */
    | { readonly verdict: "illegal"; readonly reason: string; readonly rows: ReadonlyArray<number> }
    /** `reason` is "time", "memory", or a sentence that says what the history lacks. */
    | { readonly verdict: "unknown"; readonly reason: string }
  )

export const isWorkload = (model: Model): model is Workload => "judge" in model && "promise" in model

/** Those of `rows` that are operations of this name. */
export const named = ({ opNames, ops }: History, rows: ReadonlyArray<number>, op: string): ReadonlyArray<number> =>
  rows.filter((row) => opNames[ops[row]!] === op)

/** The time of an operation's reply or, without one, of its call. */
export const endOf = (history: History, row: number): number =>
  isAnswered(history, row) ? history.returns[row]! : history.calls[row]!

/** `the read of line 7`, by the line of its call; `the read of row 6` where the history is not from a file. */
export const mention = ({ lines, opNames, ops }: History, row: number): string =>
  `the ${opNames[ops[row]!]} of ${lines[row] === 0 ? `row ${row}` : `line ${lines[row]}`}`

/** The end of a reason that names the first of several violations. */
export const firstOf = (wrong: number, all: number, things: string): string =>
  wrong === 1 ? "" : ` (the first of ${wrong} among ${all} ${things})`
