/** The models of spec/Rehearsals.tla: the members of a group try a migration before its entry. */
import { canonical } from "../../tools/explorer/Intern.ts"
import { actions, InitWorld, properties, sometimes } from "../kv/Rehearsals.ts"
import type { RehearsalsWorld } from "../kv/Rehearsals.ts"
import { toTla } from "../table/Encode.ts"
import type { RehearsalsSpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Family, Move } from "./Family.ts"

export const rehearsals: Family<RehearsalsSpec, RehearsalsWorld> = {
  bounds: { restarts: budget("installs", "restarts with another migrate") },
  define: (spec) => {
    const init = InitWorld(spec.founders)
    const defined = { Servers: `{${spec.founders.map(toTla).join(", ")}}`, Budgets: toTla(spec.left) }
    return {
      actor: "group",
      init,
      left: spec.left,
      moves: spec.founders.flatMap((by) =>
        actions.map((action): Move<RehearsalsWorld> => ({ ...action, by, next: (w) => action.next(w, by) }))
      ),
      properties,
      sometimes,
      module: (outline) => tlcModule(spec, outline, { extends: "Rehearsals, TLC", constants: {}, defined }),
      decode: (variables) => fieldsOf(variables, Object.keys(init)),
      lines: (world) => Object.entries(world).map(([name, value]) => `${name} ${canonical(value)}`)
    }
  }
}
