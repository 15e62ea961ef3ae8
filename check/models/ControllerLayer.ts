/** The models of admin requests that change the shard configuration, behind the interface that all model tools use. */
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { configLine } from "./shards/StateText.ts"
import { Actions, InitWorld, properties, sometimes } from "./shards/ShardController.ts"
import type { ControllerWorld } from "./shards/ShardController.ts"
import { variableOf } from "./Decode.ts"
import { toTla } from "./Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, edgeLabel, nextOf, stringSet } from "./Module.ts"
import type { Module } from "./Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { ControllerSpec } from "./Table.ts"
import type { Value } from "../tools/tlc/Value.ts"
import { mustReach } from "./mustReach.ts"

const controllerModel = (spec: ControllerSpec): Model<ControllerWorld, never, null> => ({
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

/** The constants of spec/ShardController.tla, and what is checked. */
const controllerModule = ({ about, admins, left, name, shards, wishes }: ControllerSpec): Module => {
  return {
    name: "MC",
    tla: `---- MODULE MC ----
\\* Model ${name}: ${about}
EXTENDS ShardController, TLC

MCWish == {${wishes.map(toTla).join(", ")}}
${nextOf(admins.map((id) => ({ id, actions: Actions.map((action) => action.name) })))}====
`,
    cfg: `SPECIFICATION MCSpec
CONSTANTS
  Nil = Nil
  Key = {}
  Shards = ${shards}
  Admin = ${stringSet(admins)}
  Changes = ${left.changes}
  Wish <- MCWish
CHECK_DEADLOCK FALSE
` + checked(properties)
  }
}

/** The world that these values of the variables of spec/ShardController.tla are. */
const worldOf = (variables: { readonly [variable: string]: Value }): World<ControllerWorld, never, null> => ({
  actors: [Object.fromEntries(["configs", "admins", "ghost"].map((name) => [name, variableOf(variables, name)])) as unknown as ControllerWorld],
  messages: [],
  left: variableOf(variables, "left") as Record<string, number>,
  ghost: null
})

const linesOf = ({ admins, configs }: ControllerWorld): ReadonlyArray<string> => [
  ...configs.map(configLine),
  ...Object.entries(admins).map(([a, { number, task }]) =>
    task === null
      ? `${a} idle`
      : `${a} request ${number}: ${JSON.stringify(task.wish)}, ${task.phase}, knows ${configLine(task.known)}`
  )
]

export const controllerLayer = (spec: ControllerSpec): Layer<ControllerWorld, never, null> =>
  oneActorLayer({ model: controllerModel(spec), sometimes, module: controllerModule(spec), worldOf, linesOf })
