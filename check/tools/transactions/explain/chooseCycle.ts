// Chooses the cycle that an explanation shows. The checker's cycle may assume an order of writes that other reads rule
// out, and then it is far from the cause. In that case the history is shrunk, and a cycle is searched for again.
import type { Cycle } from "../decide/check.ts"
import { isAssumed, operationsOf } from "./claims.ts"
import type { Dependency } from "./claims.ts"
import { RW, TIME, WR, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { Evidence } from "./Evidence.ts"
import type { Assumption, WritePair } from "./Evidence.ts"
import { checkedIn, includes } from "../history/levels.ts"
import type { Level } from "../history/levels.ts"
import type { Placement } from "../graph/Placement.ts"
import { plausibleCycle } from "./plausibleCycle.ts"
import { smallestViolation } from "./smallestViolation.ts"
import { WRITE } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** Limits of the second search: transactions, their operations, and pairs of writes that are tried in both orders. */
const MOST = { transactions: 12, operations: 200, pairs: 24 }

/** The steps of a cycle, each with its reason. */
export interface Argument {
  readonly evidence: Evidence
  readonly steps: ReadonlyArray<Step>
  readonly claims: ReadonlyArray<Dependency | undefined>
  /** If the reasons assume the order of two writes: the cycle of the opposite order. */
  readonly alternative?: Argument
  /** If they assume more: transactions that have a cycle in every order of their writes. */
  readonly sufficient?: ReadonlyArray<number>
}

export const chooseCycle = (placement: Placement, cycle: Cycle): Argument => {
  const { history } = placement
  const level = cycle.breaks
  const evidence = new Evidence(placement, level)
  const found = inWholeHistory(history, cycle)
  const first = argued(evidence, history.workload === "append" ? shortened(evidence, found) : found)
  if (isProven(first) || history.workload === "append" || !includes(level, "snapshot-isolation")) return first
  const violation = smallestViolation(placement, level, first.steps.map(({ from }) => from))
  const inPlausibleOrder = (given: Cycle, among?: ReadonlyArray<number>): Argument =>
    argued(
      new Evidence(placement, level, among),
      inWholeHistory(history, plausibleCycle(given, checkedIn(history, level)))
    )
  if (violation === undefined) return inPlausibleOrder(cycle)
  const { transactions } = violation
  const operations = transactions.flatMap((t) => operationsOf(history, t))
  if (transactions.length > MOST.transactions || operations.length > MOST.operations) {
    return inPlausibleOrder(violation.cycle)
  }
  const second = argued(new Evidence(placement, level, transactions), inWholeHistory(history, violation.cycle))
  if (isProven(second)) return second

  const assuming = (hypothesis?: WritePair) =>
    shortestCycle(new Evidence(placement, level, transactions, hypothesis), level, transactions)
  const proven = assuming()
  if (proven !== undefined) return proven
  for (const [a, b] of writePairs(placement, operations).slice(0, MOST.pairs)) {
    const one = assuming([a, b])
    const alternative = one && assuming([b, a])
    if (one !== undefined && alternative !== undefined) return { ...one, alternative }
  }
  return { ...inPlausibleOrder(violation.cycle, transactions), sufficient: transactions }
}

interface Steps {
  readonly steps: ReadonlyArray<Step>
  readonly assumes?: Assumption
}

const argued = (evidence: Evidence, { assumes, steps }: Steps): Argument => ({
  evidence,
  steps,
  claims: steps.map((step) => evidence.dependency(step, assumes))
})

/** A list orders all its elements, so one step replaces a run of write dependencies that one read shows. */
const shortened = (evidence: Evidence, cycle: Steps): Steps => {
  const steps: Array<Step> = []
  for (const [n, step] of cycle.steps.entries()) {
    const last = steps.at(-1)
    // The last step of a run stays: it may be the one that shows a lost append.
    const isInRun = last?.kind === WW && step.kind === WW && cycle.steps[n + 1]?.kind === WW
    const joined = isInRun ? { ...last, to: step.to } : undefined
    if (joined !== undefined && evidence.dependency(joined)?.is === "listed") steps[steps.length - 1] = joined
    else steps.push(step)
  }
  return { ...cycle, steps }
}

const isProven = ({ claims }: Argument): boolean => claims.every((claim) => claim !== undefined && !isAssumed(claim))

const writePairs = ({ history, isPassing }: Placement, operations: ReadonlyArray<number>): ReadonlyArray<WritePair> => {
  const writes = operations.filter((i) => history.kinds.at(i) === WRITE && isPassing[i] === 0)
  return writes.flatMap((a) =>
    writes.filter((b) => a < b && history.keys.at(a) === history.keys.at(b)).map((b) => [a, b] as const)
  )
}

/** A shortest cycle that the level forbids, of steps for which there is evidence. */
const shortestCycle = (evidence: Evidence, level: Level, transactions: ReadonlyArray<number>): Argument | undefined => {
  const edges = transactions.flatMap((from) =>
    transactions.flatMap((to) =>
      ([WR, TIME, WW, RW] as const).map((kind) => ({ from, to, kind }))
        .find((step) => from !== to && evidence.dependency(step) !== undefined) ?? []
    )
  )
  // Snapshot isolation allows cycles with two antidependencies in a row.
  const mayFollow = (last: Step, next: Step) =>
    last.to === next.from && (last.kind !== RW || next.kind !== RW || includes(level, "serializable"))
  const cycles = edges.flatMap((first) => {
    const paths = new Map([[first, [first]]])
    for (const [last, path] of paths) {
      if (mayFollow(last, first)) return [path]
      for (const next of edges) if (mayFollow(last, next) && !paths.has(next)) paths.set(next, [...path, next])
    }
    return []
  })
  const [steps] = cycles.toSorted((a, b) => a.length - b.length)
  return steps && argued(evidence, { steps })
}

/**
 * A cycle may be of some transactions only. These are its steps, and its order of writes, in terms of the whole
 * history.
 */
const inWholeHistory = (whole: Transactions, { chains, placement, steps }: Cycle): Steps => {
  const { history: part, versions } = placement
  const rowByCall = new Map(steps.map(({ from }) => [part.calls.at(from), NONE]))
  for (let t = 0; t < whole.length; t++) if (rowByCall.has(whole.calls.at(t))) rowByCall.set(whole.calls.at(t), t)
  const inWhole = (t: number) => rowByCall.get(part.calls.at(t))!
  const offsets = new Map(
    steps.map(({ from }) => [inWhole(from), part.starts.at(from) - whole.starts.at(inWhole(from))])
  )
  const versionOf = (operation: number) => versions[operation + offsets.get(whole.ownerOf(operation))!]!
  return {
    steps: steps.map(({ from, kind, to }) => ({ from: inWhole(from), to: inWhole(to), kind })),
    assumes: (first, second) => {
      const [a, b] = [versionOf(first), versionOf(second)]
      if (a === NONE || b === NONE) return false
      // The chain that begins with the initial value comes before all other chains.
      let head = a
      while (chains.before[head] !== NONE) head = chains.before[head]!
      return chains.after[a] === b || (chains.before[b] === NONE && placement.writers[head] === NONE)
    }
  }
}
