/**
 * A model of clients with sessions and the servers that answer them, for the explorer, from its line in the table. The
 * whole world is one actor, for a decision is a step of the log that all servers share.
 */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model, World } from "../../tools/explorer/Model.ts"
import { serverIds } from "../scenarios/cluster/Cluster.ts"
import { properties } from "../kv/Properties.ts"
import { Actions, InitWorld } from "../kv/ReplicatedKV.ts"
import type { Bounds, KVWorld } from "../kv/ReplicatedKV.ts"
import { sometimes } from "../kv/Sometimes.ts"
import { edgeLabel } from "../table/Module.ts"
import { replayed } from "../table/replayRoot.ts"
import type { KVSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

export type KVModel = Model<KVWorld, never, null>
export type KVModelWorld = World<KVWorld, never, null>

export const boundsOf = ({ clock, operations, servers, timeout }: KVSpec): Bounds => ({
  servers: serverIds(servers),
  contact: serverIds(servers)[0]!,
  operations,
  timeout,
  clock
})

/** Every action of every server and client, by its label. */
const labelled = ({ operations, servers }: Bounds) =>
  Actions.flatMap(({ name, of, outcomes, spends }) =>
    (of === "client" ? Object.keys(operations) : servers).map((id) => ({ label: edgeLabel(name, id), id, outcomes, spends }))
  )

/** The world after the model's root. Throws as `replayed`. */
export const kvRootOf = (spec: KVSpec): KVWorld => {
  const bounds = boundsOf(spec)
  const actions = labelled(bounds).map(({ id, label, outcomes }) => ({ label, outcomes: (world: KVWorld) => outcomes(bounds, world, id) }))
  return replayed(spec, actions, InitWorld(bounds))
}

export const kvModel = (spec: KVSpec): KVModel => {
  const bounds = boundsOf(spec)
  return {
    name: spec.name,
    actors: ["kv"],
    root: { actors: [kvRootOf(spec)], messages: [], left: spec.left, ghost: null },
    actions: labelled(bounds).map(({ id, label, outcomes, spends }) => ({
      name: label,
      ...(spends === undefined ? {} : { spends }),
      outcomes: (world: KVWorld) => outcomes(bounds, world, id).map((actor) => ({ actor, sends: [] }))
    })),
    ...silent,
    properties,
    mustReach: mustReach(spec.name, spec.mustReach, sometimes)
  }
}
