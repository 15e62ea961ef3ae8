// A hash table whose entries the caller keeps and compares. Unlike a Map, it needs no string or object as a key.
// The online checker keeps one for each key, so a piece from scratch.ts would keep a whole buffer alive for each.

export const NO_ENTRY = -1

/** Adds an integer to a hash. */
export const mix = (hash: number, value: number): number => {
  const mixed = Math.imul(Math.imul(hash, 0x9e3779b1) + value + 1, 0x85ebca6b)
  return mixed ^ (mixed >>> 15)
}

/** Numbers the entries from 0, and lists those with one hash. */
export class HashIndex {
  /** Open addressing. Each slot has a hash, and then the latest entry with that hash plus one. */
  #slots = new Int32Array(16)
  readonly #earlier: Array<number> = []

  latest(hash: number): number {
    return this.#slots[this.#slotOf(hash) + 1]! - 1
  }

  /** The previous entry with the same hash. */
  earlier(entry: number): number {
    return this.#earlier[entry]!
  }

  /** Returns the number of the new entry. */
  add(hash: number): number {
    if (4 * this.#earlier.length >= this.#slots.length) this.#grow()
    const count = this.#earlier.push(this.latest(hash))
    this.#put(hash, count)
    return count - 1
  }

  #slotOf(hash: number): number {
    const slots = this.#slots
    const mask = slots.length - 2
    let slot = hash & mask
    while (slots[slot + 1] !== 0 && slots[slot] !== hash) slot = (slot + 2) & mask
    return slot
  }

  #put(hash: number, count: number): void {
    const slot = this.#slotOf(hash)
    this.#slots[slot] = hash
    this.#slots[slot + 1] = count
  }

  #grow(): void {
    const old = this.#slots
    this.#slots = new Int32Array(4 * old.length)
    for (let slot = 0; slot < old.length; slot += 2) if (old[slot + 1] !== 0) this.#put(old[slot]!, old[slot + 1]!)
  }
}
