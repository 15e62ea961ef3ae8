// Finds the return with which an illegal part stops being linearizable. A prefix of a linearizable history is
// linearizable, so a bisection finds it. A prefix has unknown outcomes, and can be much harder to decide than the whole.
import type { Model } from "../history/Model.ts"
import { OPEN } from "../history/Procedure.ts"
import type { Budget, Part, Procedure } from "../history/Procedure.ts"
import type { Allowance } from "./allowance.ts"
import { decidePrefix } from "./decidePrefix.ts"
import type { FoundInPrefix } from "./decidePrefix.ts"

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
  /** A valid order of the prefix before its return, if one was found. */
  readonly order: Int32Array | undefined
  /** The calls in flight that have their replies in that order. */
  readonly keepsReply: FoundInPrefix["keepsReply"]
  /** True if the illegal prefix is only known to be so with the replies of its calls in flight. */
  readonly needsReplies: boolean
  /** False if the prefix before its return, or the one with it, is undecided. */
  readonly isDetermined: boolean
}

export const findBlocked = (
  model: Model,
  procedure: Procedure,
  part: Part,
  refutation: Refutation,
  allowance: Allowance,
  budget: Budget
): Blocked => {
  const { returns } = part
  const known = Array.from(returns.keys()).filter((i) => returns[i] !== OPEN).sort((i, k) => returns[i]! - returns[k]!)
  const start = known.indexOf(refutation.stuck ?? -1)
  // Numbers of returns: the longest prefix that is known to be legal, and the shortest that is known to be illegal.
  let legal = Math.max(start, 0)
  let illegal = known.length
  let needsReplies = false
  const decide = (count: number, work: number): FoundInPrefix =>
    decidePrefix(model, procedure, part, budget, work, count === 0 ? -1 : returns[known[count - 1]!]!)
  let work = 2 * allowance.search

  /** Bisects above `low`, in strides that double. After an undecided prefix, it tries only shorter or only longer ones. */
  const bisect = (low: number, stride: number, next: "shorter" | "longer"): void => {
    for (let high = illegal; high - low > 1; stride *= 2) {
      const middle = Math.min(low + stride, (low + high) >> 1)
      const { keepsReply, verdict } = decide(middle, work)
      if (verdict === "ok") low = legal = middle
      else if (verdict === "illegal") {
        high = illegal = middle
        needsReplies = keepsReply !== undefined
      } else {
        if (next === "longer") low = middle
        else high = middle
        // All undecided prefixes together take at most twice the work of the first.
        work /= 2
      }
    }
  }
  // The blocked operation is usually the one at which the search got stuck, and otherwise overlaps it.
  if (start !== -1) bisect(legal, 1, "shorter")
  // In a burst, a longer prefix has fewer unknown outcomes, and so may be decided.
  bisect(legal, Infinity, "longer")

  const before = start === -1 ? illegal - 1 : legal
  const found = decide(before, allowance.search)
  const order = found.verdict === "ok" ? found.order : undefined
  const isDetermined = before === illegal - 1 && (before === legal || order !== undefined)
  return { returned: known.slice(0, illegal), before, order, keepsReply: found.keepsReply, needsReplies, isDetermined }
}
