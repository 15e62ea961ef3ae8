/**
 * The explorer's model of a sharded cluster and its clients, built from a row of the model table. The global state is a
 * single actor, because a group's handling of a message depends on the messages of all other groups.
 */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model, World } from "../../tools/explorer/Model.ts"
import { properties } from "../shards/Properties.ts"
import { specificationFor } from "../shards/ChunkReplies.ts"
import { InitWorld } from "../shards/ShardedKV.ts"
import type { Bounds, Left, ShardedWorld } from "../shards/ShardedKV.ts"
import { sometimes } from "../shards/Reachability.ts"
import { edgeLabel } from "../table/Module.ts"
import { replayed } from "../table/replayRoot.ts"
import type { ShardsSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

export type ShardsModel = Model<ShardedWorld, never, null>
export type ShardsModelWorld = World<ShardedWorld, never, null>

export const boundsOf = ({ plan, ...spec }: ShardsSpec): Bounds => ({
  ...spec,
  plan: plan.map((possible, n) => possible.map((config) => ({ num: n + 1, ...config })))
})

/** Every action of every client and group, by its label. */
const labelled = (bounds: Bounds, left: Left): ReadonlyArray<{
  readonly label: string
  readonly spends?: keyof Left
  readonly outcomes: (world: ShardedWorld) => ReadonlyArray<ShardedWorld>
}> =>
  specificationFor(left).actions.flatMap((action) => {
    const spends = action.spends === undefined ? {} : { spends: action.spends }
    return action.of === "client"
      ? Object.keys(bounds.operations).map((c) => ({
        label: edgeLabel(action.name, c),
        ...spends,
        outcomes: (world: ShardedWorld) => action.outcomes(bounds, world, c)
      }))
      : Array.from({ length: bounds.groups }, (_, n) => ({
        label: edgeLabel(action.name, n + 1),
        ...spends,
        outcomes: (world: ShardedWorld) => action.outcomes(bounds, world, n + 1)
      }))
  })

export const shardsModel = (spec: ShardsSpec): ShardsModel => {
  const bounds = boundsOf(spec)
  const actions = labelled(bounds, spec.left).filter(({ spends }) => spends === undefined || spends in spec.left)
  return {
    name: spec.name,
    actors: ["shards"],
    root: { actors: [replayed(spec, actions, InitWorld(bounds))], messages: [], left: spec.left, ghost: null },
    actions: actions.map(({ label, outcomes, spends }) => ({
      name: label,
      ...(spends === undefined ? {} : { spends }),
      outcomes: (world: ShardedWorld) => outcomes(world).map((actor) => ({ actor, sends: [] }))
    })),
    ...silent,
    properties: properties(bounds),
    mustReach: mustReach(spec.name, spec.mustReach, sometimes)
  }
}
