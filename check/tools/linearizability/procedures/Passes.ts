// When the depth-first search limits its detours. A detour places an operation early, although the next return does
// not need it.
//
// Suppose that two enqueues are in the wrong order, and a dequeue shows that twenty calls later. Plain backtracking
// first tries every order of those twenty calls. Backtracking with one detour at most finds the pair at once. So a
// search that gets no further alternates between full passes and limited ones. The full passes grow faster, and keep
// what they have refuted, so an exhaustive search spends a falling share of its time on the limited ones.

/** The limits of successive limited passes. No such pass makes a detour with an operation of unknown outcome. */
const DETOURS = [Infinity, 1, 2]
const FULL_GROWTH = 2
const LIMITED_GROWTH = 1.3
/** The first limited pass is so many times as long as the first full one. */
const LIMITED_LENGTH = 8

export class Passes {
  /** The detours that a limited pass allows in one order. */
  detours = 0
  readonly #length: number
  #count = 0
  #left = 0

  /** The first full pass takes `length` steps. */
  constructor(length: number) {
    this.#length = length
  }

  /** Counts a step. False if the pass is over. */
  step(): boolean {
    return this.#left-- > 0
  }

  /** The search has got further than ever. */
  reset(): void {
    this.#count = 0
    this.#left = this.#length
  }

  beginLimited(): void {
    this.detours = DETOURS[this.#count % DETOURS.length]!
    this.#left = Math.floor(LIMITED_LENGTH * this.#length * LIMITED_GROWTH ** this.#count++)
  }

  beginFull(): void {
    this.#left = this.#length * FULL_GROWTH ** this.#count
  }
}
