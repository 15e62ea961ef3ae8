// The direct causes of each transaction: the writers that it observes, and the transactions that it follows. The order of
// appends and an inferred order of writes are no causes.
import { realTime, sessions, TIME, WR } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { digraph, ON } from "../graph/Digraph.ts"
import type { Digraph, Emit } from "../graph/Digraph.ts"
import { makerOf } from "../graph/Placement.ts"
import type { Placement } from "../graph/Placement.ts"
import type { Deadline } from "../history/Deadline.ts"
import type { Time } from "../history/levels.ts"
import { NONE } from "../history/Versions.ts"
import type { Accesses } from "./Obligations.ts"

/**
 * The graph with an edge from each effect to its cause. Its nodes are the transactions, then the barriers of real time,
 * and then the versions of lists: one edge to a version stands for edges to the writers of all its elements.
 */
export const causesOf = (placement: Placement, { reads, sources }: Accesses, time: Time): Digraph => {
  const { chains, firstUnseen, history: { length, workload }, versions } = placement
  const lists = time === "all" ? 2 * length + 1 : length
  const isList = workload === "append"
  return digraph(lists + (isList ? firstUnseen : 0), (emit) => {
    for (let t = 0; t < length; t++) {
      for (let r = reads.starts[t]!; r < reads.starts[t + 1]!; r++) {
        let [version, writer] = [versions[reads.operations[r]!]!, sources[r]!]
        while (writer === t) writer = makerOf(placement, version = chains.before[version]!)
        if (writer !== NONE) emit(t, isList ? lists + version : writer, WR)
      }
    }
    for (let v = 0; isList && v < firstUnseen; v++) {
      if (chains.before[v] === NONE) continue
      emit(lists + v, makerOf(placement, v), ON)
      emit(lists + v, lists + chains.before[v]!, ON)
    }
    emitFollowed(placement, time, emit)
  })
}

export const emitFollowed = (placement: Placement, time: Time, emit: Emit): void => {
  if (time === "processes") sessions(placement, (before, t) => emit(t, before, TIME))
  // The edge that leaves a transaction has the label, as for a list.
  if (time === "all") {
    const { length } = placement.history
    realTime(placement, 0, length, (from, to) => emit(to, from, to < length ? TIME : ON))
  }
}

const [UNSEEN, ON_PATH, DONE] = [0, 1, 2]

/**
 * The nodes of `roots` in that order, but each after those to which its edges in both graphs lead. The edges that close a
 * cycle are ignored. The second graph has only the first nodes.
 */
export const sortAfter = (
  { size, starts, targets }: Digraph,
  more: Digraph,
  roots: Iterable<number>,
  patience: Deadline
): { readonly order: Int32Array; readonly isCyclic: boolean } => {
  const [order, path, states] = [new Int32Array(size), new Int32Array(size), new Uint8Array(size)]
  const [cursors, moreCursors] = [starts.slice(), more.starts.slice()]
  let count = 0
  let isCyclic = false
  for (const root of roots) {
    if (states[root] !== UNSEEN) continue
    path[0] = root
    states[root] = ON_PATH
    for (let depth = 0; depth >= 0;) {
      patience.spend()
      const node = path[depth]!
      let next = NONE
      if (cursors[node]! < starts[node + 1]!) next = targets[cursors[node]!++]!
      else if (node < more.size && moreCursors[node]! < more.starts[node + 1]!)
        next = more.targets[moreCursors[node]!++]!
      if (next === NONE) {
        states[node] = DONE
        order[count++] = node
        depth--
      } else if (states[next] === UNSEEN) states[path[++depth] = next] = ON_PATH
      else if (states[next] === ON_PATH) isCyclic = true
    }
  }
  return { order: order.subarray(0, count), isCyclic }
}

/** The steps from a cause to its effect, with as few reads as possible. `length` is the number of transactions. */
export const pathBetween = (
  { labels, size, starts, targets }: Digraph,
  length: number,
  cause: number,
  effect: number
): ReadonlyArray<Step> => {
  const [parents, via] = [new Int32Array(size).fill(NONE), new Uint8Array(size)]
  parents[effect] = effect
  const reach = (layer: Array<number>, node: number, isRead: boolean): void => {
    for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) {
      const target = targets[edge]!
      if (parents[target] !== NONE || (labels[edge] === WR) !== isRead) continue
      parents[target] = node
      via[target] = labels[edge] === ON ? via[node]! : labels[edge]!
      layer.push(target)
    }
  }
  for (let layer = [effect]; parents[cause] === NONE && layer.length > 0;) {
    for (const node of layer) reach(layer, node, false)
    const further: Array<number> = []
    for (const node of layer) reach(further, node, true)
    layer = further
  }
  const steps: Array<Step> = []
  for (let from = cause; from !== effect; from = steps.at(-1)!.to) {
    let to = parents[from]!
    while (to >= length) to = parents[to]!
    steps.push({ from, to, kind: via[from] as Step["kind"] })
  }
  return steps
}
