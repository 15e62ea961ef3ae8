/** The specification's state graph, as the calls that can be made in each state. */
import type { Budget } from "../finding/Budget.ts"
import type { Edge, Spec } from "../spec/index.ts"
import { valueOf } from "../values/index.ts"

/** One outcome of a call. `counts`: the edge stays within the CONSTRAINT, so it has to be covered. */
export interface Outcome {
  readonly to: number
  readonly counts: boolean
  isTaken: boolean
}

export interface Node {
  /** By label. */
  readonly calls: Map<number, Array<Outcome>>
  /** The last step of a shortest path from an initial state. */
  readonly parent: { readonly state: number; readonly label: number } | undefined
}

/** By state, in breadth-first order. Outcomes may lead to states that it lacks: a run ends there. */
export type Graph = ReadonlyMap<number, Node>

export const actionOf = (label: number): string => (valueOf(label) as readonly [string])[0]

const statesPerRequest = 500

/** With `byView`, only the first state of each class under the VIEW is expanded, because the others may be endless. */
export const graphOf = async (
  spec: Spec,
  names: ReadonlyArray<string>,
  budget: Budget,
  counts: { states: number },
  byView: boolean
): Promise<Graph> => {
  const graph = new Map<number, Node>()
  const classes = new Set<number>()
  const queue: Array<number> = []
  const discover = ({ inside, sameAs, to }: Edge, parent: Node["parent"]): void => {
    if (!inside || graph.has(to) || (byView && classes.has(sameAs))) return
    classes.add(sameAs)
    graph.set(to, { calls: new Map(), parent })
    counts.states = queue.push(to)
  }
  for (const edge of await budget.wait(spec.init())) discover(edge, undefined)
  for (let done = 0; done < queue.length;) {
    const states = queue.slice(done, done + statesPerRequest)
    done += states.length
    for (const [k, edges] of (await budget.wait(spec.next(states, { names }))).entries()) {
      const state = states[k]!
      const { calls } = graph.get(state)!
      for (const edge of edges) {
        const { inside, label, to } = edge
        const outcomes = calls.getOrInsert(label, [])
        // TLC generates some steps several times.
        if (!outcomes.some((outcome) => outcome.to === to)) outcomes.push({ to, counts: inside, isTaken: false })
        discover(edge, { state, label })
      }
    }
    await budget.pause(graph.size)
  }
  return graph
}

/** An initial state, and the labels of the calls from there. */
export interface Path {
  readonly init: number
  readonly labels: ReadonlyArray<number>
}

export const shortestPath = (graph: Graph, state: number): Path => {
  const labels: Array<number> = []
  let init = state
  for (let back = graph.get(init)!.parent; back !== undefined; back = graph.get(init)!.parent) {
    labels.push(back.label)
    init = back.state
  }
  return { init, labels: labels.reverse() }
}
