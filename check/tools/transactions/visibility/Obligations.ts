// The one rule of monotonic atomic view, read atomic and causal consistency: if a read must see a transaction that writes
// its key, the read returns that write or a later one (Biswas & Enea 2019). The levels differ in whom a read must see.
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { Column } from "../history/Column.ts"
import { READ } from "../history/Transactions.ts"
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

/** Transaction `t` has the operations from `starts[t]` to `starts[t + 1]`. */
export interface ByTransaction {
  readonly starts: Int32Array
  readonly operations: Int32Array
  readonly keys: Int32Array
}

/** The operations that the rule is about. Only committed transactions have any. */
export interface Accesses {
  /** All reads, except those of a transaction's own write of a register. */
  readonly reads: ByTransaction
  /** A transaction's last write of each key. */
  readonly writes: ByTransaction
  /** For each of the reads, the transaction that made its version, or NONE. */
  readonly sources: Int32Array
}

/** A check decides several levels, each with its own copy of the placement. */
const known = new WeakMap<Placement["versions"], Accesses>()

export const accessesOf = (placement: Placement): Accesses =>
  known.getOrInsertComputed(placement.versions, () => collect(placement))

const collect = (placement: Placement): Accesses => {
  const { committed, history, isPassing, patience, versions } = placement
  const [kinds, keys] = [history.kinds.whole(), history.keys.whole()]
  const isList = history.workload === "append"
  const [reads, writes] = [READ, NONE].map((): ByTransaction => ({
    starts: new Int32Array(history.length + 1),
    operations: new Int32Array(kinds.length),
    keys: new Int32Array(kinds.length)
  })) as [ByTransaction, ByTransaction]
  const sources = new Int32Array(kinds.length)
  for (let t = 0, r = 0, w = 0; t < history.length; t++) {
    patience.spend()
    for (let i = history.starts.at(t), end = committed[t] === 1 ? history.endOf(t) : 0; i < end; i++) {
      if (kinds[i] !== READ) {
        if (isPassing[i] === 1) continue
        writes.operations[w] = i
        writes.keys[w++] = keys[i]!
      } else if (versions[i] !== NONE) {
        sources[r] = makerOf(placement, versions[i]!)
        if (!isList && sources[r] === t) continue
        reads.operations[r] = i
        reads.keys[r++] = keys[i]!
      }
    }
    reads.starts[t + 1] = r
    writes.starts[t + 1] = w
  }
  return { reads, sources, writes }
}
