/** Checks `leadsTo` on a graph. `P ~> Q` is false if a fair behaviour avoids Q forever after P. */
import type { Gap } from "../finding/index.ts"
import { DependsOnPath } from "../twin/comparePaths.ts"
import type { State } from "../twin/index.ts"
import { Violated } from "./Checks.ts"
import { FairCycles } from "./FairCycles.ts"
import type { ProcessOf } from "./FairCycles.ts"
import { fairnessOf } from "./fairness.ts"
import { isGoal, isOpen, isTrigger } from "./Graph.ts"
import type { Edges, Graph } from "./Graph.ts"
import { violations } from "./violations.ts"
import type { Violation } from "./violations.ts"

export interface Lasso<S> {
  readonly violation: Violation
  readonly path: ReadonlyArray<State<S>>
}

export interface Liveness<S> {
  readonly lasso?: Lasso<S>
  readonly gaps: ReadonlyArray<Gap>
  readonly notes: ReadonlyArray<string>
}

/** The nodes that can be reached from some nodes, in breadth-first order, and a shortest way to each. */
class Reach {
  readonly order: ReadonlyArray<number>
  private readonly foundBy: Int32Array
  private readonly foundFrom: Int32Array

  constructor({ end, first, to }: Edges, starts: ReadonlyArray<number>, admits: (node: number) => boolean) {
    const order = this.order = [...starts]
    this.foundBy = new Int32Array(first.length)
    this.foundFrom = new Int32Array(first.length).fill(-1)
    for (const node of starts) this.foundFrom[node] = node
    for (const node of order) {
      for (let edge = first.items[node]!; edge < end.items[node]!; edge++) {
        const target = to.items[edge]!
        if (this.foundFrom[target]! >= 0 || !admits(target)) continue
        this.foundBy[target] = edge
        this.foundFrom[target] = node
        order.push(target)
      }
    }
  }

  wayTo(node: number): { readonly start: number; readonly edges: ReadonlyArray<number> } {
    const edges: Array<number> = []
    for (; this.foundFrom[node] !== node; node = this.foundFrom[node]!) edges.push(this.foundBy[node]!)
    return { start: node, edges: edges.reverse() }
  }
}

/** Takes the edges from an initial state, as Node would. The states must be what the graph says. */
const replayed = <S extends object>(
  graph: Graph<S>,
  property: number,
  start: number,
  edges: ReadonlyArray<number>
): ReadonlyArray<State<S>> => {
  const { checks: { leadsTo, twin }, flags, labels, nodes, to } = graph
  const path = [graph.starts[start]!]
  let steps = twin.sample.stepsIn(path[0]!)
  for (const edge of edges) {
    const node = to.items[edge]!
    const next = steps.find((step) => nodes.indexOf(step) === node && step.label === labels.items[edge])
    if (next === undefined) throw new DependsOnPath(`action ${graph.calls.get(labels.items[edge]!)![0]}`)
    steps = twin.sample.stepsIn(next)
    const known = new Set(labels.items.subarray(graph.first.items[node], graph.end.items[node]))
    const further = steps.find((step) => nodes.indexOf(step) !== node && !known.has(step.label))
    if (further !== undefined) throw new DependsOnPath(`action ${further.call![0]}`)
    path.push(next)
    try {
      if (graph.flagsOf(next, property) === flags[property]!.items[node]) continue
    } catch (error) {
      if (!(error instanceof Violated)) throw error
    }
    throw new DependsOnPath(leadsTo[property]![0].name)
  }
  return path
}

/** The behaviour to the node in which the waiting begins, on to `node`, and once around the cycle. */
const lassoOf = <S extends object>(
  graph: Graph<S>,
  property: number,
  way: ReturnType<Reach["wayTo"]>,
  cycle: ReadonlyArray<number>
): Lasso<S> => {
  const { leadsTo, twin } = graph.checks
  const before = new Reach(graph, [...graph.starts.keys()], () => true).wayTo(way.start)
  const stem = [...before.edges, ...way.edges]
  // The second round starts from the objects that the first has made.
  const path = twin.guarded(() => replayed(graph, property, before.start, [...stem, ...cycle, ...cycle]))
  const loop = cycle.length === 0 ? stem.length : stem.length + 1
  return {
    violation: { ...violations.liveness(leadsTo[property]![0].name, before.edges.length), loop },
    path: path.slice(0, 1 + stem.length + cycle.length)
  }
}

/** `pause` is called between the passes over the graph, and throws at a limit. */
export const checkLiveness = async <S extends object>(
  graph: Graph<S>,
  pause: () => Promise<void>
): Promise<Liveness<S>> => {
  const { checks: { leadsTo, twin }, nodes: { size } } = graph
  const fairness = twin.guarded(() => fairnessOf(graph))
  const notes = [...fairness.notes]
  const gaps: Array<Gap> = []
  for (const [property, [{ name }]] of leadsTo.entries()) {
    const flags = graph.flags[property]!.items.subarray(0, size)
    const awaits = (node: number): boolean => (flags[node]! & isGoal) === 0
    const triggers = flags.keys().filter((node) => flags[node]! & isTrigger).toArray()
    const waiting = new Reach(graph, triggers.filter(awaits), awaits)
    const closed = new Uint8Array(size)
    for (const node of waiting.order) closed[node] = Number((flags[node]! & isOpen) === 0)
    const fairCycles = async (processOf: ProcessOf): Promise<FairCycles> => {
      const cycles = new FairCycles(graph, processOf, closed)
      do await pause()
      while (cycles.refine())
      return cycles
    }
    const cycles = await fairCycles(fairness.processOf)
    const node = waiting.order.find((candidate) => cycles.alive[candidate] === 1)
    if (node !== undefined)
      return { lasso: lassoOf(graph, property, waiting.wayTo(node), cycles.cycleAt(node)), gaps, notes }
    const { doubt } = fairness
    if (waiting.order.some((candidate) => closed[candidate] === 0)) {
      gaps.push({
        reason: `${name} is not decided: a behaviour leaves the bounds while it awaits the second predicate`
      })
    } else if (doubt !== undefined && (await fairCycles(doubt.otherwise)).alive.includes(1)) {
      gaps.push({ reason: `${name} holds only if ${doubt.text} names a process: return false, or a name such as "p0"` })
    } else if (triggers.length === 0) {
      notes.push(`${name} holds vacuously: its first predicate is true in no explored state`)
    }
  }
  return { gaps, notes }
}
