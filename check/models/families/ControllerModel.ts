/** The explorer's model of admin requests that change the shard configuration, and its states as text. */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { configLine } from "../shards/StateText.ts"
import { Actions, InitWorld, properties, sometimes } from "../shards/ShardController.ts"
import type { ControllerWorld } from "../shards/ShardController.ts"
import { edgeLabel } from "../table/Module.ts"
import type { ControllerSpec } from "../table/Table.ts"
import { mustReach } from "../table/mustReach.ts"

export const controllerModel = (spec: ControllerSpec): Model<ControllerWorld, never, null> => ({
  name: spec.name,
  actors: ["controller"],
  root: { actors: [InitWorld(spec)], messages: [], left: { ...spec.left }, ghost: null },
  actions: spec.admins.flatMap((a) =>
    Actions.map(({ name, outcomes, perMessage = false, spends }) => ({
      name: edgeLabel(name, a),
      perMessage,
      ...(spends === undefined ? {} : { spends }),
      outcomes: (world: ControllerWorld) => outcomes(spec, world, a).map((actor) => ({ actor, sends: [] }))
    }))
  ),
  ...silent,
  properties,
  mustReach: mustReach(spec.name, spec.mustReach, sometimes)
})

export const controllerLines = ({ admins, configs }: ControllerWorld): ReadonlyArray<string> => [
  ...configs.map(configLine),
  ...Object.entries(admins).map(([a, { number, task }]) =>
    task === null
      ? `${a} idle`
      : `${a} request ${number}: ${JSON.stringify(task.wish)}, ${task.phase}, knows ${configLine(task.known)}`
  )
]
