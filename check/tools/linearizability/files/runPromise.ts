// Completes the options for a history with what its run promised. The given options override the run.
import { isMissing, runOf } from "./runs.ts"
import type { Run } from "./runs.ts"
import type { CheckingOptions, HistoryReport } from "./verify.ts"

/** The workloads of Maelstrom that have a model of the same name. The models of the others follow from the history. */
const sameNames = ["echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka"]

export interface RunPromise {
  readonly options: CheckingOptions
  /** The consistency models for a history of transactions. */
  readonly promised: ReadonlyArray<string>
  /** Adds what the run's directory says to a report on its history. */
  readonly amend: (report: HistoryReport) => HistoryReport
}

/** Among several files, `--level` skips the workloads without transactions. */
export const runPromise = (file: string, given: CheckingOptions, isAmongSeveral: boolean): RunPromise => {
  const run = runOf(file)
  if (run === undefined) return { options: given, promised: [], amend: (report) => report }
  const { options, notes } = ofWorkload(run.workload, given, isAmongSeveral)
  return { options, promised: run.consistencyModels, amend: (report) => amended(report, run, notes) }
}

const ofWorkload = (
  workload: string,
  given: CheckingOptions,
  isAmongSeveral: boolean
): { readonly options: CheckingOptions; readonly notes: ReadonlyArray<string> } => {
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
const overridingFlag = (given: CheckingOptions): string | undefined => {
  const { asTransactions, consistency, init, model, staleBound } = given
  if (model !== undefined) return "--model"
  if (asTransactions === true) return "--level"
  if (consistency === "sequential") return "--consistency"
  if (staleBound !== undefined) return "--stale-bound"
  // None of these workloads has an initial value.
  return init === undefined ? undefined : "--init"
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

/** The report on a run whose directory has no history, if `file` stands for one. */
export const withoutHistory = (file: string): HistoryReport | undefined =>
  !isMissing(file) ? undefined : {
    file,
    format: "jepsen-edn",
    model: runOf(file)?.workload ?? "no model",
    promise: "linearizability",
    verdict: "unknown",
    nothing: "the run left no history and no log: it was aborted, or they were removed",
    operations: 0,
    outcomes: { succeeded: 0, failed: 0, unknown: 0 },
    keys: 0,
    bad: [],
    undecided: [],
    readSeconds: 0,
    seconds: 0
  }
