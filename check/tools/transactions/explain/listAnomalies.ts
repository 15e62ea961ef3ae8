// The anomalies of a report: each kind once, with its count and one example.
import { levelAgainst } from "../graph/anomalyNames.ts"
import { smallestFirst } from "./anomalyText.ts"
import { censusOf } from "./census.ts"
import { checkTransactions } from "../decide/check.ts"
import { explain } from "./explain.ts"
import type { ExplainedAnomaly } from "./explain.ts"
import type { TransactionsResult } from "../decide/judge.ts"
import { includes, isOfVisibility } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import { inTime } from "../history/limits.ts"
import type { Placement } from "../graph/Placement.ts"
import { allFaultsIn } from "../graph/readAnomalies.ts"
import { UNREAD } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"

/** The time for a search that only adds to the list. */
const SEARCH_MS = 2000

const MERGED = "a store that merges concurrent appends shows this too; test it with registers"

export interface AnomalyList {
  readonly anomalies: ReadonlyArray<ExplainedAnomaly>
  /** The result's undecided levels, without those that an anomaly refutes. */
  readonly undecidedLevels: ReadonlyArray<Level>
  readonly incomplete?: ReadonlyArray<string>
}

/** The anomalies that decided the verdict come first. `history` is the recorded one, and no projection. */
export const listAnomalies = (
  result: TransactionsResult,
  history: Transactions,
  deadline: number = Infinity,
  memory: number = Infinity
): AnomalyList => {
  const { placement, reason, undecidedLevels, verdict } = result
  if (placement === undefined || verdict !== "illegal") return { anomalies: [], undecidedLevels }
  const { gaps, tallies } = censusOf(placement, result, memory)
  const all = result.anomalies.map((anomaly) => explain(placement, anomaly, history))
  for (const [name, tally] of tallies) {
    const length = "steps" in tally.example ? tally.example.steps.length : 0
    const isShown = all.some((known) => known.name === name && !isOpen(known) && known.steps.length <= length)
    if (!isShown) all.push(explain(tally.placement, tally.example, history))
  }
  if (gaps.length > 0) all.push(...behindWrongReads(placement, result, history, deadline, memory))
  // An open argument shows only that a level is violated, which a definite anomaly may show already.
  const definite = all.filter((anomaly) => !isOpen(anomaly))
  const isImplied = (open: ExplainedAnomaly): boolean =>
    [...definite, ...all.slice(0, all.indexOf(open))].some((other) => includes(open.breaks, refuted(other)))
  const kinds = Map.groupBy(all.filter((anomaly) => !isOpen(anomaly) || !isImplied(anomaly)), ({ name }) => name)
  const anomalies = [...kinds].map(([name, examples]): ExplainedAnomaly => {
    const { count, unit } = tallies.get(name) ?? { count: 1, unit: "examples" as const }
    const example = smallestFirst(examples)[0]!
    const mayBeMerged = name === "incompatible-order" && isOfVisibility(result.level)
    return { ...example, count, unit, ...mayBeMerged && { notes: [...example.notes, MERGED] } }
  })
  const incomplete = reason === undefined ? gaps : [...gaps, "values that identify no committed write were left out"]
  return {
    anomalies,
    undecidedLevels: undecidedLevels.filter((level) => !anomalies.some((found) => includes(level, refuted(found)))),
    ...(incomplete.length === 0 ? {} : { incomplete })
  }
}

/** The search for an order of writes is skipped if a read is wrong. Here it runs without the wrong reads. */
const behindWrongReads = (
  placement: Placement,
  { anomalies, level }: TransactionsResult,
  recorded: Transactions,
  deadline: number,
  memory: number
): ReadonlyArray<ExplainedAnomaly> => {
  const { history } = placement
  const wasSkipped = includes(level, "snapshot-isolation") && anomalies.some((anomaly) => "read" in anomaly)
  if (!wasSkipped || history.workload !== "register") return []
  const rest = history.only(Array.from({ length: history.length }, (_, t) => t))
  for (const { read } of inTime(() => allFaultsIn(placement)) ?? []) rest.values.set(read, UNREAD)
  const found = checkTransactions(rest, level, Math.min(deadline, performance.now() + SEARCH_MS), memory)
  return found.anomalies.filter((anomaly) => "steps" in anomaly)
    .map((cycle) => explain({ ...found.placement!, patience: placement.patience }, cycle, recorded))
}

const isOpen = ({ alternative, isOneOfMany }: ExplainedAnomaly): boolean => isOneOfMany && alternative === undefined

const refuted = ({ breaks, name, steps }: ExplainedAnomaly): Level => (steps.length === 0 ? breaks : levelAgainst(name))
