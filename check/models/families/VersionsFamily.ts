/** The models of spec/Versions.tla: the version change of a user's state machine. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { InitWorld, properties, serverActions, sometimes, versionActions } from "../kv/Versions.ts"
import type { Action, VersionsWorld } from "../kv/Versions.ts"
import { toTla } from "../table/Encode.ts"
import type { VersionsSpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move } from "./Family.ts"

const setOf = (ids: ReadonlyArray<string>): string => `{${ids.map(toTla).join(", ")}}`

export const versions: Family<VersionsSpec, VersionsWorld> = {
  bounds: { restarts: budget("installs", "restarts with another version") },
  define: (spec) => {
    const servers = [...spec.founders, ...spec.joining]
    const all = Array.from({ length: spec.newest }, (_, n) => n + 1)
    const init = InitWorld(servers, spec.founders)
    const movesOf = <By extends string | number>(actions: ReadonlyArray<Action<By>>, by: By) =>
      actions.map((action): Move<VersionsWorld> => ({ ...action, by, next: (w) => action.next(w, by, all) }))
    return {
      actor: "group",
      init,
      left: spec.left,
      moves: [...servers.flatMap((s) => movesOf(serverActions, s)), ...all.flatMap((n) => movesOf(versionActions, n))],
      properties,
      sometimes,
      module: (outline) =>
        tlcModule(spec, outline, {
          extends: "Versions, TLC",
          constants: { Newest: spec.newest },
          defined: { Servers: setOf(servers), Founders: setOf(spec.founders), Budgets: toTla(spec.left) }
        }),
      decode: (variables) => fieldsOf(variables, Object.keys(init)),
      lines: (world) => Object.keys(init).map((name) => `${name} ${canonical(world[name as keyof VersionsWorld])}`)
    }
  }
}
