/** The model of a log on disk, behind the interface that all model tools use. */
import type { Disk } from "../disk/Disk.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { plain } from "../families/Decode.ts"
import { diskModel, sometimes } from "../families/DiskModel.ts"
import type { DiskModelWorld } from "../families/DiskModel.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./LayerTypes.ts"
import { checked } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { refuted } from "./SingleActor.ts"
import { reduced } from "../table/singleCheck.ts"
import type { DiskSpec } from "../table/Table.ts"
import type { Value } from "../../tools/tlc/Value.ts"

/** The constant of spec/Disk.tla, and what is checked. */
const diskModule = (spec: DiskSpec): Module => {
  const { properties } = diskModel(spec)
  return {
    name: "MC",
    tla: `---- MODULE MC ----
\\* Model ${spec.name}: ${spec.about}
EXTENDS Disk

MCBudgets == ${toTla(spec.left)}
====
`,
    cfg: `SPECIFICATION Spec
CONSTANT Budgets <- MCBudgets
CHECK_DEADLOCK FALSE
` + checked(properties)
  }
}

/** The world that these values of the variables of spec/Disk.tla are. */
const worldOf = ({ disk, left }: { readonly [variable: string]: Value }): DiskModelWorld => ({
  actors: [plain(disk!) as unknown as Disk],
  messages: [],
  left: plain(left!) as Record<string, number>,
  ghost: null
})

/** A line for each field of the disk, and for the budgets. */
const worldLines = ({ actors: [disk], left }: DiskModelWorld): ReadonlyArray<string> =>
  Object.entries({ ...disk, left }).map(([field, value]) => `${field} ${canonical(value)}`)

export const diskLayer = (spec: DiskSpec): Layer<Disk, never, null> => {
  const model = diskModel(spec)
  return {
    model,
    reduced: (name) => reduced(model, sometimes, name),
    module: diskModule(spec),
    edgeLabel: (label) => label,
    worldOf,
    actorText: canonical,
    messageText: () => "",
    worldLines,
    refuted: (worlds, property) => refuted(model, worlds, property)
  }
}
