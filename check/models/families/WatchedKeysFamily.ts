/** The models of spec/WatchedKeys.tla: Redis's WATCH and EXEC. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { InitWorld, K, serverActions, writeAction } from "../kv/WatchedKeys.ts"
import type { Action, WatchedKeysWorld } from "../kv/WatchedKeys.ts"
import { properties, sometimes } from "../kv/WatchedKeysProperties.ts"
import { serverIds } from "../scenarios/cluster/Cluster.ts"
import { toTla } from "../table/Encode.ts"
import { stringSet } from "../table/Module.ts"
import type { WatchedKeysSpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move } from "./Family.ts"

const moveOf = (action: Action, by: string): Move<WatchedKeysWorld> => ({
  ...action,
  by,
  next: (w) => action.next(w, by)
})

export const watchedKeys: Family<WatchedKeysSpec, WatchedKeysWorld> = {
  bounds: { writes: budget("writes", "operations of the other client") },
  define: (spec) => {
    const servers = serverIds(spec.servers)
    const init = InitWorld(servers, spec.first)
    return {
      actor: "cluster",
      init,
      left: spec.left,
      moves: [
        ...spec.names.map((name) => moveOf(writeAction, name)),
        ...servers.flatMap((s) => serverActions.map((action) => moveOf(action, s)))
      ],
      properties,
      sometimes,
      module: (outline) =>
        tlcModule(spec, outline, {
          extends: "WatchedKeys",
          constants: {
            Nil: "Nil",
            Key: stringSet([K, "other"]),
            Servers: stringSet(servers),
            First: toTla(spec.first),
            Names: stringSet(spec.names)
          },
          defined: { Budgets: toTla(spec.left) }
        }),
      decode: (variables) => fieldsOf(variables, Object.keys(init)),
      lines: (world) => Object.keys(init).map((name) => `${name}: ${canonical(world[name as keyof WatchedKeysWorld])}`)
    }
  }
}
