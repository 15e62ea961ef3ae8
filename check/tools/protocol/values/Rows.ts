/** Lists of integers, numbered in the order of their first appearance. Whole lists are compared, never just hashes. */
import { newInts } from "../../support/memory.ts"

export const doubled = (old: Int32Array): Int32Array<ArrayBuffer> => {
  // Positions must fit in 31 bits.
  if (old.length >= 2 ** 30) throw new RangeError("table's maximum size exceeded")
  const grown = newInts(2 * old.length)
  grown.set(old)
  return grown
}

export const hashOf = (from: Int32Array, start: number, end: number): number => {
  let hash = end - start
  for (let k = start; k < end; k++) {
    hash = Math.imul(hash ^ from[k]!, 0x9e3779b1)
    hash ^= hash >>> 15
  }
  return hash
}

/** A second component for `PairMap`, which keeps consecutive ones together and would get long runs. */
export const spread = (key: number): number => Math.imul(key, 0x85ebca6b)

/** Keeps the compiler from dropping the reads of `prefetch`. */
const sink = new Int32Array(1)

export class Rows {
  /** All rows, one after the other. The array is replaced when it grows. */
  items = new Int32Array(1 << 8)
  count = 0
  private starts = new Int32Array(1 << 6)
  /** Two words per slot: the hash, and the row's number + 1 (0: empty). */
  private slots = new Int32Array(1 << 7)
  private readonly width: number

  /** If all rows have one length, `width` saves the table of their positions, and a cache miss in each lookup. */
  constructor(width = -1) {
    this.width = width
  }

  /** The position of a row in `items`. */
  start(row: number): number {
    return this.width < 0 ? this.starts[row]! : row * this.width
  }

  /**
   * Reads the slots of some hashes, so that `add` finds them in the processor's cache. In a loop this tight, the cache
   * misses overlap.
   */
  prefetch(hashes: Int32Array, count: number): void {
    const { slots } = this
    const mask = slots.length - 2
    let sum = 0
    for (let k = 0; k < count; k++) sum ^= slots[(hashes[k]! << 1) & mask]!
    sink[0] = sum
  }

  /** The number of the row `from[start]` … `from[end - 1]`, which is added if it is new. */
  add(from: Int32Array, start: number, end: number, hash = hashOf(from, start, end)): number {
    const { items, slots } = this
    const mask = slots.length - 2
    let slot = (hash << 1) & mask
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask) {
      if (slots[slot] !== hash) continue
      const row = slots[slot + 1]! - 1
      let at = this.start(row)
      if (this.start(row + 1) - at !== end - start) continue
      let k = start
      while (k < end && items[at++] === from[k]) k++
      if (k === end) return row
    }
    return this.append(from, start, end, slot, hash)
  }

  private append(from: Int32Array, start: number, end: number, slot: number, hash: number): number {
    const at = this.start(this.count)
    while (at + end - start > this.items.length) this.items = doubled(this.items)
    for (let k = start; k < end; k++) this.items[at + k - start] = from[k]!
    this.count++
    if (this.width < 0) {
      if (this.count === this.starts.length) this.starts = doubled(this.starts)
      this.starts[this.count] = at + end - start
    }
    this.slots[slot] = hash
    this.slots[slot + 1] = this.count
    if (4 * this.count > this.slots.length) this.rehash()
    return this.count - 1
  }

  private rehash(): void {
    const old = this.slots
    const slots = this.slots = newInts(2 * old.length)
    const mask = slots.length - 2
    for (let k = 0; k < old.length; k += 2) {
      if (old[k + 1] === 0) continue
      let slot = (old[k]! << 1) & mask
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask
      slots[slot] = old[k]!
      slots[slot + 1] = old[k + 1]!
    }
  }
}
