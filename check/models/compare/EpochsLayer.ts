/** The models of session ids and tokens across restores, behind the interface that all model tools use. */
import type { World } from "../../tools/explorer/Model.ts"
import { InitWorld, properties, sometimes } from "../shards/Epochs.ts"
import type { EpochsWorld } from "../shards/Epochs.ts"
import { variableOf } from "../families/Decode.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, nextOf } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { EpochsSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { actorsOf, epochsLines, epochsModel } from "../families/EpochsModel.ts"

/** The constants of spec/Epochs.tla, and what is checked. */
const epochsModule = (spec: EpochsSpec): Module => ({
  name: "MC",
  tla: `---- MODULE MC ----
\\* Model ${spec.name}: ${spec.about}
EXTENDS Epochs, TLC

MCBudgets == ${toTla(spec.left)}
${nextOf(actorsOf(spec).map(([id, actions]) => ({ id, actions: actions.map(({ name }) => name) })))}====
`,
  cfg: `SPECIFICATION MCSpec
CONSTANTS
  Sharded = ${toTla(spec.sharded)}
  Budgets <- MCBudgets
CHECK_DEADLOCK FALSE
` + checked(properties)
})

const ascending = (numbers: ReadonlyArray<number>): ReadonlyArray<number> => numbers.toSorted((a, b) => a - b)

/** The world that these values of the variables of spec/Epochs.tla are. */
const worldOf = (variables: { readonly [variable: string]: Value }): World<EpochsWorld, never, null> => {
  const fields = Object.keys(InitWorld).map((name) => [name, variableOf(variables, name)])
  const world = Object.fromEntries(fields) as EpochsWorld
  const issued = { session: ascending(world.issued.session), token: ascending(world.issued.token) }
  const left = variableOf(variables, "left") as Record<string, number>
  return { actors: [{ ...world, issued }], messages: [], left, ghost: null }
}

export const epochsLayer = (spec: EpochsSpec): Layer<EpochsWorld, never, null> =>
  oneActorLayer({ model: epochsModel(spec), sometimes, module: epochsModule(spec), worldOf, linesOf: epochsLines })
