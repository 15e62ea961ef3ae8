/** Lists of integers, numbered in the order of their first appearance. Whole lists are compared, never just hashes. */
import { newInts } from "../../support/memory.ts"

export const doubled = (old: Int32Array): Int32Array<ArrayBuffer> => {
  // Positions must fit in 31 bits.
  if (old.length >= 2 ** 30) throw new RangeError("table's maximum size exceeded")
  const grown = newInts(2 * old.length)
  grown.set(old)
  return grown
}

const hashOf = (from: Int32Array, start: number, end: number): number => {
  let hash = end - start
  for (let k = start; k < end; k++) {
    hash = Math.imul(hash ^ from[k]!, 0x9e3779b1)
    hash ^= hash >>> 15
  }
  return hash
}

export class Rows {
  /** All rows, one after the other. The array is replaced when it grows. */
  items = new Int32Array(1 << 8)
  count = 0
  private starts = new Int32Array(1 << 6)
  /** Two words per slot: the hash, and the row's number + 1 (0: empty). */
  private slots = new Int32Array(1 << 7)

  /** The position of a row in `items`. */
  start(row: number): number {
    return this.starts[row]!
  }

  /** The number of the row `from[start]` … `from[end - 1]`, which is added if it is new. */
  add(from: Int32Array, start: number, end: number): number {
    const hash = hashOf(from, start, end)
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
    if (this.count === this.starts.length) this.starts = doubled(this.starts)
    this.starts[this.count] = at + end - start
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
