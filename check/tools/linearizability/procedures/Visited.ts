// The places that the depth-first search need not search again. A place consists of the state, the next return, and
// the operations that are left and were called before that return, each free or not. No fingerprint stands for a place.
import { int32s } from "../history/scratch.ts"
import { Memory } from "./Memory.ts"
import type { Spent, Trail } from "./Trail.ts"

/** A place can have exponentially many visits, so only the latest are compared. Earlier ones must match exactly. */
const COMPARED = 32
/** An estimate for a visit in its list, with the `Spent` that it keeps alive. */
const VISIT_BYTES = 150
/** A larger Map throws. */
const MAX_MAP_SIZE = 2 ** 23

/** Whether the trail has spent all of these. What was never undone is still on the trail. */
const areAllSpent = (latest: Spent): boolean => {
  for (let spent: Spent | undefined = latest; spent?.isUndone === true; spent = spent.earlier)
    if (spent.group.spent < spent.count) return false
  return true
}

export class Visited {
  readonly #trail: Trail
  readonly #memory: Memory
  /** What the visits of a place had spent. A place has no entry if a visit had spent nothing. */
  readonly #visits = new Map<number, Array<Spent>>()
  readonly #key: Int32Array
  /** The latest next return of any place. A search that goes straight ahead looks nothing up. */
  #furthest = -1

  constructor(trail: Trail, bytes: number) {
    this.#trail = trail
    this.#memory = new Memory(bytes)
    this.#key = int32s(3 + trail.isFree.length)
  }

  /**
   * Whether a visit of this place had every operation of unknown outcome left that is left now. Such operations need
   * never take effect, so that visit could do all that this one can.
   */
  covers(state: number, next: number): boolean {
    if (next > this.#furthest) return false
    const length = this.#writePlace(state, next)
    const place = this.#memory.numberOf(this.#key, length)
    if (place === 0) return false
    const visits = this.#visits.get(place)
    if (visits === undefined) return true
    for (let k = visits.length - 1; k >= 0; k--) if (areAllSpent(visits[k]!)) return true
    return visits.length === COMPARED && this.#memory.has(this.#key, this.#writeSpent(length))
  }

  /** False if the memory is full. */
  add(state: number, next: number): boolean {
    const memory = this.#memory
    const length = this.#writePlace(state, next)
    if (!memory.add(this.#key, length)) return false
    this.#furthest = Math.max(this.#furthest, next)
    const { spent } = this.#trail
    if (spent === undefined) {
      if (this.#visits.size > 0) this.#visits.delete(memory.numberOf(this.#key, length))
      return true
    }
    const place = memory.numberOf(this.#key, length)
    const visits = this.#visits.get(place)
    if (visits === undefined) this.#visits.set(place, [spent])
    else if (visits.push(spent) > COMPARED) {
      visits.shift()
      return memory.add(this.#key, this.#writeSpent(length))
    }
    return memory.reserve(VISIT_BYTES) && this.#visits.size < MAX_MAP_SIZE
  }

  /** Returns the length of the key. */
  #writePlace(state: number, next: number): number {
    const { events, following, isFree, start } = this.#trail
    const key = this.#key
    key[0] = state
    key[1] = next
    let length = 2
    for (let rank = start; rank !== next; rank = following[rank]!) key[length++] = 2 * rank + isFree[events[rank]!]!
    return length
  }

  /** Appends the last spent operation of each kind, and returns the length of the key. */
  #writeSpent(from: number): number {
    let length = from
    this.#key[length++] = -1
    for (const { operations, spent } of this.#trail.unknown) if (spent > 0) this.#key[length++] = operations[spent - 1]!
    return length
  }
}
