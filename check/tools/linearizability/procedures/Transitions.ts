// The known steps of a machine. A search tries several calls in one state, and mostly in a recent one. So each state has
// a small hash table of its own, and the tables lie in one array in the order of their use. One table for all states
// would miss the processor's cache at each step.
import { longer } from "../history/arrays.ts"
import { MISSING } from "./Pairs.ts"

/** A table begins with the mask of its slots, and the number of entries that it can still take. */
const MASK = 0
const ROOM = 1
const HEADER = 2
const FIRST_SLOTS = 8

export class Transitions {
  /** Where the table of each state begins. The table at 0 stays empty, for the states that have none. */
  #starts = new Int32Array(16)
  /** Open addressing. Each slot has a kind plus one, and then the next state. */
  #tables = new Int32Array(128)
  #used = HEADER + 2

  get bytes(): number {
    return this.#starts.byteLength + this.#tables.byteLength
  }

  /** The next state, or MISSING. */
  get(state: number, kind: number): number {
    if (state >= this.#starts.length) return MISSING
    const slot = this.#slotOf(this.#starts[state]!, kind)
    return this.#tables[slot] === 0 ? MISSING : this.#tables[slot + 1]!
  }

  /** Adds a step that is MISSING. */
  add(state: number, kind: number, next: number): void {
    if (state >= this.#starts.length) this.#starts = longer(this.#starts, 4 * state)
    if (this.#tables[this.#starts[state]! + ROOM] === 0) this.#starts[state] = this.#larger(this.#starts[state]!)
    this.#put(this.#starts[state]!, kind, next)
  }

  #slotOf(start: number, kind: number): number {
    const tables = this.#tables
    const mask = tables[start + MASK]!
    for (let i = Math.imul(kind, 0x9e3779b1) >>> Math.clz32(mask);; i++) {
      const slot = start + HEADER + 2 * (i & mask)
      if (tables[slot] === 0 || tables[slot] === kind + 1) return slot
    }
  }

  #put(start: number, kind: number, next: number): void {
    const slot = this.#slotOf(start, kind)
    this.#tables[slot] = kind + 1
    this.#tables[slot + 1] = next
    this.#tables[start + ROOM]!--
  }

  /** Copies a table into a larger one, and returns the start of that one. */
  #larger(old: number): number {
    const oldSlots = this.#tables[old + MASK]! + 1
    const slots = Math.max(FIRST_SLOTS, 2 * oldSlots)
    const start = this.#used
    this.#used += HEADER + 2 * slots
    if (this.#used > this.#tables.length) this.#tables = longer(this.#tables, 2 * this.#used)
    const tables = this.#tables
    tables[start + MASK] = slots - 1
    tables[start + ROOM] = slots - slots / 4
    for (let slot = old + HEADER; slot < old + HEADER + 2 * oldSlots; slot += 2)
      if (tables[slot] !== 0) this.#put(start, tables[slot]! - 1, tables[slot + 1]!)
    return start
  }
}
