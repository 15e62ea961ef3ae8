/** The models of admin requests that change the shard configuration, behind the interface that all model tools use. */
import type { World } from "../../tools/explorer/Model.ts"
import { Actions, properties, sometimes } from "../shards/ShardController.ts"
import type { ControllerWorld } from "../shards/ShardController.ts"
import { variableOf } from "../families/Decode.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, nextOf, stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { ControllerSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { controllerLines, controllerModel } from "../families/ControllerModel.ts"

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

export const controllerLayer = (spec: ControllerSpec): Layer<ControllerWorld, never, null> =>
  oneActorLayer({ model: controllerModel(spec), sometimes, module: controllerModule(spec), worldOf, linesOf: controllerLines })
