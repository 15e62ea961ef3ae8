// Completes the options for a history with what its run promised. The given options override the run.
import { runOf } from "./runs.ts"
import type { Run } from "./runs.ts"
import type { HistoryReport, VerifyOptions } from "./verify.ts"

/** The workloads of Maelstrom that have a model of the same name. The models of the others follow from the history. */
const sameNames = ["echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka"]

export interface RunPromise {
  readonly options: VerifyOptions
  /** The consistency models for a history of transactions. */
  readonly promised: ReadonlyArray<string>
  /** Adds what the run's directory says to a report on its history. */
  readonly amend: (report: HistoryReport) => HistoryReport
}

/** Among several files, `--level` skips the workloads without transactions. */
export const runPromise = (file: string, given: VerifyOptions, isAmongSeveral: boolean): RunPromise => {
  const run = runOf(file)
  if (run === undefined) return { options: given, promised: [], amend: (report) => report }
  const { options, notes } = ofWorkload(run.workload, given, isAmongSeveral)
  return { options, promised: run.consistencyModels, amend: (report) => amended(report, run, notes) }
}

const ofWorkload = (
  workload: string,
  given: VerifyOptions,
  isAmongSeveral: boolean
): { readonly options: VerifyOptions; readonly notes: ReadonlyArray<string> } => {
  const named = `the run's directory names the workload ${workload}`
  // Maelstrom writes :fail for every definite error, in the log too.
  if (workload === "lin-kv") return { options: { ...given, fail: given.fail ?? "no-effect" }, notes: [named] }
  if (!sameNames.includes(workload)) return { options: given, notes: [] }
  if (isAmongSeveral && given.asTransactions === true) {
    const { notes, options } = ofWorkload(workload, { ...given, asTransactions: false }, isAmongSeveral)
    return { options, notes: [...notes, "--level is ignored: the workload has no transactions"] }
  }
  const flag = overridingFlag(given)
  return flag === undefined
    ? { options: { ...given, model: workload }, notes: [`${named}; --model overrides it`] }
    : { options: given, notes: [`${flag} overrides the run's workload, ${workload}`] }
}

/** The flag that asks for another model or property than that of the workload. */
const overridingFlag = (given: VerifyOptions): string | undefined => {
  const { asTransactions, consistency, init, model, onlyOneFor, staleBound } = given
  if (model !== undefined) return "--model"
  if (asTransactions === true) return "--level"
  if (consistency === "sequential") return "--consistency"
  if (staleBound !== undefined) return "--stale-bound"
  // None of these workloads has an initial value or a page.
  return init === undefined ? onlyOneFor : "--init"
}

const needFinalReads = ["eventual consistency", "log consistency"]

const ABORTED = "the run was aborted: it left no history, and its log stops early"

/** An aborted run never passes. Its last reads are not final, so they violate no workload's consistency. */
const amended = (
  report: HistoryReport,
  { availability, isAborted }: Run,
  said: ReadonlyArray<string>
): HistoryReport => {
  const isUndecided = isAborted && (report.verdict !== "illegal" || needFinalReads.includes(report.promise))
  const notes = [
    ...said,
    ...isAborted && !isUndecided ? [ABORTED] : [],
    ...availability === undefined ? [] : [`the run's --availability ${availability} is not checked`],
    ...report.notes ?? []
  ]
  return {
    ...report,
    ...(isUndecided ? { verdict: "unknown", bad: [], nothing: ABORTED } : {}),
    ...(notes.length === 0 ? {} : { notes })
  }
}
