// Under causal consistency, a read must see all its direct and indirect causes. Vector clocks would have thousands of
// entries without processes, or with many short ones. So this file tests one commit order at a time: only a writer between
// a read's source and its reader can offend, and 32 such writers travel along the causes in one word.
import { WW } from "../graph/Dependencies.ts"
import { digraph } from "../graph/Digraph.ts"
import type { Digraph } from "../graph/Digraph.ts"
import type { Placement } from "../graph/Placement.ts"
import { NONE } from "../history/Versions.ts"
import { emitFollowed, sortAfter } from "./causes.ts"
import type { Accesses, Obligations } from "./Obligations.ts"

const WORD = 32

/** The graph with an edge from each writer to those that must commit before it. */
export const inferredGraph = ({ history }: Placement, obligations: Obligations): Digraph =>
  digraph(history.length, (emit) => obligations.orders((first, second) => emit(second, first, WW)))

/**
 * Adds the obligations that a commit order breaks, and sorts again, until an order breaks none or they have a cycle. No
 * bound on the rounds is known. The order of lists is fixed, so they need one round.
 */
export const seeCauses = (
  placement: Placement,
  accesses: Accesses,
  causes: Digraph,
  obligations: Obligations
): void => {
  let order = likelyOrder(placement, causes)
  let before: Int32Array | undefined
  for (let known = NONE; obligations.length > known && obligations.missed === undefined;) {
    known = obligations.length
    const sorted = sortAfter(causes, inferredGraph(placement, obligations), order, placement.patience)
    if (sorted.isCyclic) return
    order = sorted.order
    const places = new Int32Array(causes.size)
    for (let n = 0; n < order.length; n++) places[order[n]!] = n
    const round = { placement, accesses, causes, order, places }
    testWriters(round, lastReaders(round, before), obligations)
    before = places
  }
}

/** The transactions by completion, or else by logical time. */
const likelyOrder = (placement: Placement, causes: Digraph): Int32Array => {
  const { hasRealTime, length, returns } = placement.history
  const times = hasRealTime ? returns.whole() : logicalTimes(placement, causes)
  // The graph from each time to its transactions is a counting sort.
  return digraph(times.reduce((a, b) => Math.max(a, b), 0) + 1, (emit) => {
    for (let t = 0; t < length; t++) emit(times[t]!, t, WW)
  }).targets
}

/** A node's time grows with the longest path of reads and processes that leads to it, and falls with the longest from it. */
const logicalTimes = (placement: Placement, causes: Digraph): Int32Array => {
  const { history: { length, returns }, patience } = placement
  const sessions = digraph(length, (emit) => emitFollowed(placement, "processes", emit))
  const { order } = sortAfter(causes, sessions, returns.whole().keys(), patience)
  const eachCause = (node: number, visit: (node: number, cause: number) => void): void => {
    for (let edge = causes.starts[node]!; edge < causes.starts[node + 1]!; edge++) visit(node, causes.targets[edge]!)
    if (node < length && sessions.starts[node]! < sessions.starts[node + 1]!)
      visit(node, sessions.targets[sessions.starts[node]!]!)
  }
  const [past, future] = [new Int32Array(causes.size), new Int32Array(causes.size)]
  const forwards = (node: number, cause: number): number => past[node] = Math.max(past[node]!, past[cause]! + 1)
  const backwards = (node: number, cause: number): number => future[cause] = Math.max(future[cause]!, future[node]! + 1)
  for (const node of order) eachCause(node, forwards)
  for (const node of order.toReversed()) eachCause(node, backwards)
  const longest = future.reduce((a, b) => Math.max(a, b), 0)
  return past.map((steps, node) => steps + longest - future[node]!)
}

/** An order in which each node follows its causes, and the place of each node in it. */
interface Round {
  readonly placement: Placement
  readonly accesses: Accesses
  readonly causes: Digraph
  readonly order: Int32Array
  readonly places: Int32Array
}

/**
 * For each writer, the place of the last transaction that read an earlier version of one of its keys. `before` has the
 * places of the previous round. A writer that has overtaken no version since then needs no second test, and gets 0.
 */
const lastReaders = (
  { accesses: { reads, writes }, order, placement, places }: Round,
  before: Int32Array | undefined
): Int32Array => {
  const { chains, history, initial, versions } = placement
  const readers = new Int32Array(chains.before.length)
  for (let t = 0; t < history.length; t++) {
    for (let r = reads.starts[t]!; r < reads.starts[t + 1]!; r++) {
      const version = versions[reads.operations[r]!]!
      if (places[t]! > readers[version]!) readers[version] = places[t]!
    }
  }
  const isList = history.workload === "append"
  /** For each key: the last reader of its versions so far, and the latest place that one of their writers had before. */
  const ofKeys = initial.map((version) => readers[version]!)
  const formerPlaces = new Int32Array(history.keyCount)
  for (let v = 0; isList && v < placement.firstUnseen; v++) {
    if (chains.before[v] !== NONE) readers[v] = Math.max(readers[v]!, readers[chains.before[v]!]!)
    ofKeys[history.versions.key(v)] = readers[v]!
  }
  const ends = new Int32Array(history.length)
  for (const t of order) {
    for (let w = t < history.length ? writes.starts[t]! : Infinity; w < writes.starts[t + 1]!; w++) {
      const [key, version] = [writes.keys[w]!, versions[writes.operations[w]!]!]
      const end = isList && chains.before[version] !== NONE ? readers[chains.before[version]!]! : ofKeys[key]!
      if (before === undefined || formerPlaces[key]! > before[t]!) ends[t] = Math.max(ends[t]!, end)
      if (isList || readers[version] === 0) continue
      ofKeys[key] = Math.max(end, readers[version]!)
      if (before !== undefined) formerPlaces[key] = Math.max(formerPlaces[key]!, before[t]!)
    }
  }
  return ends
}

/** Adds the obligations that the order breaks. Writers share a word if their last readers are about equally far away. */
const testWriters = (round: Round, ends: Int32Array, obligations: Obligations): void => {
  const { causes, order, placement: { history } } = round
  const scratch = { seen: new Int32Array(causes.size), writing: new Int32Array(history.keyCount) }
  const blocks = Array.from({ length: WORD }, (): Array<number> => [])
  const flush = (block: Array<number>): void => {
    const end = Math.max(...block.map((t) => ends[t]!))
    if (block.length > 0 && obligations.missed === undefined) testBlock(round, block, end, scratch, obligations)
    block.length = 0
  }
  for (let place = 0; place < order.length; place++) {
    const t = order[place]!
    if (t >= history.length || ends[t]! <= place) continue
    const block = blocks[Math.clz32((ends[t]! - place) >> 8) >> 1]!
    if (block.push(t) === WORD) flush(block)
  }
  blocks.forEach(flush)
}

/** Bit `b` stands for writer `b` of the block: in `seen` for the nodes that it causes, and in `writing` for its keys. */
const testBlock = (
  { accesses: { reads, sources, writes }, causes: { starts, targets }, order, placement, places }: Round,
  block: ReadonlyArray<number>,
  end: number,
  { seen, writing }: { readonly seen: Int32Array; readonly writing: Int32Array },
  obligations: Obligations
): void => {
  const { history: { length, workload }, patience } = placement
  const isList = workload === "append"
  const first = places[block[0]!]!
  const indexes: Array<Map<number, number>> = []
  const writeOf = (b: number, key: number): number => {
    const [from, to] = [writes.starts[block[b]!]!, writes.starts[block[b]! + 1]!]
    if (to - from <= WORD) return writes.operations[writes.keys.indexOf(key, from)]!
    indexes[b] ??= new Map(
      Array.from(writes.keys.subarray(from, to), (each, n) => [each, writes.operations[from + n]!])
    )
    return indexes[b].get(key)!
  }
  for (const [b, t] of block.entries()) {
    seen[t] = 1 << b
    for (let w = writes.starts[t]!; w < writes.starts[t + 1]!; w++) writing[writes.keys[w]!]! |= 1 << b
  }
  for (let place = first; place <= end; place++) {
    patience.spend()
    const node = order[place]!
    let bits = 0
    for (let edge = starts[node]!, last = starts[node + 1]!; edge < last; edge++) bits |= seen[targets[edge]!]!
    if (bits === 0) continue
    seen[node]! |= bits
    if (node >= length) continue
    for (let r = reads.starts[node]!, last = reads.starts[node + 1]!; r < last; r++) {
      // The latest writer comes first.
      for (let hits = bits & writing[reads.keys[r]!]!; hits !== 0;) {
        const b = 31 - Math.clz32(hits)
        hits ^= 1 << b
        const source = sources[r]!
        if (!isList && source !== NONE && places[source]! >= places[block[b]!]!) break
        obligations.add(reads.operations[r]!, writeOf(b, reads.keys[r]!))
      }
    }
  }
  for (let place = first; place <= end; place++) seen[order[place]!] = 0
  for (const t of block) for (let w = writes.starts[t]!; w < writes.starts[t + 1]!; w++) writing[writes.keys[w]!] = 0
}
