// Shrinks a history of registers to a few transactions that violate a level by themselves. Leaving out a transaction
// also leaves out the reads of its values, so a violation of the smaller history is a violation of the whole one.
import { checkTransactions } from "../decide/check.ts"
import type { Cycle } from "../decide/check.ts"
import { operationsOf } from "./claims.ts"
import type { Level } from "../history/levels.ts"
import { OutOfTime } from "../history/Deadline.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ, UNREAD } from "../history/Transactions.ts"
import type { Transactions } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** The time for all of it, in milliseconds. */
const BUDGET = 2000
/** The most transactions that are searched on each side of a suspect. */
const RADIUS = 1024

export interface Violation {
  /** None of them can be left out. */
  readonly transactions: ReadonlyArray<number>
  /** The checker's cycle among them. */
  readonly cycle: Cycle
}

/** Searches near the suspects. `undefined`: no violation is there, or time ran out. */
export const smallestViolation = (
  placement: Placement,
  level: Level,
  suspects: ReadonlyArray<number>
): Violation | undefined => {
  const deadline = performance.now() + BUDGET
  const violation = (transactions: ReadonlyArray<number>): Violation | undefined => {
    placement.patience.look()
    if (performance.now() > deadline) throw new OutOfTime()
    const { anomalies } = checkTransactions(subhistory(placement, transactions), level, deadline)
    const cycle = anomalies.find((anomaly) => "steps" in anomaly)
    return cycle === undefined ? undefined : { transactions, cycle }
  }
  try {
    for (let radius = 0; radius <= RADIUS; radius = Math.max(4 * radius, 4)) {
      const found = violation(around(placement, suspects, radius))
      if (found !== undefined) return shrunk(found, violation)
    }
  } catch (error) {
    if (!(error instanceof OutOfTime)) throw error
  }
  return undefined
}

/** Leaves out ever shorter runs of transactions while the violation remains. */
const shrunk = (
  start: Violation,
  violation: (transactions: ReadonlyArray<number>) => Violation | undefined
): Violation => {
  let best = start
  for (let size = 2 ** Math.floor(Math.log2(start.transactions.length / 2)); size >= 1; size /= 2) {
    for (let at = 0; at < best.transactions.length;) {
      const smaller = violation(best.transactions.toSpliced(at, size))
      if (smaller === undefined) at += size
      else best = smaller
    }
  }
  return best
}

/** The transactions near the suspects, and the writers of the values that they read; in ascending order. */
const around = (placement: Placement, suspects: ReadonlyArray<number>, radius: number): ReadonlyArray<number> => {
  const { committed, history, versions } = placement
  const near = new Set(suspects.flatMap((t) => Array.from({ length: 2 * radius + 1 }, (_, n) => t - radius + n)))
  const chosen = [...near].filter((t) => committed[t] === 1)
  const writers = chosen.flatMap((t) => operationsOf(history, t))
    .map((i) => (versions[i] === NONE ? NONE : makerOf(placement, versions[i]!)))
  return [...new Set([...chosen, ...writers])].filter((t) => t !== NONE).sort((a, b) => a - b)
}

const subhistory = (placement: Placement, transactions: ReadonlyArray<number>): Transactions => {
  const { history, versions } = placement
  const part = history.only(transactions)
  const makers = new Set([NONE, ...transactions])
  for (const [copy, i] of transactions.flatMap((t) => operationsOf(history, t)).entries()) {
    const isKept = versions[i] !== NONE && makers.has(makerOf(placement, versions[i]!))
    if (history.kinds.at(i) === READ && !isKept) part.values.set(copy, UNREAD)
  }
  return part
}
