// Checks a history of transactions for an isolation level, with projections where values are repeated or reads dirty.
import { rungOf } from "./Decisions.ts"
import { faultsIn, withDirtyReads } from "../graph/readAnomalies.ts"
import { atLimit, judge, undecided } from "./judge.ts"
import type { TransactionsResult } from "./judge.ts"
import { definitionOf, includes, levelOf, mainLevels } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import { inTime, LATE, REPLAYED, shortageOf } from "../history/limits.ts"
import type { Limits } from "../history/limits.ts"
import { Deadline } from "../history/Deadline.ts"
import { place, placeAgain } from "../graph/Placement.ts"
import type { Placement, Repeated } from "../graph/Placement.ts"
import { isRepeated, isRetried, Projections } from "./projections.ts"
import { ABORTED, COMMITTED, INITIAL, READ } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

export type { Cycle, TransactionsResult } from "./judge.ts"

/** Levels above the requested one get this many milliseconds, or so many times the time to place the history. */
const SPARE_MS = 250
const SPARE_FACTOR = 2

/** What is not decided at `deadline`, by the clock of `performance`, or in `memory` bytes, stays undecided. */
export const checkTransactions = (
  history: Transactions,
  level: Level = "strict-serializable",
  deadline: number = Infinity,
  memory: number = Infinity
): TransactionsResult => {
  const shortage = shortageOf(history, REPLAYED, memory)
  if (shortage !== undefined) return atLimit(level, shortage)
  return inTime(() => {
    const start = performance.now()
    const patience = new Deadline(deadline)
    const placed = place(history, patience)
    const limits = { deadline, memory, spare: Math.max(SPARE_MS, SPARE_FACTOR * (performance.now() - start)) }
    const check = rungOf(level).reads ? checkCommitted : checkUncommitted
    const result = check({ history, placed, patience, limits }, level)
    if (result.verdict !== "unknown" || !("repeated" in placed)) return result
    const nothing = nothingIn(history)
    return nothing === undefined ? { ...result, isAmbiguous: true } : undecided(level, nothing)
  }) ?? atLimit(level, LATE)
}

interface Task {
  readonly history: Transactions
  readonly placed: Placement | Repeated
  readonly patience: Deadline
  readonly limits: Limits
}

/** For read committed and above. With repeated values, only anomalies that do not depend on them are certain. */
const checkCommitted = ({ history, limits, patience, placed }: Task, level: Level): TransactionsResult => {
  if (!("repeated" in placed)) {
    const faults = faultsIn(placed)
    const nothing = faults.length > 0 ? undefined : nothingIn(history)
    return nothing === undefined ? judge(placed, faults, level, limits) : undecided(level, nothing)
  }
  const projections = new Projections(history, patience)
  let limit: string | undefined
  for (const way of ["withoutElements", "withoutReads"] as const) {
    if (way === "withoutElements" && history.workload !== "append") continue
    const placement = placeAgain(projections[way](isRepeated), patience)
    const result = judge(placement, faultsIn(placement), level, limits)
    limit ??= result.limit
    if (result.verdict !== "illegal") continue
    // A level that holds in the projection may not hold in the history.
    const { strongest, undecidedLevels } = result
    const mayHold = (other: Level): boolean => strongest !== undefined && includes(strongest, other)
    return {
      ...result,
      strongest: undefined,
      undecidedLevels: mainLevels.filter((other) => undecidedLevels.includes(other) || mayHold(other)),
      reason: `${repetition(history, placed)}: the anomalies do not depend on repeated values`
    }
  }
  patience.look()
  return { ...undecided(level, `${repetition(history, placed)}: a read of it doesn't tell whose it was`), limit }
}

/** For read uncommitted: reads may see any write, but lists show the order of the committed ones. */
const checkUncommitted = (task: Task, level: Level): TransactionsResult => {
  const { history, limits, patience, placed } = task
  const clean = checkCommitted(task, levelOf("read-committed", definitionOf(level).time))
  const isUnchecked = clean.verdict === "unknown" && clean.strongest === undefined && !("repeated" in placed)
  if (clean.verdict === "ok" || isUnchecked) return { ...clean, level }
  const { undecidedLevels } = clean
  const judgeDirty = (projection: Placement): TransactionsResult => {
    const result = judge(projection, withDirtyReads(faultsIn(projection)), level, limits)
    return { ...result, strongest: result.verdict === "ok" ? level : clean.strongest, undecidedLevels }
  }
  const projections = new Projections(history, patience)
  if (history.workload === "register") {
    return judgeDirty(placeAgain(projections.unwrittenReads(), patience))
  }

  const duplicate = projections.dirtyDuplicate()
  if (duplicate !== undefined && !("repeated" in placed)) {
    return { ...clean, level, anomalies: [duplicate], placement: placed }
  }
  const isAmbiguous = projections.hasElement(isRetried)
  const certain = judgeDirty(placeAgain(projections.committed((writes) => isAmbiguous && isRetried(writes)), patience))
  if (certain.verdict === "illegal") {
    const isPartial = isAmbiguous || projections.hasElement(({ committed }) => committed === 0)
    const reason = "the anomalies do not depend on elements that may be dirty reads"
    return isPartial ? { ...certain, reason } : certain
  }
  if (certain.verdict === "unknown" || (duplicate === undefined && !isAmbiguous)) return certain
  const hopeful = place(projections.committed(() => false), patience)
  const result = duplicate !== undefined || "repeated" in hopeful ? undefined : judgeDirty(hopeful)
  if (result?.verdict === "ok") return result
  const reason = "an element is appended to a list twice: a dirty read of it doesn't tell whose it was"
  return { ...undecided(level, reason), undecidedLevels }
}

/** Unless somebody has read what somebody else may have written, any order would do. */
const nothingIn = (history: Transactions): string | undefined => {
  const { keyCount, keys, kinds, length, outcomes } = history
  if (length === 0) return "there is no transaction to check"
  const [readers, writers] = [new Int32Array(keyCount).fill(NONE), new Int32Array(keyCount).fill(NONE)]
  let hasRead = false
  for (let t = 0; t < length; t++) {
    const outcome = outcomes.at(t)
    for (let i = history.starts.at(t); i < history.endOf(t); i++) {
      const isRead = kinds.at(i) === READ
      if (outcome === ABORTED || (isRead && outcome !== COMMITTED)) continue
      hasRead ||= isRead
      const who = isRead ? readers : writers
      const key = keys.at(i)
      who[key] = who[key] === NONE || who[key] === t ? t : SEVERAL
    }
  }
  if (!hasRead) return "no committed transaction has read anything, so there is nothing to check"
  const isShared = readers.some((reader, key) =>
    reader !== NONE && writers[key] !== NONE && (reader !== writers[key] || reader === SEVERAL)
  )
  return isShared ? undefined : "no transaction has read what another one writes, so there is nothing to check"
}

const SEVERAL = -2

const repetition = (history: Transactions, { repeated: [first, second] }: Repeated): string => {
  const lineOf = (operation: number): number => history.lines.at(history.ownerOf(operation))
  const value = history.values.at(second)
  const what = value === INITIAL ? "nil" : JSON.stringify(history.valueOf(value))
  const written = `${what} is written to ${history.keyName(history.keys.at(second))}`
  if (first === NONE) return `${written} (line ${lineOf(second)}), and is its initial value too`
  return `${written} twice (lines ${lineOf(first)} and ${lineOf(second)})`
}
