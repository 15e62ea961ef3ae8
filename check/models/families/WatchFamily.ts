/** The models of spec/Watch.tla: a watch of one shard. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { groupActions, groups, InitWorld, serverActions } from "../shards/Watch.ts"
import type { Action, WatchWorld } from "../shards/Watch.ts"
import { properties, sometimes } from "../shards/WatchProperties.ts"
import { toTla } from "../table/Encode.ts"
import type { WatchSpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move } from "./Family.ts"

export const watch: Family<WatchSpec, WatchWorld> = {
  bounds: { writes: budget("writes", "writes to the watched shard") },
  define: (spec) => {
    const init = InitWorld(spec)
    const movesOf = <By extends string | number>(actions: ReadonlyArray<Action<By>>, by: By) =>
      actions.map((action): Move<WatchWorld> => ({ ...action, by, next: (w) => action.next(w, by, spec) }))
    return {
      actor: "cluster",
      init,
      left: spec.left,
      moves: [
        ...groups.flatMap((i) => movesOf(groupActions, i)),
        ...Object.keys(spec.groupOf).flatMap((s) => movesOf(serverActions, s))
      ],
      properties: properties(spec),
      sometimes: sometimes(spec),
      module: (outline) =>
        tlcModule(spec, outline, {
          extends: "Watch, TLC",
          constants: { Nil: "Nil", Patience: spec.patience },
          defined: { GroupOf: toTla(spec.groupOf), Budgets: toTla(spec.left) }
        }),
      decode: (variables) => fieldsOf(variables, Object.keys(init)),
      lines: (world) => Object.keys(init).map((name) => `${name} ${canonical(world[name as keyof WatchWorld])}`)
    }
  }
}
