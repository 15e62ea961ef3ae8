/** The models of spec/Origins.tla: edited cluster files, stray servers, upgrades and rollbacks. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { actions, InitWorld, properties, sometimes } from "../disk/Origins.ts"
import type { OriginsWorld } from "../disk/Origins.ts"
import { toTla } from "../table/Encode.ts"
import { stringSet } from "../table/Module.ts"
import type { OriginsSpec } from "../table/Table.ts"
import { budget, changes } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move } from "./Family.ts"

const listsText = ({ lists }: OriginsSpec): string =>
  `[${Object.entries(lists).map(([s, own]) => `${s} |-> {${own.map(stringSet).join(", ")}}`).join(", ")}]`

export const origins: Family<OriginsSpec, OriginsWorld> = {
  bounds: { changes: budget("changes", changes) },
  define: (spec) => {
    const servers = Object.keys(spec.lists)
    const constants = {
      Old: stringSet(spec.old),
      Founders: stringSet(spec.founders),
      Target: stringSet(spec.target),
      Patient: toTla(spec.patient)
    }
    const defined = { Lists: listsText(spec), Budgets: toTla(spec.left) }
    return {
      actor: "servers",
      init: InitWorld(servers),
      left: spec.left,
      moves: servers.flatMap((by) =>
        actions.map((action): Move<OriginsWorld> => ({ ...action, by, next: (w) => action.next(w, by, spec) }))
      ),
      properties: properties(spec),
      sometimes: sometimes(spec),
      module: (outline) => tlcModule(spec, outline, { extends: "Origins", constants, defined }),
      decode: (variables) => fieldsOf(variables, ["servers", "healthy"]),
      lines: (world) => [
        ...Object.entries(world.servers).map(([s, server]) => `${s} ${canonical(server)}`),
        `healthy ${world.healthy}`
      ]
    }
  }
}
