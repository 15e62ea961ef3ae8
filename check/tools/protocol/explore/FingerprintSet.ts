/**
 * A set of 64-bit fingerprints in 9 to 11 bytes each. It consists of many hash tables that grow by a fifth, so only a
 * small part of it ever exists twice. The tables consist of pages, which are used again instead of becoming garbage.
 */
import type { Hash } from "../twin/Hash.ts"

const tableBits = 5
/** A slot has two words, and the fingerprint 0, 0 marks an empty one. */
const pageBits = 10
const pageWords = 2 ** pageBits
const fullestLoad = 0.87
const growth = 1.2

type Table = ReadonlyArray<Int32Array>

/** Whether the table has the fingerprint. If it has not, `inserts` adds it. */
const probe = (table: Table, high: number, low: number, inserts: boolean): boolean => {
  const words = table.length * pageWords
  for (let word = 2 * Math.floor((low >>> 0) / 2 ** 33 * words);; word = word + 2 === words ? 0 : word + 2) {
    const page = table[word >>> pageBits]!
    const at = word & pageWords - 1
    if ((page[at]! | page[at + 1]!) !== 0) {
      if (page[at] === high && page[at + 1] === low) return true
      continue
    }
    if (!inserts) return false
    page[at] = high
    page[at + 1] = low
    return false
  }
}

/** The fingerprint 0, 0 counts as 1, 0. */
const storedHigh = (high: number, low: number): number => high || Number(low === 0)

export class FingerprintSet {
  readonly bits = 64
  size = 0
  private readonly sparePages: Array<Int32Array> = []
  private readonly tables: Array<Table> = Array.from({ length: 2 ** tableBits }, () => this.newTable(1))
  private readonly sizes = new Int32Array(2 ** tableBits)

  has({ a: high, b: low }: Hash): boolean {
    return probe(this.tables[high >>> 32 - tableBits]!, storedHigh(high, low), low, false)
  }

  /** Adds a fingerprint that the set lacks. */
  add({ a: high, b: low }: Hash): void {
    const { sizes, tables } = this
    const index = high >>> 32 - tableBits
    if (2 * ++sizes[index]! > fullestLoad * tables[index]!.length * pageWords)
      tables[index] = this.grown(tables[index]!)
    probe(tables[index]!, storedHigh(high, low), low, true)
    this.size++
  }

  private newTable(pages: number): Table {
    return Array.from({ length: pages }, () => this.sparePages.pop()?.fill(0) ?? new Int32Array(pageWords))
  }

  private grown(old: Table): Table {
    const table = this.newTable(Math.max(old.length + 1, Math.floor(old.length * growth)))
    for (const page of old) {
      for (let at = 0; at < pageWords; at += 2) {
        if ((page[at]! | page[at + 1]!) !== 0) probe(table, page[at]!, page[at + 1]!, true)
      }
      this.sparePages.push(page)
    }
    return table
  }
}
