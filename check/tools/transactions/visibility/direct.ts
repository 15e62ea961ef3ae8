// Whom a read must see under monotonic atomic view and read atomic.
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { COMMITTED } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"
import type { Accesses, Obligations } from "./Obligations.ts"

/** A writer with so many more keys than its reader has reads gets an index. */
const FEW_KEYS = 16

/**
 * A read must see the writers that its transaction observed: with `isAtomic` by any read, and else by an earlier one. Only
 * the next read of a key gets the obligation, because the reads of one key must see each other's writers.
 */
export const seeObserved = (
  placement: Placement,
  { reads, sources, writes }: Accesses,
  isAtomic: boolean,
  obligations: Obligations
): void => {
  const { chains, history, patience, versions, writers } = placement
  const isList = history.workload === "append"
  /** For each key, the current transaction's next read of it; and for each read, the one after it. */
  const nextRead = new Int32Array(history.keyCount).fill(NONE)
  const following = new Int32Array(reads.starts[history.length]!)
  /** The latest transaction that has observed each writer, and each version. */
  const observers = new Int32Array(history.length).fill(NONE)
  const walkers = new Int32Array(chains.before.length).fill(NONE)
  const indexes = new Map<number, Map<number, number>>()

  /** Walks the smaller of the two sets of keys, because one transaction may load the whole database. */
  const observe = (t: number, writer: number): void => {
    if (writer === NONE || writer === t || observers[writer] === t) return
    observers[writer] = t
    const [from, to] = [writes.starts[writer]!, writes.starts[writer + 1]!]
    if (to - from <= FEW_KEYS + reads.starts[t + 1]! - reads.starts[t]!) {
      for (let w = from; w < to; w++) {
        patience.spend()
        const r = nextRead[writes.keys[w]!]!
        if (r !== NONE && (isList || sources[r] !== writer))
          obligations.add(reads.operations[r]!, writes.operations[w]!)
      }
      return
    }
    const index = indexes.getOrInsertComputed(
      writer,
      () => new Map(Array.from(writes.keys.subarray(from, to), (key, n) => [key, writes.operations[from + n]!]))
    )
    for (let r = reads.starts[t]!; r < reads.starts[t + 1]!; r++) {
      patience.spend()
      const write = nextRead[reads.keys[r]!] === r ? index.get(reads.keys[r]!) : undefined
      if (write !== undefined) obligations.add(reads.operations[r]!, write)
    }
  }

  for (let t = 0; t < history.length && obligations.missed === undefined; t++) {
    const [first, end] = [reads.starts[t]!, reads.starts[t + 1]!]
    if (end - first < 2) continue
    for (let r = end - 1; r >= first; r--) {
      following[r] = nextRead[reads.keys[r]!]!
      nextRead[reads.keys[r]!] = r
    }
    for (let r = first; r < end; r++) {
      const version = versions[reads.operations[r]!]!
      if (!isAtomic) nextRead[reads.keys[r]!] = following[r]!
      if (following[r] !== NONE && writers[version] !== NONE)
        obligations.add(reads.operations[following[r]!]!, writers[version]!)
      observe(t, sources[r]!)
      if (!isList) continue
      // A read of a list observes the writers of all its elements.
      for (let v = version; v !== NONE && walkers[v] !== t; v = chains.before[v]!) {
        walkers[v] = t
        observe(t, makerOf(placement, v))
      }
    }
    for (let r = first; r < end; r++) nextRead[reads.keys[r]!] = NONE
  }
}

/** A read must see its process's last writer of the key. The earlier ones commit before that one. */
export const seeOwnProcess = (
  { history, patience }: Placement,
  { reads, writes }: Accesses,
  obligations: Obligations
): void => {
  const next = new Int32Array(history.length)
  const firsts = new Map<number, number>()
  for (let t = history.length - 1; t >= 0; t--) {
    next[t] = firsts.get(history.processes.at(t)) ?? NONE
    firsts.set(history.processes.at(t), t)
  }
  /** For each key, a write, and the first transaction of its process. */
  const [lastWrites, lastWriters] = [new Int32Array(history.keyCount), new Int32Array(history.keyCount).fill(NONE)]
  for (const first of firsts.values()) {
    for (let t = first; t !== NONE; t = next[t]!) {
      patience.spend()
      for (let r = reads.starts[t]!; r < reads.starts[t + 1]!; r++)
        if (lastWriters[reads.keys[r]!] === first) obligations.add(reads.operations[r]!, lastWrites[reads.keys[r]!]!)
      // No transaction follows one of unknown outcome.
      if (history.outcomes.at(t) !== COMMITTED) continue
      for (let w = writes.starts[t]!; w < writes.starts[t + 1]!; w++) {
        lastWriters[writes.keys[w]!] = first
        lastWrites[writes.keys[w]!] = writes.operations[w]!
      }
    }
  }
}

/** A read must see the writers that had completed before its transaction was invoked. */
export const seeCompleted = (
  placement: Placement,
  { reads, sources, writes }: Accesses,
  obligations: Obligations
): void => {
  const { chains, history, owners, patience, versions } = placement
  const { calls, outcomes, returns } = history
  const endings = history.endings()
  /** For each key, the write that completed last; and for each write, the one that completed before it. */
  const latest = new Int32Array(history.keyCount).fill(NONE)
  const earlier = new Int32Array(owners.length)
  /** For each version, the write from which on its earlier readers have their obligations. */
  const covered = new Int32Array(chains.before.length).fill(NONE)
  for (let t = 0, event = 0; t < history.length && obligations.missed === undefined; t++) {
    for (; event < calls.at(t); event++) {
      const ended = endings[event]!
      if (ended === NONE) continue
      for (let w = writes.starts[ended]!; w < writes.starts[ended + 1]!; w++) {
        earlier[writes.operations[w]!] = latest[writes.keys[w]!]!
        latest[writes.keys[w]!] = writes.operations[w]!
      }
    }
    for (let r = reads.starts[t]!; r < reads.starts[t + 1]!; r++) {
      const read = reads.operations[r]!
      const source = sources[r]!
      for (let write = latest[reads.keys[r]!]!; write !== covered[versions[read]!]; write = earlier[write]!) {
        patience.spend()
        // Real time puts this writer and the remaining ones before the source anyway.
        if (source !== NONE && returns.at(owners[write]!) < calls.at(source)) break
        obligations.add(read, write)
        // This order closes a cycle.
        if (source === NONE || outcomes.at(source) === COMMITTED && returns.at(source) < calls.at(owners[write]!))
          return
      }
      covered[versions[read]!] = latest[reads.keys[r]!]!
    }
  }
}
