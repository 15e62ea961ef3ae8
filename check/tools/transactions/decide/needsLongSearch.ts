// Recognizes a history whose stronger levels cannot be decided in the spare time of a check.
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** A search in a history of fewer steps may be quick in any order. */
const MANY_STEPS = 50_000
/** About half of the reads precede their writers in a file that lists one session after another. */
const EARLY_SHARE = 1 / 4
/** The distance between sampled steps: a prime, so that it rarely matches the length of transactions. */
const STRIDE = 97

/** Is this a long history of registers in which neither times nor the file's order suggest an order of writes? */
export const needsLongSearch = (placement: Placement): boolean => {
  const { history: { hasRealTime, kinds, timestamps, workload }, owners, versions } = placement
  if (hasRealTime || timestamps !== undefined || workload !== "register" || kinds.length < MANY_STEPS) return false
  let [reads, early] = [0, 0]
  for (let i = 0; i < owners.length; i += STRIDE) {
    if (kinds.at(i) !== READ || versions[i] === NONE) continue
    reads++
    if (makerOf(placement, versions[i]!) > owners[i]!) early++
  }
  return early > EARLY_SHARE * reads
}
