/** The models of wiped, copied and restored data directories, behind the interface that all model tools use. */
import type { ServerId } from "../../../src/raft/Server.ts"
import { Actions, markOf, properties, sometimes } from "../disk/Identity.ts"
import type { IdentityWorld } from "../disk/Identity.ts"
import type { World } from "../../tools/explorer/Model.ts"
import { variableOf } from "../families/Decode.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./Layer.ts"
import { nextOf, section, stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { IdentitySpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { identityLines, identityModel, serversOf } from "../families/IdentityModel.ts"

/** The constants of spec/Identity.tla, and what is checked. */
const identityModule = (spec: IdentitySpec): Module => ({
  name: "MC",
  tla: `---- MODULE MC ----
\\* Model ${spec.name}: ${spec.about}
EXTENDS Identity

MCBudgets == ${toTla(spec.left)}
${nextOf(serversOf(spec).map((id) => ({ id, actions: Actions.map(({ name }) => name) })))}====
`,
  cfg: `SPECIFICATION MCSpec
CONSTANTS
  Server = ${stringSet(serversOf(spec))}
  Restless = ${stringSet(spec.restless)}
  Restored = ${toTla(spec.restored)}
  Budgets <- MCBudgets
CHECK_DEADLOCK FALSE
` + section("INVARIANTS", properties(spec.left).map(({ name }) => name))
})

/** What the specification has of another's disk, and of a folder: marks are numbers there, and of everybody something is known. */
interface SpecifiedKnown {
  readonly used: boolean
  readonly starts: number
  readonly mark: number
}
interface SpecifiedFolder {
  readonly marks: ReadonlyArray<number>
  readonly book: Readonly<Record<ServerId, SpecifiedKnown>>
}

const folderOf = ({ book, marks, ...rest }: SpecifiedFolder): unknown => ({
  ...rest,
  starts: marks.length,
  marks: marks.map(markOf).join(""),
  book: Object.fromEntries(
    Object.entries(book).filter(([, { used }]) => used).map(([j, known]) => [j, { ...known, mark: known.mark === 0 ? "" : markOf(known.mark) }])
  )
})

/** The world that these values of the variables of spec/Identity.tla are. */
const worldOf = (variables: { readonly [variable: string]: Value }): World<IdentityWorld, never, null> => {
  const withFolder = <A extends { readonly folder: SpecifiedFolder }>(one: A) => ({ ...one, folder: folderOf(one.folder) })
  const servers = variableOf(variables, "servers") as unknown as Record<ServerId, { readonly folder: SpecifiedFolder }>
  const copy = variableOf(variables, "copy") as unknown as { readonly folder: SpecifiedFolder }
  const world = { servers: Object.fromEntries(Object.entries(servers).map(([s, seat]) => [s, withFolder(seat)])), copy: withFolder(copy) }
  return { actors: [world as unknown as IdentityWorld], messages: [], left: variableOf(variables, "left") as Record<string, number>, ghost: null }
}

export const identityLayer = (spec: IdentitySpec): Layer<IdentityWorld, never, null> =>
  oneActorLayer({ model: identityModel(spec), sometimes, module: identityModule(spec), worldOf, linesOf: identityLines })
