/** The minimum event counts for runs of a sharded cluster: a run with few events is weak evidence. */
import { missedRates } from "../../fuzz/batch.ts"

/**
 * The minimum of each event per 1,000 steps, with groups of three servers. Most are at most half of what any of 4 batches
 * of 60 runs had. `crashesWhileShardsMove` is closer to its rate of about 0.4, so some batches need a further round.
 */
export const gates: Readonly<Record<string, number>> = {
  "wish.done": 1.1,
  shardsMoved: 0.8,
  shardsMovedUnderLoad: 0.3,
  chunksResent: 0.1,
  askedElsewhere: 25,
  retriesAfterMove: 0.05,
  crashesWhileShardsMove: 0.3,
  blackouts: 0.15,
  powerCuts: 0.3,
  kills: 0.25,
  pauses: 0.2,
  leaderChanges: 1.5,
  snapshotsInstalled: 0.25,
  lost: 10,
  repeated: 10,
  answered: 4,
  unknown: 0.3
}

/** The same where all runs are in one weather, by its name: of what there is only there. */
const gatesOfWeathers: Readonly<Record<string, typeof gates>> = {
  disks: { "disks.wipe": 0.05, "disks.restore": 0.03, "disks.swap": 0.03, "disks.ofOneGroup": 0.05, disksReplaced: 0.1 }
}

/** Of fewer runs chance could have given none of some weather; of fewer steps, none of what is rare. */
export const leastRuns = 40
const leastSteps = 60_000

/** The gates that the counts miss, in words. */
export const missedGates = (
  counts: Readonly<Record<string, number>>,
  runs: number,
  steps: number,
  weather?: string
): ReadonlyArray<string> => {
  if (runs < leastRuns || steps < leastSteps) return []
  return missedRates(
    weather === undefined ? gates : gatesOfWeathers[weather] ?? {},
    counts,
    steps / 1000,
    "1,000 steps"
  )
}
