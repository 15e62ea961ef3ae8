/** The models of spec/ShardController.tla: admin requests that change the shard configuration. */
import { Actions, InitWorld, properties, sometimes } from "../shards/ShardController.ts"
import type { ControllerWorld } from "../shards/ShardController.ts"
import { configLine } from "../shards/StateText.ts"
import { toTla } from "../table/Encode.ts"
import { stringSet } from "../table/Module.ts"
import type { ControllerSpec } from "../table/Table.ts"
import { budget, changes } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family } from "./Family.ts"

const lines = ({ admins, configs }: ControllerWorld): ReadonlyArray<string> => [
  ...configs.map(configLine),
  ...Object.entries(admins).map(([a, { number, task }]) =>
    task === null
      ? `${a} idle`
      : `${a} request ${number}: ${JSON.stringify(task.wish)}, ${task.phase}, knows ${configLine(task.known)}`
  )
]

export const controller: Family<ControllerSpec, ControllerWorld> = {
  bounds: { changes: budget("changes", changes) },
  define: (spec) => ({
    actor: "controller",
    init: InitWorld(spec),
    left: spec.left,
    moves: spec.admins.flatMap((by) =>
      Actions.map((action) => ({ ...action, by, next: (w) => action.outcomes(spec, w, by) }))
    ),
    properties,
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: "ShardController, TLC",
        constants: {
          Nil: "Nil",
          Key: "{}",
          Shards: spec.shards,
          Admin: stringSet(spec.admins),
          Changes: spec.left.changes
        },
        defined: { Wish: `{${spec.wishes.map(toTla).join(", ")}}` }
      }),
    decode: (variables) => fieldsOf(variables, ["configs", "admins", "ghost"]),
    lines
  })
}
