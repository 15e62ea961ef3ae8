// The dependencies that hold in every order of the writes. They need no search, and wrong reads are left out.
import { MISSING, Pairs } from "../../linearizability/procedures/Pairs.ts"
import { operationsOf } from "./claims.ts"
import { realTime, RW, sessions, TIME, WR, WW } from "../graph/Dependencies.ts"
import { digraph } from "../graph/Digraph.ts"
import type { Digraph, Emit } from "../graph/Digraph.ts"
import type { Time } from "../history/levels.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import { UNEXPLAINED } from "../graph/readAnomalies.ts"
import type { Fault } from "../graph/readAnomalies.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** A read gets antidependencies to at most so many writes whose order is unknown. */
const FAN_OUT = 64

export class CertainGraph {
  /** For each version, the transactions that read it first and then wrote its key. */
  readonly updaters = new Map<number, Array<number>>()
  /** The lists whose reads fit no order of appends. They are left out. */
  readonly disordered = new Set<number>()
  /** Does the history leave the order of some writes open? */
  readonly hasOpenOrder: boolean
  readonly #placement: Placement
  readonly #wrongReads = new Set<number>()
  /** For each read in `updaters`, 1. */
  readonly #isUpdate: Uint8Array
  /** For each key, the last writes of transactions: all for a register, and the unread ones for a list. */
  readonly #unplaced = new Map<number, Array<number>>()
  /** For each version of a register, the writes to it by transactions that read from the writer of the version. */
  readonly #overwriters = new Map<number, Array<number>>()
  /** For each operation, the first one of its transaction on its key. */
  readonly #firsts: Int32Array

  /** The lists of `placement` contain no aborted elements. */
  constructor(placement: Placement, faults: ReadonlyArray<Fault>) {
    const { firstUnseen, history: { keys, kinds, workload }, isPassing, owners, previous, versions } = placement
    this.#placement = placement
    this.#isUpdate = new Uint8Array(owners.length)
    this.#firsts = new Int32Array(owners.length)
    for (const { breaks, name, read } of faults) {
      if (breaks !== "snapshot-isolation") this.#wrongReads.add(read)
      if (workload === "append" && UNEXPLAINED.has(name)) this.disordered.add(keys.at(read))
    }
    const blind = new Set<number>()
    for (let i = 0; i < owners.length; i++) {
      const first = (this.#firsts[i] = previous[i] === NONE ? i : this.#firsts[previous[i]!]!)
      if (kinds.at(i) === READ || isPassing[i] === 1 || !this.#counts(i)) continue
      if (versions[i]! >= firstUnseen) add(this.#unplaced, keys.at(i), i)
      if (kinds.at(first) === READ && this.#counts(first)) {
        this.#isUpdate[first] = 1
        add(this.updaters, versions[first]!, owners[i]!)
      } else if (versions[i]! >= firstUnseen) blind.add(keys.at(i))
    }
    if (workload === "register") this.#findOverwriters()
    this.hasOpenOrder = [...this.#unplaced]
      .some(([key, writes]) => writes.length > (blind.has(key) ? 1 : FAN_OUT))
  }

  /** The first nodes are the transactions. The others only connect transactions in real time. */
  with(time: Time): Digraph {
    const placement = this.#placement
    const { length } = placement.history
    return digraph(time === "all" ? 2 * length + 1 : length, (emit) => {
      this.#dependencies((from, to, kind) => {
        if (from !== NONE && from !== to) emit(from, to, kind)
      })
      if (time === "all") realTime(placement, 0, length, emit)
      else if (time === "processes") sessions(placement, (before, t) => emit(before, t, TIME))
    })
  }

  #findOverwriters(): void {
    const placement = this.#placement
    const { history, owners, patience, versions } = placement
    const made = new Pairs()
    const writes = [...this.#unplaced.values()].flat()
    for (const write of writes) made.set(owners[write]!, history.keys.at(write), versions[write]!)
    for (const [t, own] of Map.groupBy(writes, (write) => owners[write]!)) {
      const reads = operationsOf(history, t).filter((i) => history.kinds.at(i) === READ && this.#counts(i))
      for (const maker of new Set(reads.map((read) => makerOf(placement, versions[read]!)))) {
        for (const write of maker === NONE || maker === t ? [] : own) {
          patience.spend()
          const version = made.get(maker, history.keys.at(write))
          if (version !== MISSING) add(this.#overwriters, version, write)
        }
      }
    }
  }

  #dependencies(emit: Emit): void {
    const placement = this.#placement
    const { firstUnseen, history, initial, owners, patience, previous, versions, writers } = placement
    const isList = history.workload === "append"
    const ends = initial.map((version) => {
      while (history.versions.after(version) !== NONE) version = history.versions.after(version)
      return version
    })
    for (let i = 0; i < owners.length; i++) {
      patience.spend()
      if (!this.#counts(i)) continue
      const [t, key, version] = [owners[i]!, history.keys.at(i), versions[i]!]
      if (history.kinds.at(i) !== READ) {
        if (!isList) continue
        emit(makerOf(placement, version < firstUnseen ? history.versions.before(version) : ends[key]!), t, WW)
        continue
      }
      emit(makerOf(placement, version), t, WR)
      if (previous[i] !== NONE) continue
      const isUpdate = this.#isUpdate[i] === 1
      const later = version === ends[key]
        ? this.#unplaced.get(key)
        : isList
        ? [writers[history.versions.after(version)]!]
        : this.#overwriters.get(version)
      for (const write of later?.slice(0, FAN_OUT) ?? []) {
        // A lost update is counted as such, and not again as a cycle.
        const base = this.#firsts[write]!
        if (!isUpdate || this.#isUpdate[base] === 0 || versions[base] !== version) emit(t, owners[write]!, RW)
      }
    }
  }

  #counts(operation: number): boolean {
    const { committed, history, owners, versions } = this.#placement
    return versions[operation] !== NONE && committed[owners[operation]!] === 1 && !this.#wrongReads.has(operation)
      && !this.disordered.has(history.keys.at(operation))
  }
}

const add = (lists: Map<number, Array<number>>, key: number, item: number): void => {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [item])
  else list.push(item)
}
