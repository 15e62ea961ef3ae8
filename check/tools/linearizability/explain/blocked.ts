// Finds the return with which an illegal part stops being linearizable. A prefix of a linearizable history is
// linearizable, so a bisection finds it. A prefix has unknown outcomes, and can be much harder to decide than the whole.
import { OPEN } from "../history/Procedure.ts"
import type { Budget, Part, Procedure } from "../history/Procedure.ts"
import { KIND_WORK } from "../procedures/machine.ts"
import { withWork } from "../procedures/work.ts"
import { decideWeakened } from "./weakening.ts"

/** Where the search that refuted a part got stuck, and the work that it took. */
export interface Refutation {
  readonly stuck: number | undefined
  readonly work: number
}

export interface Blocked {
  /** The operations of the shortest prefix that is known to be illegal, by return. */
  readonly returned: ReadonlyArray<number>
  /** So many of them precede the blocked operation. */
  readonly before: number
  /** False if the prefix before its return, or the one with it, is undecided. */
  readonly isDetermined: boolean
  /** The work that one search of the explanation may take. The blocked operation and the core get twice as much. */
  readonly allowance: number
}

/** The one budget of an explanation, in units of work: about a tenth of a second, plus four times the verdict's work. */
const allowanceFor = ({ rows }: Part, { work }: Refutation): number => 2 ** 21 + 4 * (work + KIND_WORK * rows.length)

export const findBlocked = (procedure: Procedure, part: Part, refutation: Refutation, budget: Budget): Blocked => {
  const { returns } = part
  const known = Array.from(returns.keys()).filter((i) => returns[i] !== OPEN).sort((i, k) => returns[i]! - returns[k]!)
  const start = known.indexOf(refutation.stuck ?? -1)
  // Numbers of returns: the longest prefix that is known to be legal, and the shortest that is known to be illegal.
  let legal = Math.max(start, 0)
  let illegal = known.length
  // The bisection's own bounds. After an undecided prefix, it goes on nearer to `start`, or else to the illegal end.
  let [low, high] = [legal, illegal]
  const allowance = allowanceFor(part, refutation)
  let work = 2 * allowance
  // The blocked operation is usually the one at the start, and otherwise overlaps it.
  for (let stride = start === -1 ? Infinity : 1; high - low > 1; stride *= 2) {
    const middle = Math.min(low + stride, (low + high) >> 1)
    const { verdict } = decideWeakened(procedure, part, withWork(budget, work), returns[known[middle - 1]!]!)
    if (verdict === "ok") low = legal = middle
    else if (verdict === "illegal") high = illegal = middle
    else {
      if (start === -1) low = middle
      else high = middle
      // All undecided prefixes together take at most twice the work of the first.
      work /= 2
    }
  }
  return { returned: known.slice(0, illegal), before: low, isDetermined: illegal - legal === 1, allowance }
}
