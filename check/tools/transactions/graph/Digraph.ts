// Directed graphs with labelled edges, stored in arrays: a million transactions yield many millions of edges.

import type { Deadline } from "../history/Deadline.ts"

/** Goes on from a node that stands for no transaction: such edges cost nothing. */
export const ON = 0

export interface Digraph {
  readonly size: number
  /** The edges of node `n` are those from `starts[n]` to `starts[n + 1]`. */
  readonly starts: Int32Array
  readonly targets: Int32Array
  readonly labels: Uint8Array
}

export type Emit = (from: number, to: number, label: number) => void

/** The graph of the edges that `edges` emits, which is called twice: to count, and to fill. */
export const digraph = (size: number, edges: (emit: Emit) => void): Digraph => {
  const starts = new Int32Array(size + 1)
  edges((from) => {
    starts[from + 1]!++
  })
  for (let n = 0; n < size; n++) starts[n + 1]! += starts[n]!
  const next = starts.slice()
  const targets = new Int32Array(starts[size]!)
  const labels = new Uint8Array(starts[size]!)
  edges((from, to, label) => {
    const at = next[from]!++
    targets[at] = to
    labels[at] = label
  })
  return { size, starts, targets, labels }
}

/**
 * The strongly connected components that have cycles (Tarjan 1972): of each node the number of its component, from 1, or 0
 * where no cycle goes through it. `undefined`: there is no cycle.
 */
export const cyclicComponents = ({ size, starts, targets }: Digraph, patience: Deadline): Int32Array | undefined => {
  const components = new Int32Array(size)
  // When a node was met, from 1; Infinity's part is played by DONE.
  const met = new Int32Array(size)
  const low = new Int32Array(size)
  const next = new Int32Array(size)
  const open = new Int32Array(size)
  const way = new Int32Array(size)
  let [time, opened, found] = [0, 0, 0]
  for (let root = 0; root < size; root++) {
    if (met[root] !== 0) continue
    let depth = 0
    way[0] = root
    met[root] = low[root] = ++time
    next[root] = starts[root]!
    open[opened++] = root
    while (depth >= 0) {
      patience.spend()
      const node = way[depth]!
      if (next[node]! < starts[node + 1]!) {
        const target = targets[next[node]!++]!
        if (met[target] === 0) {
          met[target] = low[target] = ++time
          next[target] = starts[target]!
          open[opened++] = target
          way[++depth] = target
        } else if (met[target]! < low[node]!) low[node] = met[target]!
        continue
      }
      depth--
      if (depth >= 0 && low[node]! < low[way[depth]!]!) low[way[depth]!] = low[node]!
      if (low[node] !== met[node]) continue
      const isCyclic = open[opened - 1] !== node
      if (isCyclic) found++
      let member: number
      do {
        member = open[--opened]!
        met[member] = DONE
        if (isCyclic) components[member] = found
      } while (member !== node)
    }
  }
  return found === 0 ? undefined : components
}

/** Later than any time: nodes of finished components can't lower others. */
const DONE = 2147483647

/** So many edges are looked at for the sake of a shorter cycle. */
const ENOUGH = 20_000_000

/**
 * A cycle as its edges, each by its place in the graph; `sources` has their nodes. It is the shortest of those through one
 * of its nodes, and of the whole graph where that is small.
 */
export const shortestCycle = (
  graph: Digraph,
  components: Int32Array
): { readonly edges: ReadonlyArray<number>; readonly sources: ReadonlyArray<number> } => {
  const { labels, size, starts, targets } = graph
  // The edge by which each node was reached, its source, its distance; and the search for which that is so.
  const via = new Int32Array(size)
  const from = new Int32Array(size)
  const distance = new Int32Array(size)
  const search = new Int32Array(size).fill(-1)
  let best: ReturnType<typeof shortestCycle> | undefined
  let shortest = 2147483647
  let steps = 0

  const through = (root: number) => {
    let layer = [root]
    search[root] = root
    distance[root] = 0
    for (let length = 0; layer.length > 0 && length < shortest; length++) {
      const further: Array<number> = []
      // What costs nothing comes into the layer that is being looked at.
      for (let n = 0; n < layer.length; n++) {
        const node = layer[n]!
        if (distance[node] !== length) continue
        for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) {
          const target = targets[edge]!
          steps++
          if (components[target] !== components[root]) continue
          const reached = labels[edge] === ON ? length : length + 1
          if (target === root) {
            if (reached >= shortest) continue
            shortest = reached
            best = wayBack(root, node, edge)
            continue
          }
          if (search[target] === root && distance[target]! <= reached) continue
          search[target] = root
          distance[target] = reached
          via[target] = edge
          from[target] = node
          if (reached === length) layer.push(target)
          else further.push(target)
        }
      }
      layer = further
    }
  }

  const wayBack = (root: number, last: number, edge: number) => {
    const edges = [edge]
    const sources = [last]
    for (let node = last; node !== root; node = from[node]!) {
      edges.push(via[node]!)
      sources.push(from[node]!)
    }
    return { edges: edges.reverse(), sources: sources.reverse() }
  }

  for (let root = 0; root < size && shortest > 2 && (best === undefined || steps < ENOUGH); root++) {
    if (components[root] !== 0) through(root)
  }
  return best!
}
