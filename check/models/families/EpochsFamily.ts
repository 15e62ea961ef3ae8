/** The models of spec/Epochs.tla: session ids and tokens across restores. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { clientActions, InitWorld, properties, restoreAction, sometimes } from "../shards/Epochs.ts"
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

const ascending = (numbers: ReadonlyArray<number>): ReadonlyArray<number> => numbers.toSorted((a, b) => a - b)

const decode = (variables: Variables): EpochsWorld => {
  const world = fieldsOf<EpochsWorld>(variables, Object.keys(InitWorld))
  return { ...world, issued: { session: ascending(world.issued.session), token: ascending(world.issued.token) } }
}

const lines = (world: EpochsWorld): ReadonlyArray<string> =>
  Object.keys(InitWorld).map((name) => `${name} ${canonical(world[name as keyof EpochsWorld])}`)

export const epochs: Family<EpochsSpec, EpochsWorld> = {
  bounds: {
    takes: budget("takes", takes),
    restores: budget("restores", "restores of a backup")
  },
  define: (spec) => ({
    actor: "cluster",
    init: InitWorld,
    left: spec.left,
    moves: [
      ...clientActions.map((action) => moveOf(spec, action, "c")),
      ...Array.from({ length: spec.left.backups }, (_, n) => moveOf(spec, restoreAction(n + 1), n + 1))
    ],
    properties: properties(spec.sharded),
    sometimes,
    module: (outline) =>
      tlcModule(spec, outline, {
        extends: "Epochs, TLC",
        constants: { Nil: "Nil", Sharded: toTla(spec.sharded) },
        defined: { Budgets: toTla(spec.left) }
      }),
    decode,
    lines
  })
}
