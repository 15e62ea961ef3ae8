// The sums of all subsets of some integers, as ranges. Many small integers make few ranges.
import type { Budget } from "../history/Procedure.ts"

/** Sorted, disjoint, closed ranges: from, to, from, to, … */
type Ranges = ReadonlyArray<number>

/** Bytes for a bound while ranges are merged: in the old list, in the new one, and in that one's room to grow. */
const BYTES_EACH = 48

/** A test for being the sum of some of `terms`, or the budget that ran out. */
export const subsetSums = (
  terms: ReadonlyArray<number>,
  budget: Budget
): ((sum: number) => boolean) | "time" | "memory" => {
  // Taking a negative term is the same as taking it always and its absolute value optionally.
  const least = terms.reduce((sum, term) => sum + Math.min(term, 0), 0)
  const unit = terms.reduce((divisor, term) => gcd(divisor, Math.abs(term)), 0) || 1
  const bySize = Map.groupBy(terms, (term) => Math.abs(term) / unit)
  const steps = [...bySize].flatMap(([size, { length }]) => bundles(length).map((count) => count * size))
  let ranges: Ranges = [0, 0]
  // Small steps come first: they close the gaps between ranges.
  for (const step of steps.sort((a, b) => a - b)) {
    if (ranges.length * BYTES_EACH > Math.min(budget.bytes, 2 ** 30)) return "memory"
    if (performance.now() > budget.deadline) return "time"
    ranges = withShifted(ranges, step)
  }
  return (sum) => (sum - least) % unit === 0 && contains(ranges, (sum - least) / unit)
}

/** 1, 2, 4, … and the rest: their subsets make every number up to `count`. */
const bundles = (count: number, next = 1): ReadonlyArray<number> =>
  count <= next ? [count] : [next, ...bundles(count - next, 2 * next)]

const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b))

/** The union of the ranges and the same ranges moved up. */
const withShifted = (ranges: Ranges, by: number): Ranges => {
  const union: Array<number> = []
  const add = (from: number, to: number): void => {
    if (union.length > 0 && from <= union.at(-1)! + 1) union[union.length - 1] = Math.max(to, union.at(-1)!)
    else union.push(from, to)
  }
  for (let plain = 0, moved = 0; moved < ranges.length; moved += 2) {
    for (; plain < ranges.length && ranges[plain]! <= ranges[moved]! + by; plain += 2) {
      add(ranges[plain]!, ranges[plain + 1]!)
    }
    add(ranges[moved]! + by, ranges[moved + 1]! + by)
  }
  return union
}

const contains = (ranges: Ranges, n: number): boolean => {
  let [low, high] = [0, ranges.length / 2]
  while (low < high) {
    const middle = (low + high) >> 1
    if (ranges[2 * middle + 1]! < n) low = middle + 1
    else high = middle
  }
  return 2 * low < ranges.length && ranges[2 * low]! <= n
}
