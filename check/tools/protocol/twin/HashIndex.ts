/** Numbers hashes in the order of their first appearance. */
import { newInts } from "../../support/memory.ts"
import type { Hash } from "./Hash.ts"

export class HashIndex {
  readonly bits = 96
  size = 0
  /** Four words per slot: the hash, and its number + 1 (0: empty). */
  private slots = new Int32Array(1 << 8)

  /** The number of a hash, or -1. */
  indexOf({ a, b, c }: Hash): number {
    return this.slots[this.slotOf(a, b, c) + 3]! - 1 | 0
  }

  has(hash: Hash): boolean {
    return this.indexOf(hash) >= 0
  }

  /** The mark of a hash, or -1. An index that needs no numbers can keep a mark in the place of each. */
  markOf(hash: Hash): number {
    return this.indexOf(hash)
  }

  setMark({ a, b, c }: Hash, mark: number): void {
    this.put(a, b, c, mark + 1)
  }

  /** Adds a hash that the index lacks, and returns its number. */
  add({ a, b, c }: Hash, mark = this.size): number {
    const old = this.slots
    if (6 * this.size > old.length) {
      // Positions must fit in 31 bits.
      if (old.length >= 2 ** 30) throw new RangeError("table's maximum size exceeded")
      this.slots = newInts(2 * old.length)
      for (let at = 0; at < old.length; at += 4) {
        if (old[at + 3] !== 0) this.put(old[at]!, old[at + 1]!, old[at + 2]!, old[at + 3]!)
      }
    }
    this.put(a, b, c, mark + 1)
    return this.size++
  }

  /** The number of a hash, which is added if it is new. */
  numberOf(hash: Hash): number {
    const known = this.indexOf(hash)
    return known >= 0 ? known : this.add(hash)
  }

  private put(a: number, b: number, c: number, entry: number): void {
    const { slots } = this
    const at = this.slotOf(a, b, c)
    slots[at] = a
    slots[at + 1] = b
    slots[at + 2] = c
    slots[at + 3] = entry
  }

  private slotOf(a: number, b: number, c: number): number {
    const { slots } = this
    const mask = slots.length - 4
    let at = a & mask
    while (slots[at + 3] !== 0 && (slots[at] !== a || slots[at + 1] !== b || slots[at + 2] !== c)) at = at + 4 & mask
    return at
  }
}
