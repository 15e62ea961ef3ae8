// A column of the history, stored in a typed array.
import { longer } from "../../linearizability/history/arrays.ts"

/** A growable array of 32-bit integers. */
export class Column {
  #integers = new Int32Array(1 << 6)
  #length = 0

  get length(): number {
    return this.#length
  }

  push(x: number) {
    if (this.#length === this.#integers.length) this.#integers = longer(this.#integers, 2 * this.#length)
    this.#integers[this.#length++] = x
  }

  at(i: number): number {
    return this.#integers[i]!
  }

  set(i: number, x: number) {
    this.#integers[i] = x
  }

  /** Forgets all behind the first ones. */
  truncate(length: number) {
    this.#length = length
  }

  /** The integers so far, where they lie: to be taken when no more come. */
  whole(): Int32Array {
    return this.#integers.subarray(0, this.#length)
  }
}
