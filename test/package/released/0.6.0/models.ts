/** Bounds with a change of address, and a pass over the edges of an explored graph. */
import type { Graph } from "lockstep/explorer"
import type { Bounds } from "lockstep/raft"

export const withMove = (bounds: Bounds): Bounds => ({
  ...bounds,
  change: [{ voters: ["s1", "s2"], learners: [], places: { s2: "10.0.0.2:7100" } }]
})

/** The labels of the steps that leave their state as it was. */
export const idleLabels = <A, M, G>(graph: Graph<A, M, G>): ReadonlySet<string> => {
  const labels = new Set<string>()
  graph.visitEdges((from, step, rows, start) => {
    const target = rows.subarray(start, start + graph.width)
    if (target.every((number, place) => number === graph.numberAt(from, place))) labels.add(graph.step(step).label)
  })
  return labels
}
