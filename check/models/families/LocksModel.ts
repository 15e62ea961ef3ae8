/** The explorer's model of expiring locks, and its states as text. */
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { actionsOf, InitWorld, properties, sometimes, timeActions } from "../kv/Locks.ts"
import type { LocksWorld } from "../kv/Locks.ts"
import { edgeLabel } from "../table/Module.ts"
import type { LocksSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

/** The edges of these actions, of somebody whose they can be. */
const edgesOf = <Of extends number | string>(
  spec: LocksSpec,
  one: Of,
  actions: ReadonlyArray<{ readonly name: string; readonly spends?: string; readonly outcome: (bounds: LocksSpec, w: LocksWorld, of: Of) => LocksWorld | undefined }>
): Model<LocksWorld, never, null>["actions"] =>
  actions.map(({ name, outcome, spends }) => ({
    name: edgeLabel(name, one),
    ...(spends === undefined ? {} : { spends }),
    outcomes: (world: LocksWorld) => {
      const actor = outcome(spec, world, one)
      return actor === undefined ? [] : [{ actor, sends: [] }]
    }
  }))

export const locksModel = (spec: LocksSpec): Model<LocksWorld, never, null> => ({
  name: spec.name,
  actors: ["clients"],
  root: { actors: [InitWorld(spec)], messages: [], left: { ...spec.left }, ghost: null },
  actions: [...spec.clients.flatMap((c) => edgesOf(spec, c, actionsOf(spec, c))), ...spec.pause.flatMap((pause) => edgesOf(spec, pause, timeActions))],
  ...silent,
  properties: properties(spec),
  mustReach: mustReach(spec.name, spec.mustReach, sometimes)
})

export const locksLines = ({ clients, kv: { data, ends = Table.empty, time }, writes }: LocksWorld): ReadonlyArray<string> => [
  ...Table.entries(data).map(([key, value]) => {
    const end = Table.get<string, number>(ends, key)
    return `${key} is ${value}${end === undefined ? "" : `, until ${end}`}`
  }),
  `it is ${time}`,
  ...Object.entries(clients).map(([c, client]) => `${c} ${canonical(client)}`),
  `${writes} writes`
]
