/** The models of spec/Identity.tla: wiped, copied and restored data directories. */
import type { ServerId } from "../../../src/raft/Server.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { Actions, InitWorld, markOf, properties, sometimes } from "../disk/Identity.ts"
import type { IdentityWorld } from "../disk/Identity.ts"
import { toTla } from "../table/Encode.ts"
import { stringSet } from "../table/Module.ts"
import type { IdentitySpec } from "../table/Table.ts"
import { budget } from "./Bound.ts"
import { fieldsOf, tlcModule } from "./Family.ts"
import type { Definition, Family, Variables } from "./Family.ts"

/** A data directory as the specification has it: marks are numbers, and the book has an entry for every server. */
interface SpecifiedFolder {
  readonly marks: ReadonlyArray<number>
  readonly book: Readonly<Record<ServerId, { readonly used: boolean; readonly starts: number; readonly mark: number }>>
}

interface SpecifiedWorld {
  readonly servers: Readonly<Record<ServerId, { readonly folder: SpecifiedFolder }>>
  readonly copy: { readonly folder: SpecifiedFolder }
}

const folderOf = ({ book, marks, ...rest }: SpecifiedFolder): unknown => ({
  ...rest,
  starts: marks.length,
  marks: marks.map(markOf).join(""),
  book: Object.fromEntries(
    Object.entries(book)
      .filter(([, { used }]) => used)
      .map(([j, known]) => [j, { ...known, mark: known.mark === 0 ? "" : markOf(known.mark) }])
  )
})

const withFolder = (holder: SpecifiedWorld["copy"]): unknown => ({ ...holder, folder: folderOf(holder.folder) })

const decode = (variables: Variables): IdentityWorld => {
  const { copy, servers } = fieldsOf<SpecifiedWorld>(variables, ["servers", "copy"])
  const seats = Object.entries(servers).map(([s, seat]) => [s, withFolder(seat)])
  return { servers: Object.fromEntries(seats), copy: withFolder(copy) } as IdentityWorld
}

const lines = ({ copy, servers }: IdentityWorld): ReadonlyArray<string> => [
  ...Object.entries(servers).map(([s, seat]) => `${s} ${canonical(seat)}`),
  ...copy.of === "" ? [] : [`copy ${canonical(copy)}`]
]

/** Tests pass faulty `actions`, to see a property violated. */
export const defineIdentity = (spec: IdentitySpec, actions: typeof Actions = Actions): Definition<IdentityWorld> => {
  const servers = Array.from({ length: spec.servers }, (_, n) => `s${n + 1}`)
  const moves = servers.flatMap((by) =>
    actions.map((action) => ({ ...action, by, next: (w: IdentityWorld) => action.outcomes(w, by) }))
  )
  return {
    actor: "servers",
    init: InitWorld(servers, spec.restored),
    left: spec.left,
    moves: moves.filter(({ by, restless }) => !restless || spec.restless.includes(by)),
    properties: properties(spec.left),
    sometimes,
    // TLC gets every move, because the specification has its own guard, the constant `Restless`.
    module: (outline) =>
      tlcModule(
        spec,
        { ...outline, moves },
        {
          extends: "Identity",
          constants: { Server: stringSet(servers), Restless: stringSet(spec.restless), Restored: toTla(spec.restored) },
          defined: { Budgets: toTla(spec.left) }
        }
      ),
    decode,
    lines
  }
}

export const identity: Family<IdentitySpec, IdentityWorld> = {
  bounds: {
    starts: budget("starts", "server starts"),
    promises: budget("promises", "promises made by servers"),
    wipes: budget("wipes", "wiped data directories and shortened logs"),
    clones: budget("clones", "copies of data directories"),
    replacements: budget("replacements", "server replacements")
  },
  define: defineIdentity
}
