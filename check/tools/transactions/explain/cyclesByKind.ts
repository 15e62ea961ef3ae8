// Looks for one cycle of a given kind in each strongly connected component of a dependency graph.
// The search for `G-nonadjacent` tries only shortest paths, and may miss one beside other cycles.
import type { CycleKind } from "../graph/anomalyNames.ts"
import type { Deadline } from "../history/Deadline.ts"
import { RW, TIME, WR, WW } from "../graph/Dependencies.ts"
import type { Step } from "../graph/Dependencies.ts"
import { cyclicComponents, digraph, ON } from "../graph/Digraph.ts"
import type { Digraph } from "../graph/Digraph.ts"
import { NONE } from "../history/Versions.ts"

/** A kind of cycle as an automaton over the labels of its edges. It is in state 0 after the first edge. */
interface Pattern {
  readonly first: Step["kind"]
  readonly states: number
  /** NONE: the edge may not follow. */
  readonly next: (state: number, label: number) => number
  readonly last: number
  /** The labels that no such cycle has. */
  readonly without: ReadonlyArray<number>
}

const patterns: Readonly<Record<CycleKind, Pattern>> = {
  G0: { first: WW, states: 1, last: 0, without: [WR, RW], next: () => 0 },
  G1c: { first: WR, states: 1, last: 0, without: [RW], next: () => 0 },
  "G-single": { first: RW, states: 1, last: 0, without: [], next: (_, label) => (label === RW ? NONE : 0) },
  // Even states follow an antidependency; states 2 and 3 have seen a second one.
  "G-nonadjacent": {
    first: RW,
    states: 4,
    last: 3,
    without: [],
    next: (state, label) => (label !== RW ? state | 1 : state % 2 === 0 ? NONE : 2)
  },
  "G2-item": {
    first: RW,
    states: 2,
    last: 1,
    without: [],
    next: (state, label) => (state === 1 || label === RW ? 1 : NONE)
  }
}

/** The search for one kind looks at so many edges, and so many more for each edge of the graph. */
const WORK = { fixed: 5_000_000, perEdge: 10 }

export interface Scope {
  readonly graph: Digraph
  /** The nodes below this number are transactions. */
  readonly transactions: number
  /** The component of each node, as `cyclicComponents` gives it. */
  readonly groups: Int32Array
  /** The components without the graph's strongest order of time. No cycle begins with an edge inside one. */
  readonly plainer: Int32Array | undefined
  readonly patience: Deadline
}

/** Reports at most one cycle for each group. False: the search stopped at its limit of work. */
export const cyclesOfKind = (
  { graph: whole, groups, patience, plainer, transactions }: Scope,
  kind: CycleKind,
  report: (steps: ReadonlyArray<Step>) => void
): boolean => {
  const { first, last, next, states, without } = patterns[kind]
  const graph = without.length === 0 ? whole : withoutLabels(whole, without)
  const components = graph === whole ? groups : cyclicComponents(graph, patience)
  if (components === undefined) return true
  const { labels, size, starts, targets } = graph
  // For each pair of a node and a state: the first edge of the search that reached it, its predecessor, and the label.
  const reached = new Int32Array(size * states).fill(NONE)
  const parents = new Int32Array(size * states)
  const via = new Uint8Array(size * states)
  let work = WORK.fixed + WORK.perEdge * targets.length

  /** A shortest way back to `root` from its edge, if that passes no transaction twice. */
  const closing = (root: number, opening: number): ReadonlyArray<Step> | undefined => {
    const start = targets[opening]! * states
    const queue = [start]
    for (const at of queue) {
      const node = Math.floor(at / states)
      for (let edge = starts[node]!; edge < starts[node + 1]!; edge++, work--) {
        patience.spend()
        const target = targets[edge]!
        if (components[target] !== components[root] || target === targets[opening]) continue
        const state = next(at % states, labels[edge]!)
        const to = target * states + state
        if (state === NONE || reached[to] === opening || (target === root && state !== last)) continue
        parents[to] = at
        via[to] = labels[edge]!
        if (target !== root) {
          reached[to] = opening
          queue.push(to)
          continue
        }
        const path: Array<Step> = []
        for (let end = to; end !== start; end = parents[end]!) {
          path.push({ from: Math.floor(parents[end]! / states), to: Math.floor(end / states), kind: via[end] as 1 })
        }
        if (new Set(path.map(({ from }) => from)).size < path.length) continue
        return joined([{ from: root, to: targets[opening]!, kind: first }, ...path.reverse()])
      }
    }
    return undefined
  }

  const done = new Set<number>()
  for (let root = 0; root < transactions; root++) {
    if (components[root] === 0) continue
    for (let edge = starts[root]!; edge < starts[root + 1]! && !done.has(groups[root]!); edge++) {
      const target = targets[edge]!
      if (labels[edge] !== first || components[target] !== components[root]) continue
      if (plainer !== undefined && plainer[root] !== 0 && plainer[root] === plainer[target]) continue
      if (work < 0) return false
      const steps = closing(root, edge)
      if (steps === undefined) continue
      done.add(groups[root]!)
      report(steps)
    }
  }
  return true
}

const withoutLabels = ({ labels, size, starts, targets }: Digraph, without: ReadonlyArray<number>): Digraph =>
  digraph(size, (emit) => {
    for (let node = 0; node < size; node++) {
      for (let edge = starts[node]!; edge < starts[node + 1]!; edge++) {
        if (!without.includes(labels[edge]!)) emit(node, targets[edge]!, labels[edge]!)
      }
    }
  })

/** A run of edges through time is one step. */
const joined = (edges: ReadonlyArray<Step>): ReadonlyArray<Step> => {
  const steps: Array<Step> = []
  for (const edge of edges) {
    const before = steps.at(-1)
    const goesOn = before?.kind === TIME && (edge.kind === TIME || edge.kind as number === ON)
    if (goesOn) steps[steps.length - 1] = { ...before, to: edge.to }
    else steps.push(edge)
  }
  return steps
}
