/**
 * A set of 64-bit fingerprints in 9 to 12 bytes each. It consists of many small hash tables that grow by a quarter, so
 * only a small part of it ever exists twice.
 */
import { newInts } from "../../support/memory.ts"

const tableBits = 8
const firstSlots = 16
const fullestLoad = 0.85
const growth = 1.25

/** The position of the fingerprint in a table, or of the empty slot for it. A slot has two words; 0, 0 is empty. */
const positionIn = (table: Int32Array, high: number, low: number): number => {
  let at = 2 * Math.floor((low >>> 0) / 2 ** 33 * table.length)
  while ((table[at] !== high || table[at + 1] !== low) && !isEmpty(table, at)) at = at + 2 === table.length ? 0 : at + 2
  return at
}

const isEmpty = (table: Int32Array, at: number): boolean => (table[at]! | table[at + 1]!) === 0

const grown = (old: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> => {
  const table = newInts(2 * Math.ceil(old.length / 2 * growth))
  for (let from = 0; from < old.length; from += 2) {
    if (isEmpty(old, from)) continue
    const at = positionIn(table, old[from]!, old[from + 1]!)
    table[at] = old[from]!
    table[at + 1] = old[from + 1]!
  }
  return table
}

export class FingerprintSet {
  size = 0
  private readonly tables = Array.from({ length: 2 ** tableBits }, () => new Int32Array(2 * firstSlots))
  private readonly sizes = new Int32Array(2 ** tableBits)

  /** The probability that two of so many random fingerprints are equal. */
  get collisionChance(): number {
    return -Math.expm1(-this.size * Math.max(this.size - 1, 0) / 2 ** 65)
  }

  has(high: number, low: number): boolean {
    const table = this.tables[high >>> 32 - tableBits]!
    return !isEmpty(table, positionIn(table, high || Number(low === 0), low))
  }

  /** Adds a fingerprint that the set lacks. */
  add(high: number, low: number): void {
    const index = high >>> 32 - tableBits
    if (2 * ++this.sizes[index]! > fullestLoad * this.tables[index]!.length) {
      this.tables[index] = grown(this.tables[index]!)
    }
    const table = this.tables[index]!
    const stored = high || Number(low === 0)
    const at = positionIn(table, stored, low)
    table[at] = stored
    table[at + 1] = low
    this.size++
  }
}
