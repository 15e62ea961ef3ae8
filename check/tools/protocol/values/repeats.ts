/** Finds equal composite values, which are one object in a search and may be separate objects in plain Node. */
import { rows } from "./numbers.ts"

/** Per composite value: the last call of `hasRepeats` that has met it, or `Infinity` if it has a part twice. */
let marks = new Float64Array(0)
let mark = 0

const isRepeat = (n: number): boolean => {
  if (marks[n]! >= mark) return true
  marks[n] = mark
  const { items } = rows
  for (let at = rows.start(n) + 1, end = rows.start(n + 1); at < end; at++) {
    if (items[at]! >= 0 && isRepeat(items[at]!)) return true
  }
  return false
}

/** Whether a composite value occurs twice in the values with the first `count` of these numbers. */
export const hasRepeats = (numbers: Int32Array, count: number): boolean => {
  if (marks.length < rows.count) marks = new Float64Array(2 * rows.count)
  mark++
  for (let k = 0; k < count; k++) {
    const n = numbers[k]!
    if (n < 0 || !isRepeat(n)) continue
    if (k === 0) marks[n] = Infinity
    return true
  }
  return false
}
