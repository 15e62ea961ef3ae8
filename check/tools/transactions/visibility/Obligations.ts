// The one rule of monotonic atomic view, read atomic and causal consistency: if a read must see a transaction that writes
// its key, the read returns that write or a later one (Biswas & Enea 2019). The levels differ in whom a read must see.
import type { Placement } from "../graph/Placement.ts"
import { Column } from "../history/Column.ts"
import { NONE } from "../history/Versions.ts"

/** A read, and the last write to its key by a transaction that it must see. */
export interface Obligation {
  readonly read: number
  readonly write: number
}

export class Obligations {
  /** The first read that returned nil, or a list without the element. No commit order explains it. */
  missed: Obligation | undefined
  readonly #placement: Placement
  /** The reads that returned another write of a register, which must then be the later one. */
  readonly #reads = new Column()
  readonly #writes = new Column()

  constructor(placement: Placement) {
    this.#placement = placement
  }

  /** The number of orders that were inferred. */
  get length(): number {
    return this.#reads.length
  }

  add(read: number, write: number): void {
    const { history, versions, writers } = this.#placement
    const source = writers[versions[read]!]!
    // The versions of a list are numbered in its order.
    if (history.workload === "append" ? versions[write]! > versions[read]! : source === NONE)
      this.missed ??= { read, write }
    else if (history.workload === "register" && source !== write) {
      this.#reads.push(read)
      this.#writes.push(write)
    }
  }

  /** Visits each inferred order: transaction `first` commits before `second`. */
  orders(visit: (first: number, second: number, n: number) => void): void {
    const { owners, versions, writers } = this.#placement
    for (let n = 0; n < this.length; n++)
      visit(owners[this.#writes.at(n)]!, owners[writers[versions[this.#reads.at(n)]!]!]!, n)
  }

  at(n: number): Obligation {
    return { read: this.#reads.at(n), write: this.#writes.at(n) }
  }
}
