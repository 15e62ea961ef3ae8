/** The explorer's model of session ids and tokens across restores, and its states as text. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { clientActions, InitWorld, properties, restoreAction, sometimes } from "../shards/Epochs.ts"
import type { Action, EpochsWorld } from "../shards/Epochs.ts"
import { edgeLabel } from "../table/Module.ts"
import { mustReach } from "../table/mustReach.ts"
import type { EpochsSpec } from "../table/Table.ts"

/** The clients, and each backup by its number, with their actions. */
export const actorsOf = ({ left }: EpochsSpec): ReadonlyArray<readonly [id: string | number, ReadonlyArray<Action>]> => [
  ["c", clientActions],
  ...Array.from({ length: left.backups }, (_, n) => [n + 1, [restoreAction(n + 1)]] as const)
]

export const epochsModel = (spec: EpochsSpec): Model<EpochsWorld, never, null> => ({
  name: spec.name,
  actors: ["cluster"],
  root: { actors: [InitWorld], messages: [], left: { ...spec.left }, ghost: null },
  actions: actorsOf(spec).flatMap(([id, actions]) =>
    actions.map(({ name, outcome, spends }) => ({
      name: edgeLabel(name, id),
      ...spends === undefined ? {} : { spends },
      outcomes: (world: EpochsWorld) => {
        const actor = outcome(world, spec.sharded)
        return actor === undefined ? [] : [{ actor, sends: [] }]
      }
    }))),
  ...silent,
  properties,
  mustReach: mustReach(spec.name, spec.mustReach, sometimes)
})

export const epochsLines = (world: EpochsWorld): ReadonlyArray<string> =>
  Object.keys(InitWorld).map((name) => `${name} ${canonical(world[name as keyof EpochsWorld])}`)
