/**
 * One entry can expire any number of keys. They are removed before the entry is applied, a bounded number in each turn
 * of the loop, from a copy of the state that no reader or snapshot sees. The entry then gives the same result as
 * without the sweep.
 */
import type { Machine, Swept } from "../../raft/Machine.ts"
import type { Entry, Index } from "../../raft/Server.ts"
import { usualSliceSizes } from "../SliceSizes.ts"

interface Sweep<State> {
  /** The index of the entry. */
  readonly index: Index
  readonly slices: Iterator<Swept<State>>
  state: State
}

export class Sweeper<State, Request> {
  readonly #machine: Pick<Machine<State, Request, unknown>, "apply" | "expiry">
  /** The maximum number of keys in a slice, and the number after which a turn ends. */
  readonly #keysPerTurn: number
  #sweep: Sweep<State> | undefined
  #removed = 0

  constructor(
    machine: Pick<Machine<State, Request, unknown>, "apply" | "expiry">,
    keysPerTurn: number = usualSliceSizes.expiriesPerTurn
  ) {
    this.#keysPerTurn = keysPerTurn
    this.#machine = machine
  }

  /** Whether this turn has removed its share of keys: the event loop runs before the next turn. */
  get isSpent(): boolean {
    return this.#removed >= this.#keysPerTurn
  }

  beginTurn(): void {
    this.#removed = 0
  }

  /** `state` without the keys that the committed entry at `index` expires; `undefined`: call again in the next turn. */
  before(state: State, index: Index, entry: Entry): State | undefined {
    const { apply, expiry } = this.#machine
    if (expiry === undefined || entry.type !== "command") return state
    // The index differs too when a snapshot has overtaken a sweep.
    if (this.#sweep?.index !== index) {
      const slices = expiry.sweep(state, entry, this.#keysPerTurn, (other) => apply(other, index, entry).state)
      this.#sweep = { index, slices, state }
    }
    const sweep = this.#sweep
    while (!this.isSpent) {
      const slice = sweep.slices.next()
      if (slice.done === true) {
        this.#sweep = undefined
        return sweep.state
      }
      sweep.state = slice.value.state
      this.#removed += slice.value.keys
    }
    return undefined
  }
}
