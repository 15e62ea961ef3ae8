/** The models of spec/Epochs.tla: session ids and tokens across restores. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { ascending, clientActions, InitWorld, properties, restoreAction, sometimes } from "../shards/Epochs.ts"
import type { Action, EpochsWorld } from "../shards/Epochs.ts"
import { toTla } from "../table/Encode.ts"
import type { EpochsSpec } from "../table/Table.ts"
import { budget, takes } from "./Bound.ts"
import { atMostOne, fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move, Variables } from "./Family.ts"

const moveOf = ({ sharded }: EpochsSpec, action: Action, by: string | number): Move<EpochsWorld> => ({
  ...action,
  by,
  next: (w) => atMostOne(action.outcome(w, sharded))
})

const fields = Object.keys(InitWorld(false)) as ReadonlyArray<keyof EpochsWorld>

const decode = (variables: Variables): EpochsWorld => {
  const { granted, issued: { session, token }, ...world } = fieldsOf<EpochsWorld>(variables, fields)
  return { ...world, granted: ascending(granted), issued: { session: ascending(session), token: ascending(token) } }
}

const lines = (world: EpochsWorld): ReadonlyArray<string> => fields.map((name) => `${name} ${canonical(world[name])}`)

export const epochs: Family<EpochsSpec, EpochsWorld> = {
  bounds: {
    takes: budget("takes", takes),
    restores: budget("restores", "restores of a backup")
  },
  define: (spec) => ({
    actor: "cluster",
    init: InitWorld(spec.sharded && spec.unconverted !== true),
    left: spec.left,
    moves: [
      ...clientActions.map((action) => moveOf(spec, action, "c")),
      ...Array.from({ length: spec.left.backups }, (_, n) => moveOf(spec, restoreAction(n + 1), n + 1))
    ],
    properties,
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: "Epochs, TLC",
        constants: { Nil: "Nil", Sharded: toTla(spec.sharded), Unconverted: toTla(spec.unconverted ?? false) },
        defined: { Budgets: toTla(spec.left) }
      }),
    decode,
    lines
  })
}
