/** The models of session ids and tokens across restores, behind the interface that all model tools use. */
import { canonical } from "../tools/explorer/Intern.ts"
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { clientActions, InitWorld, properties, restoreAction, sometimes } from "./shards/Epochs.ts"
import type { Action, EpochsWorld } from "./shards/Epochs.ts"
import { variableOf } from "./Decode.ts"
import { toTla } from "./Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, edgeLabel, nextOf } from "./Module.ts"
import type { Module } from "./Module.ts"
import { mustReach } from "./mustReach.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { EpochsSpec } from "./Table.ts"
import type { Value } from "../tools/tlc/Value.ts"

/** The clients, and each backup by its number, with their actions. */
const actorsOf = ({ left }: EpochsSpec): ReadonlyArray<readonly [id: string | number, ReadonlyArray<Action>]> => [
  ["c", clientActions],
  ...Array.from({ length: left.backups }, (_, n) => [n + 1, [restoreAction(n + 1)]] as const)
]

const epochsModel = (spec: EpochsSpec): Model<EpochsWorld, never, null> => ({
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

const linesOf = (world: EpochsWorld): ReadonlyArray<string> =>
  Object.keys(InitWorld).map((name) => `${name} ${canonical(world[name as keyof EpochsWorld])}`)

export const epochsLayer = (spec: EpochsSpec): Layer<EpochsWorld, never, null> =>
  oneActorLayer({ model: epochsModel(spec), sometimes, module: epochsModule(spec), worldOf, linesOf })
