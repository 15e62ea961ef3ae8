// Guesses a serial order by re-executing the transactions one at a time, trying to satisfy all reads. A transaction is
// ready once its dependencies have run and no pending read needs a value that it overwrites. The ready transaction that
// completed first runs next; if none is ready, one runs anyway. The order is a heuristic, not a proof.
import { Heap } from "../../linearizability/procedures/Heap.ts"
import type { Digraph } from "../graph/Digraph.ts"
import type { Placement } from "../graph/Placement.ts"
import { READ } from "../history/Transactions.ts"
import { NONE } from "../history/Versions.ts"

/** All nodes of a graph without circles, each behind those from which an edge leads to it. `latest`: when each should have run. */
export const guessSerialOrder = (placement: Placement, graph: Digraph, latest: Int32Array): Int32Array =>
  new Rehearsal(placement, graph, latest).order()

class Rehearsal {
  readonly #placement: Placement
  readonly #graph: Digraph
  readonly #order: Int32Array
  #length = 0
  /** How many of those on which each node depends haven't run; and who has. */
  readonly #waiting: Int32Array
  readonly #hasRun: Uint8Array
  /** Transactions that may run as far as the graph says; and those of them that would overwrite too early. */
  readonly #ready: Heap
  readonly #early: Heap
  /** The latter once more, by the version that has to be read before. */
  readonly #parked = new Map<number, Array<number>>()
  /** How many still have to read each version; and what each object has. */
  readonly #readers: Int32Array
  readonly #current: Int32Array
  /** For each operation, the version of the object that its transaction read from another one, or NONE. */
  readonly #readBefore: Int32Array
  /** For each transaction, the offset of the write at which it last had to wait. */
  readonly #cursors: Int32Array

  constructor(placement: Placement, graph: Digraph, latest: Int32Array) {
    const { chains, history, initial, previous, versions } = placement
    this.#placement = placement
    this.#graph = graph
    this.#order = new Int32Array(graph.size)
    this.#waiting = new Int32Array(graph.size)
    for (const target of graph.targets) this.#waiting[target]!++
    this.#hasRun = new Uint8Array(graph.size)
    this.#ready = new Heap(latest)
    this.#early = new Heap(latest)
    this.#readers = new Int32Array(chains.before.length)
    this.#current = initial.slice()
    this.#cursors = new Int32Array(history.length)
    this.#readBefore = new Int32Array(versions.length).fill(NONE)
    for (let i = 0; i < versions.length; i++) {
      if (previous[i] !== NONE) this.#readBefore[i] = this.#readBefore[previous[i]!]!
      if (!this.#isRead(i)) continue
      this.#readBefore[i] = versions[i]!
      this.#readers[versions[i]!]!++
    }
  }

  order(): Int32Array {
    const { size } = this.#graph
    const first = Array.from({ length: size }, (_, node) => node).filter((node) => this.#waiting[node] === 0)
    for (const node of first) this.#mayRun(node)
    while (this.#length < size) {
      this.#placement.patience.spend()
      const isEarly = this.#ready.size === 0
      const t = (isEarly ? this.#early : this.#ready).pop()
      if (this.#hasRun[t] === 1) continue
      const version = isEarly ? NONE : this.#unreadBefore(t)
      if (version === NONE) {
        this.#run(t)
        continue
      }
      this.#early.push(t)
      const others = this.#parked.get(version)
      if (others === undefined) this.#parked.set(version, [t])
      else others.push(t)
    }
    return this.#order
  }

  /** What is no transaction comes at once. */
  #mayRun(node: number) {
    if (node < this.#placement.history.length) this.#ready.push(node)
    else this.#pass(node)
  }

  #pass(node: number) {
    const { starts, targets } = this.#graph
    const nodes = [node]
    for (let next = nodes.pop(); next !== undefined; next = nodes.pop()) {
      this.#order[this.#length++] = next
      for (let edge = starts[next]!; edge < starts[next + 1]!; edge++) {
        const target = targets[edge]!
        if (--this.#waiting[target]! > 0) continue
        if (target < this.#placement.history.length) this.#ready.push(target)
        else nodes.push(target)
      }
    }
  }

  /** Does the operation read what others wrote? */
  #isRead(i: number): boolean {
    const { history, previous, versions } = this.#placement
    return history.kinds.at(i) === READ && previous[i] === NONE && versions[i] !== NONE
  }

  #isWrite(i: number): boolean {
    const { committed, history, isPassing, owners } = this.#placement
    return history.kinds.at(i) !== READ && isPassing[i] === 0 && committed[owners[i]!] === 1
  }

  /** A version that somebody else still has to read, and the transaction overwrites. */
  #unreadBefore(t: number): number {
    const { history, patience } = this.#placement
    const [start, end] = [history.starts.at(t), history.endOf(t)]
    // Starting where the last look ended keeps a long transaction linear.
    for (let n = start; n < end; n++) {
      patience.spend()
      const i = start + ((this.#cursors[t]! + n - start) % (end - start))
      if (!this.#isWrite(i)) continue
      const version = this.#current[history.keys.at(i)]!
      if (this.#readers[version]! > (this.#readBefore[i] === version ? 1 : 0)) {
        this.#cursors[t] = i - start
        return version
      }
    }
    return NONE
  }

  #run(t: number) {
    const { history, versions } = this.#placement
    this.#hasRun[t] = 1
    for (let i = history.starts.at(t), end = history.endOf(t); i < end; i++) {
      // The last one may be who wants to overwrite it.
      if (this.#isRead(i) && --this.#readers[versions[i]!]! <= 1) this.#wake(versions[i]!)
      if (!this.#isWrite(i)) continue
      const key = history.keys.at(i)
      this.#wake(this.#current[key]!)
      this.#current[key] = versions[i]!
    }
    this.#pass(t)
  }

  #wake(version: number) {
    for (const t of this.#parked.get(version) ?? []) this.#ready.push(t)
    this.#parked.delete(version)
  }
}
