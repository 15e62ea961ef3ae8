/**
 * A set of 64-bit fingerprints in 9 to 11 bytes each, or half as many more with marks. It consists of many hash tables
 * that grow by a fifth, so only a small part of it ever exists twice. The tables consist of pages, which are used again
 * instead of becoming garbage.
 */
import type { Hash } from "../twin/Hash.ts"

const tableBits = 5
const pageBits = 9
const pageSlots = 2 ** pageBits
const fullestLoad = 0.87
const growth = 1.2

type Table = ReadonlyArray<Int32Array>

/** The fingerprint 0, 0 counts as 1, 0. */
const storedHigh = (high: number, low: number): number => high || Number(low === 0)

export class FingerprintSet {
  readonly bits = 64
  size = 0
  /** A slot has the two words of a fingerprint, and perhaps a mark. The fingerprint 0, 0 stands for an empty slot. */
  private readonly slotWords: number
  private readonly sparePages: Array<Int32Array> = []
  private readonly tables: Array<Table>
  private readonly sizes = new Int32Array(2 ** tableBits)
  /** The slot that `probe` has found. */
  private page: Int32Array = new Int32Array(0)
  private at = 0

  /** Without `hasMarks`, every mark is 0. */
  constructor(hasMarks = false) {
    this.slotWords = hasMarks ? 3 : 2
    this.tables = Array.from({ length: 2 ** tableBits }, () => this.newTable(1))
  }

  has({ a: high, b: low }: Hash): boolean {
    return this.probe(this.tables[high >>> 32 - tableBits]!, storedHigh(high, low), low)
  }

  /** The mark of a fingerprint, or -1 if the set lacks it. */
  markOf(hash: Hash): number {
    return this.has(hash) ? this.markAt(this.page, this.at) : -1
  }

  setMark(hash: Hash, mark: number): void {
    if (this.slotWords > 2 && this.has(hash)) this.page[this.at + 2] = mark
  }

  /** Adds a fingerprint that the set lacks. */
  add({ a: high, b: low }: Hash, mark = 0): void {
    const { sizes, tables } = this
    const index = high >>> 32 - tableBits
    if (++sizes[index]! > fullestLoad * tables[index]!.length * pageSlots) tables[index] = this.grown(tables[index]!)
    this.put(tables[index]!, storedHigh(high, low), low, mark)
    this.size++
  }

  private markAt(page: Int32Array, at: number): number {
    return this.slotWords > 2 ? page[at + 2]! : 0
  }

  /** Whether the table has the fingerprint. If it has not, the slot that is found is empty. */
  private probe(table: Table, high: number, low: number): boolean {
    const slots = table.length * pageSlots
    for (let slot = Math.floor((low >>> 0) / 2 ** 32 * slots);; slot = slot + 1 === slots ? 0 : slot + 1) {
      const page = table[slot >>> pageBits]!
      const at = this.slotWords * (slot & pageSlots - 1)
      const isEmpty = (page[at]! | page[at + 1]!) === 0
      if (!isEmpty && (page[at] !== high || page[at + 1] !== low)) continue
      this.page = page
      this.at = at
      return !isEmpty
    }
  }

  private put(table: Table, high: number, low: number, mark: number): void {
    this.probe(table, high, low)
    const { at, page } = this
    page[at] = high
    page[at + 1] = low
    if (this.slotWords > 2) page[at + 2] = mark
  }

  private newTable(pages: number): Table {
    return Array.from(
      { length: pages },
      () => this.sparePages.pop()?.fill(0) ?? new Int32Array(this.slotWords * pageSlots)
    )
  }

  private grown(old: Table): Table {
    const table = this.newTable(Math.max(old.length + 1, Math.floor(old.length * growth)))
    for (const page of old) {
      for (let at = 0; at < page.length; at += this.slotWords) {
        if ((page[at]! | page[at + 1]!) !== 0) this.put(table, page[at]!, page[at + 1]!, this.markAt(page, at))
      }
      this.sparePages.push(page)
    }
    return table
  }
}
