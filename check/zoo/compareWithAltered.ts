/** Compares an explored graph with an altered copy of itself, which tests the comparison without Java. */
import { compareGraphs } from "../models/compare/compareGraphs.ts"
import type { Layer } from "../models/compare/Layer.ts"
import type { Exploration } from "../tools/explorer/Explore.ts"
import type { World } from "../tools/explorer/Model.ts"
import type { Comparison } from "../tools/protocol/equal/index.ts"
import { listedSpec } from "../tools/protocol/spec/listedSpec.ts"
import type { Dump } from "../tools/tlc/readDump.ts"

/** How the specification's graph differs from the explored one. States are indices. */
export interface Alteration<W> {
  readonly initial?: number
  readonly edges?: (edges: Dump["edges"]) => Dump["edges"]
  readonly world?: (index: number) => W
}

export const compareWithAltered = <A, M, G>(
  layer: Layer<A, M, G>,
  exploration: Exploration<A, M, G>,
  alteration: Alteration<World<A, M, G>> = {}
): Promise<Comparison> => {
  const { graph } = exploration
  const { edges = (all) => all, initial = 0, world = (index) => graph.world(index) } = alteration
  const explored = Array.from(
    graph.edges(),
    ({ actor, from, label, to }) => [from, layer.edgeLabel(label, layer.model.actors[actor]!), to] as const
  )
  const spec = listedSpec(layer.module.name, { initial: [initial], edges: edges(explored) })
  return compareGraphs(spec, exploration, { ...layer, worldOf: ({ index }) => world(index as number) })
}
