/** The explorer's model of one server's log on disk, built from a row of the model table. */
import { silent } from "../../tools/explorer/Model.ts"
import type { Model, Predicate, World } from "../../tools/explorer/Model.ts"
import {
  AcknowledgedIsDurable,
  DiskActions,
  InitDisk,
  OnlyDamageIsRefused,
  RecoveredIsAPrefix,
  ReleasedIsCovered
} from "../disk/Disk.ts"
import type { Disk } from "../disk/Disk.ts"
import type { DiskSpec } from "../table/Table.ts"

export type DiskModel = Model<Disk, never, null>
export type DiskModelWorld = World<Disk, never, null>

/** What must be reached somewhere, by name. */
export const sometimes: ReadonlyMap<string, Predicate<Disk, never, null>> = new Map(([
  {
    name: "UnacknowledgedIsLost",
    reads: "step",
    holds: ({ after, before, label }) => label === "RecoverAction" && after.memory.length < before.memory.length
  },
  {
    name: "UnacknowledgedIsKept",
    reads: "step",
    holds: ({ after, before, label }) => label === "RecoverAction" && after.memory.length > before.acknowledged
  },
  {
    name: "RecoveredFromCheckpoint",
    reads: "step",
    holds: ({ after, label }) => label === "RecoverAction" && after.checkpoint.first > 1
  },
  { name: "Trimmed", reads: "step", holds: ({ after }) => after.trimmed > 0 },
  { name: "Refused", reads: "step", holds: ({ after }) => after.status === "refused" },
  {
    name: "TwoCrashes",
    reads: "world",
    holds: ({ actors: [disk], left }) => left["crashes"] === 0 && disk!.status === "up"
  }
] as const satisfies ReadonlyArray<Predicate<Disk, never, null>>).map((predicate) => [predicate.name, predicate]))

/** The model of a single disk. Tests pass other actions to provoke a violation. */
export const diskModel = ({ left: budgets, mustReach, name }: DiskSpec, actions = DiskActions): DiskModel => ({
  name,
  actors: ["disk"],
  root: { actors: [InitDisk], messages: [], left: { ...budgets }, ghost: null },
  actions: actions.map(({ name, outcomes, spends }) => ({
    name,
    ...(spends === undefined ? {} : { spends }),
    outcomes: (disk: Disk) => outcomes(disk).map((actor) => ({ actor, sends: [] }))
  })),
  ...silent,
  properties: [
    { name: "AcknowledgedIsDurable", reads: "actors", holds: ([disk]) => AcknowledgedIsDurable(disk!) },
    { name: "ReleasedIsCovered", reads: "actors", holds: ([disk]) => ReleasedIsCovered(disk!) },
    {
      name: "OnlyDamageIsRefused",
      reads: "world",
      holds: ({ actors: [disk], left }) => OnlyDamageIsRefused(disk!, left as unknown as DiskSpec["left"], budgets)
    },
    { name: "RecoveredIsAPrefix", reads: "step", holds: ({ after, before }) => RecoveredIsAPrefix(before, after) }
  ],
  mustReach: mustReach.map((name) => {
    const predicate = sometimes.get(name)
    if (predicate === undefined) throw new Error(`model disk must reach ${name}, which is not defined`)
    return predicate
  })
})
