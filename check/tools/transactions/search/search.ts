// Decides a level where reads leave the order of writes open: some order has no cycle, or every order has one.
import { arrange } from "./writeOrderSearch.ts"
import type { Arranged } from "./writeOrderSearch.ts"
import type { Chains } from "../graph/Chains.ts"
import { conclude, concluded } from "../graph/versionOrder.ts"
import type { Conclusions } from "../graph/versionOrder.ts"
import { cycleIn, graphOf } from "../graph/Dependencies.ts"
import type { Rung, Step } from "../graph/Dependencies.ts"
import { cyclicComponents } from "../graph/Digraph.ts"
import { infer } from "./inference.ts"
import { unorderedWritesIn } from "./unorderedWrites.ts"
import type { UnorderedWrites } from "./unorderedWrites.ts"
import { makerOf, placeAgain } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { replay } from "../graph/replay.ts"
import type { Replayed } from "../graph/replay.ts"

/** A cycle of dependencies. */
export interface Refutation {
  readonly steps: ReadonlyArray<Step>
  /** The transactions that the steps refer to: a part of the history, or all of it. */
  readonly placement: Placement
  /** The order of versions that the steps rest on. */
  readonly chains: Chains
  /** Reads leave the order of writes open: this cycle belongs to one order, and every other order has a cycle too. */
  readonly isOneOfMany: boolean
}

/** The cycle that follows from these conclusions, if there is one. */
export const cycleFor = (placement: Placement, conclusions: Conclusions, rung: Rung): Refutation | "ok" => {
  const steps = cycleIn(placement, conclusions, rung)
  return steps === undefined ? "ok" : { steps, placement, chains: conclusions.chains, isOneOfMany: false }
}

/** Finds transactions that may have a cycle among themselves. It is asked only before a search for an order of writes. */
type Suspects = () => ReadonlySet<number> | undefined

/**
 * For registers without faults. A serial order is valid under snapshots too, and is cheap to find. Without one, the
 * transactions that prevent it are the first place to look for a cycle.
 */
export const searchRegisters = (
  placement: Placement,
  rung: Rung,
  known?: Replayed,
  suspects?: Suspects
): Refutation | "ok" => {
  // Without times, the replay is a long search itself.
  const suspected = known === undefined && !placement.history.hasRealTime
    ? searchSuspects(placement, rung, suspects)
    : "ok"
  if (suspected !== "ok") return suspected
  const replayed = known ?? replay(placement, rung.time)
  if (replayed === "ok") return "ok"
  const found = replayed === "unknown" ? "ok" : searchAmong(placement, replayed, rung)
  return found === "ok" ? search(placement, rung, suspects) : found
}

/** Every "ok" is an order of writes whose graph was checked for cycles. */
export const search = (placement: Placement, rung: Rung, suspects?: Suspects): Refutation | "ok" => {
  const { history } = placement
  const known = conclude(placement)
  const found = cycleFor(placement, known, rung)
  const loose = unorderedWritesIn(placement, known, rung.snapshots)
  if (found !== "ok" || loose.size === 0) return found
  const verify = (chains: Chains) => cycleFor(placement, concluded(placement, chains), rung)
  const commits = history.timestamps?.commits
  if (commits !== undefined && verify(sorted(placement, known, loose, (t) => commits[t]!)) === "ok") return "ok"
  const suspected = searchSuspects(placement, rung, suspects)
  if (suspected !== "ok") return suspected

  const { chains, core, isFound } = orderOf(placement, known, loose, rung)
  const local = core === undefined ? "ok" : searchAmong(placement, core, rung)
  if (local !== "ok") return local
  const decision = verify(isFound === true ? chains : sorted(placement, known, loose, (t) => history.returns.at(t)))
  if (isFound !== (decision === "ok")) {
    const mistake = isFound === true ? "its order has a cycle" : "it missed one"
    throw new Error(`the search for an order of writes is wrong: ${mistake}`)
  }
  return decision === "ok" ? "ok" : { ...decision, isOneOfMany: true }
}

/** Steps of the search for each transaction, before inference in real time and before any other inference. */
const FEW_STEPS = 1
const MANY_STEPS = 20

const orderOf = (placement: Placement, known: Conclusions, loose: UnorderedWrites, rung: Rung): Arranged => {
  const { hasRealTime, length } = placement.history
  const quick = arrange(placement, known, loose, rung, FEW_STEPS * length)
  if (quick.isFound !== undefined) return quick
  if (rung.time === "all") return afterInference(placement, known, loose, rung)
  // Inference is far stronger with real time, and an order that respects real time is valid without it.
  const timed = hasRealTime
    ? afterInference(placement, conclude(placement), loose, { ...rung, time: "all" }, MANY_STEPS * length)
    : undefined
  if (timed?.isFound === true) return timed
  const patient = arrange(placement, known, loose, rung, MANY_STEPS * length)
  return patient.isFound === undefined ? afterInference(placement, known, loose, rung) : patient
}

/** Adds to `known`. */
const afterInference = (
  placement: Placement,
  known: Conclusions,
  loose: UnorderedWrites,
  rung: Rung,
  steps: number = Infinity
): Arranged => {
  const none = { isFound: false, chains: known.chains }
  if (hasCycle(placement, known, rung)) return none
  infer(placement, known, rung)
  return hasCycle(placement, known, rung) ? none : arrange(placement, known, loose, rung, steps)
}

const hasCycle = (placement: Placement, known: Conclusions, rung: Rung): boolean =>
  cyclicComponents(graphOf(placement, known, rung), placement.patience) !== undefined

/** The order of versions in which the loose ones follow the times of their transactions. */
const sorted = (
  placement: Placement,
  { chains }: Conclusions,
  loose: UnorderedWrites,
  timeOf: (t: number) => number
): Chains => {
  const all = chains.copy()
  for (const [key, heads] of loose) {
    let last = all.end(placement.initial[key]!)
    for (const head of heads.toSorted((a, b) => timeOf(makerOf(placement, a)) - timeOf(makerOf(placement, b)))) {
      all.follow(head, last)
      last = all.end(head)
    }
  }
  return all
}

const searchSuspects = (placement: Placement, rung: Rung, suspects: Suspects | undefined): Refutation | "ok" => {
  const some = suspects?.()
  return some === undefined ? "ok" : searchAmong(placement, some, rung)
}

/** Searches committed transactions as a history of their own, if that is a smaller one. Its cycles are violations. */
const searchAmong = ({ history, patience }: Placement, some: ReadonlySet<number>, rung: Rung): Refutation | "ok" => {
  if (history.workload === "append" || some.size === history.length) return "ok"
  const placement = placeAgain(history.only(some), patience)
  return search({ ...placement, committed: placement.committed.fill(1) }, rung)
}
