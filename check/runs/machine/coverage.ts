/** What the runs have met, and whether that is enough for a pass. */
import { amount } from "../../tools/pages/text.ts"
import { partitionKinds } from "../fuzz/Network.ts"
import type { SimulationCounts } from "./options.ts"

/** How often something has happened, by name. */
type Met = (what: string) => number

export const countsOf = (met: Met): SimulationCounts => ({
  commands: met("commands"),
  changes: met("changes"),
  throws: met("throws"),
  commandsInBothVersions: met("commandsInBothVersions"),
  unanswered: met("unanswered"),
  reads: met("reads"),
  elections: met("elections"),
  crashes: met("kills") + met("powerCuts"),
  partitions: partitionKinds.reduce((sum, kind) => sum + met(`partition.${kind}`), 0),
  lostMessages: met("lost"),
  repeatedMessages: met("repeated"),
  snapshotsTaken: met("snapshotsTaken"),
  snapshotsInstalled: met("snapshotsInstalled")
})

/** Why runs without a violation are still no pass. */
export const shortfall = (met: Met, runs: number, isUpgrade: boolean): string | undefined => {
  const all = amount(runs, "run")
  const more = "Raise runs or maxCommands"
  if (met("runs") < runs) return `the simulation was stopped after ${met("runs")} of ${all}`
  if (met("emptyRuns") > 0) return `no command was committed in ${met("emptyRuns")} of ${all}`
  if (met("changes") === 0) return `no command changed the state in ${all}. Generate commands that apply accepts`
  if (met("snapshotsInstalled") === 0) return `no server installed a snapshot in ${all}. ${more}`
  if (isUpgrade && met("commandsInBothVersions") === 0) return `no command met both versions in ${all}. ${more}`
  if (met("commandsInNewVersion") === 0) return `no command came after the upgrade in ${all}. ${more}`
  return undefined
}
