// Finds and counts every kind of anomaly in a history that is known to violate a level.
// Counts use only the dependencies that the reads show directly, without repeated values and lists that fit no order.
// A group may count for several kinds, but the two transactions of a lost update do not count again as a cycle. A
// `-process` or `-realtime` cycle counts only if it joins transactions that share no group without that order.
// No name contradicts a level that holds, except that a `G0` may include a transaction of unknown outcome, whose writes
// read uncommitted takes for dirty.
import { cycleKinds, levelAgainst, nameOf, timedName } from "../graph/anomalyNames.ts"
import { CertainGraph } from "./CertainGraph.ts"
import { cyclesOfKind } from "./cyclesByKind.ts"
import { RW, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { cyclicComponents } from "../graph/Digraph.ts"
import type { Cycle, TransactionsResult } from "../decide/judge.ts"
import { definitionOf, includes, isOfVisibility, levelOf } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import { DRAWN, inTime, LATE, shortageOf } from "../history/limits.ts"
import { placeAgain } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { isRetried, Projections } from "../decide/projections.ts"
import type { Writes } from "../decide/projections.ts"
import { allFaultsIn, withDirtyReads } from "../graph/readAnomalies.ts"
import type { Fault } from "../graph/readAnomalies.ts"

/** What a count counts. A group is a strongly connected component of the dependency graph. */
export type Unit = "reads" | "versions" | "groups"

export interface Tally {
  readonly count: number
  readonly unit: Unit
  readonly example: Fault | Cycle
  /** What the example refers to. */
  readonly placement: Placement
}

export interface Census {
  /** By name. */
  readonly tallies: Map<string, Tally>
  /** The reasons why kinds may be missing, or counts too low. */
  readonly gaps: Array<string>
}

const OPEN_ORDER = "the reads leave the order of some writes open, and cycles that depend on it are not counted"
const FIRST_MISS = "the search for missed writes ends at the weakest violated level, and at its first example"
const DISORDERED = "lists whose reads fit no order of appends were not searched for further anomalies"

export const censusOf = (placement: Placement, result: TransactionsResult, memory: number): Census => {
  const census: Census = { tallies: new Map(), gaps: [] }
  const { level } = result
  const isDone = inTime(() => {
    // All that can be counted at these levels is a wrong read, or violates read committed.
    if (isOfVisibility(level) && result.anomalies.every((found) => "steps" in found && isOfVisibility(found.breaks)))
      return true
    const faults = allFaultsIn(placement)
    const isDirty = !includes(level, "read-committed")
    if (!isDirty) countFaults(census, placement, faults, level)
    const shortage = shortageOf(placement.history, DRAWN, memory)
    if (shortage !== undefined) return census.gaps.push(`cycles were not counted: ${shortage}`)
    const clean = isDirty || census.tallies.has("G1a") ? withoutDirtyElements(placement, isDirty) : placement
    const remaining = clean === placement ? faults : allFaultsIn(clean)
    countFaults(census, clean, isDirty ? withDirtyReads(remaining) : remaining, level)
    const certain = new CertainGraph(clean, remaining)
    if (certain.disordered.size > 0) census.gaps.push(DISORDERED)
    if (includes(level, "snapshot-isolation")) {
      if (certain.hasOpenOrder) census.gaps.push(OPEN_ORDER)
      countLostUpdates(census, clean, certain)
    }
    countCycles(census, clean, certain, result)
    return true
  })
  if (isOfVisibility(level)) census.gaps.push(FIRST_MISS)
  if (isDone === undefined) census.gaps.push(LATE)
  return census
}

/**
 * An aborted element stays in its list, and would hide whatever else the later reads show. Where the level allows dirty
 * reads, only the elements that are certain to be committed remain.
 */
const withoutDirtyElements = (placement: Placement, isDirty: boolean): Placement => {
  const { history, patience } = placement
  if (history.workload !== "append") return placement
  const projections = new Projections(history, patience)
  const isAborted = ({ aborted, all }: Writes): boolean => aborted === all
  return placeAgain(isDirty ? projections.committed(isRetried) : projections.withoutElements(isAborted), patience)
}

const countFaults = ({ tallies }: Census, placement: Placement, faults: ReadonlyArray<Fault>, level: Level): void => {
  for (const [name, some] of Map.groupBy(faults.filter(({ breaks }) => includes(level, breaks)), (f) => f.name)) {
    if (some.length <= (tallies.get(name)?.count ?? 0)) continue
    tallies.set(name, { count: some.length, unit: "reads", example: some[0]!, placement })
  }
}

const countLostUpdates = ({ tallies }: Census, placement: Placement, { updaters }: CertainGraph): void => {
  const lost = [...updaters.values()].filter((transactions) => transactions.length > 1)
  if (lost.length === 0) return
  const [a, b] = lost[0] as [number, number]
  const example = cycleOf(placement, [{ from: a, to: b, kind: WW }, { from: b, to: a, kind: RW }], "snapshot-isolation")
  tallies.set("lost-update", { count: lost.length, unit: "versions", example, placement })
}

const countCycles = (
  { gaps, tallies }: Census,
  placement: Placement,
  certain: CertainGraph,
  { level, strongest }: TransactionsResult
): void => {
  const { history: { hasProcesses, hasRealTime, length }, patience } = placement
  const report = (steps: ReadonlyArray<Step>): void => {
    const name = nameOf(placement, steps)
    const known = tallies.get(name)
    if (name === "lost-update") return
    const isShorter = known === undefined || steps.length < (known.example as Cycle).steps.length
    const example = isShorter ? cycleOf(placement, steps, level) : known.example
    tallies.set(name, { count: (known?.count ?? 0) + 1, unit: "groups", example, placement })
  }
  const mayOccur = (against: Level): boolean =>
    includes(level, against) && (strongest === undefined || !includes(strongest, against))
  let plainer: Int32Array | undefined
  for (const time of ["none", "processes", "all"] as const) {
    if ((time === "processes" && !hasProcesses) || (time === "all" && !hasRealTime)) continue
    patience.look()
    const graph = certain.with(time)
    const groups = cyclicComponents(graph, patience)
    for (const kind of groups === undefined ? [] : cycleKinds) {
      const name = timedName(kind, time)
      if (!mayOccur(levelAgainst(name))) continue
      const isWhole = cyclesOfKind({ graph, groups: groups!, patience, plainer, transactions: length }, kind, report)
      if (!isWhole) gaps.push(`the search for ${name} stopped at its limit of work`)
    }
    if (time === definitionOf(level).time) return
    plainer = groups
  }
}

const cycleOf = (placement: Placement, steps: ReadonlyArray<Step>, level: Level): Cycle => {
  const name = nameOf(placement, steps)
  const weakest = levelAgainst(name)
  // A G0 may contain writes that read uncommitted ignores, unless that level was checked.
  const mayBeDirty = !includes(weakest, "read-committed") && includes(level, "read-committed")
  const breaks = mayBeDirty ? levelOf("read-committed", definitionOf(weakest).time) : weakest
  return { name, breaks, steps, placement, chains: placement.chains, isOneOfMany: false }
}
