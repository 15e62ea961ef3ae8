// The order that the depth-first search has built so far, and the operations that are left. Each change can be undone.
import { OPEN } from "../history/Procedure.ts"
import type { Part } from "../history/Procedure.ts"
import { int32s, uint8s } from "../history/scratch.ts"
import { timeline } from "./timeline.ts"

/** A change to operation `i` is stored as `4 * i` plus one of these. */
const PLACED = 0
const DROPPED = 1
const FREED = 2
const SPENT = 3

/** The operations of unknown outcome that are of one kind, by call. The first `spent` of them are in the order. */
export interface Unknown {
  readonly kind: number
  readonly operations: ReadonlyArray<number>
  spent: number
}

/** The operations of unknown outcome in an order, the latest first. Each is the `count`th of its group. */
export interface Spent {
  readonly group: Unknown
  readonly count: number
  readonly earlier: Spent | undefined
  isUndone: boolean
}

export class Trail {
  /** The events by rank: `i` is the call of operation `i`, and `~i` its return. */
  readonly events: Int32Array
  /** Links the events of the operations that return and are left, in a ring that begins and ends at `end`. */
  readonly following: Int32Array
  readonly end: number
  readonly isFree: Uint8Array
  /** In the order of their first calls. */
  readonly unknown: ReadonlyArray<Unknown>
  spent: Spent | undefined
  readonly #groups = new Map<number, Unknown>()
  readonly #part: Part
  readonly #preceding: Int32Array
  readonly #changes: Array<number> = []

  /** `reads` tells the kinds that change no state. With an unknown outcome, they say nothing. */
  constructor(part: Part, kinds: Int32Array, reads: (kind: number) => boolean) {
    const { calls, returns } = this.#part = part
    const events = this.events = timeline(calls.length, calls, returns)
    const end = this.end = events.length
    const following = this.following = int32s(end + 1)
    const preceding = this.#preceding = int32s(end + 1)
    this.isFree = uint8s(calls.length)
    const unknown: Array<number> = []
    let last = end
    for (let rank = 0; rank < end; rank++) {
      const event = events[rank]!
      if (event === OPEN) continue
      if (event < 0 || returns[event] !== OPEN) {
        preceding[rank] = last
        last = following[last] = rank
      } else if (!reads(kinds[event]!)) unknown.push(event)
    }
    following[last] = end
    preceding[end] = last
    for (const [kind, operations] of Map.groupBy(unknown, (i) => kinds[i]!))
      this.#groups.set(kind, { kind, operations, spent: 0 })
    this.unknown = [...this.#groups.values()]
  }

  /** The operations of unknown outcome that are of this kind. */
  groupOf(kind: number): Unknown {
    return this.#groups.get(kind)!
  }

  /** The rank of the first event that is left. */
  get start(): number {
    return this.following[this.end]!
  }

  get length(): number {
    return this.#changes.length
  }

  /** Appends an operation that returns to the order. Returns the rank of the event that followed its call. */
  place(i: number): number {
    this.#remove(i, PLACED)
    return this.following[this.#part.calls[i]!]!
  }

  /** Notes that the operation could stand here without changing the state. */
  free(i: number): void {
    this.#changes.push(4 * i + FREED)
    this.isFree[i] = 1
  }

  /** Puts a free operation where it became free. */
  drop(i: number): void {
    this.#remove(i, DROPPED)
  }

  /** Appends the next operation of the group to the order. */
  spend(group: Unknown): void {
    this.#changes.push(4 * group.operations[group.spent++]! + SPENT)
    this.spent = { group, count: group.spent, earlier: this.spent, isUndone: false }
  }

  undoTo(length: number): void {
    while (this.#changes.length > length) {
      const change = this.#changes.pop()!
      const i = change >> 2
      if ((change & 3) === FREED) this.isFree[i] = 0
      else if ((change & 3) === SPENT) {
        const spent = this.spent!
        spent.group.spent--
        spent.isUndone = true
        this.spent = spent.earlier
      } else {
        this.#link(this.#part.calls[i]!)
        this.#link(this.#part.returns[i]!)
      }
    }
  }

  order(): Int32Array {
    const isDropped = uint8s(this.isFree.length)
    const order = int32s(this.isFree.length)
    let from = order.length
    for (let k = this.#changes.length - 1; k >= 0; k--) {
      const change = this.#changes[k]!
      const i = change >> 2
      if ((change & 3) === DROPPED) isDropped[i] = 1
      else if ((change & 3) !== FREED || isDropped[i] === 1) order[--from] = i
    }
    return order.subarray(from)
  }

  #remove(i: number, change: number): void {
    this.#changes.push(4 * i + change)
    this.#unlink(this.#part.returns[i]!)
    this.#unlink(this.#part.calls[i]!)
  }

  #unlink(rank: number): void {
    this.following[this.#preceding[rank]!] = this.following[rank]!
    this.#preceding[this.following[rank]!] = this.#preceding[rank]!
  }

  #link(rank: number): void {
    this.following[this.#preceding[rank]!] = rank
    this.#preceding[this.following[rank]!] = rank
  }
}
