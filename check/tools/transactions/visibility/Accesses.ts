// The operations that the rule of visibility is about.
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** Transaction `t` has the operations from `starts[t]` to `starts[t + 1]`. */
export interface ByTransaction {
  readonly starts: Int32Array
  readonly operations: Int32Array
  readonly keys: Int32Array
}

/** Only committed transactions have any. */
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
