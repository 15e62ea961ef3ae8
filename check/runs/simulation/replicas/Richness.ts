/** What happens in runs at the least: a run in which little happens shows little. */
import { missedRates } from "../../fuzz/batch.ts"

/**
 * The fewest of each per 1,000 steps, in the runs of one cluster size: half of the least that any of 16 batches had (3 and
 * 5 servers, 100 runs each).
 */
export const gates: Readonly<Record<string, number>> = {
  TimeoutAction: 3,
  LeaderContactLostAction: 2.3,
  CheckQuorumAction: 1.6,
  ClientRequestAction: 21,
  HeartbeatTimeoutAction: 25,
  CountSavedAction: 15,
  ApplyAction: 120,
  RestartAction: 1,
  SnapshotAction: 2.7,
  ChangeAction: 0.2,
  FinishChangeAction: 0.25,
  TransferAction: 0.15,
  ReceivePreVoteRequest: 2.3,
  ReceivePreVoteResponse: 1.1,
  ReceiveRequestVoteRequest: 4.5,
  ReceiveRequestVoteResponse: 2.2,
  ReceiveAppendEntriesRequest: 160,
  ReceiveAppendEntriesResponse: 78,
  ReceiveInstallSnapshotRequest: 0.41,
  ReceiveInstallSnapshotResponse: 0.3,
  ReceiveTimeoutNowRequest: 0.15,
  leaderChanges: 1.3,
  failoversInFlight: 1.2,
  truncations: 0.45,
  rejectedAppendEntries: 10,
  snapshotsInstalled: 0.3,
  restartsFromSnapshot: 0.32,
  powerCuts: 0.4,
  kills: 0.42,
  crashesAtDisk: 0.18,
  crashesBetweenSaveAndSend: 0.21,
  unsyncedLost: 0.4,
  unsyncedKept: 0.15,
  tailsLost: 0.1,
  tailsLostThatFollowersHave: 0.02,
  stoppedByDisk: 0.13,
  stops: 0.2,
  pauses: 0.54,
  "partition.majority": 0.1,
  "partition.minority": 0.092,
  "partition.bridge": 0.069,
  "partition.ring": 0.11,
  "partition.oneWay": 0.1,
  lost: 8.9,
  repeated: 8,
  overtaken: 30,
  connectionsLost: 1.5,
  committed: 22,
  answered: 16,
  unknown: 1,
  unavailable: 0.16,
  overlapping: 8.6,
  retries: 26,
  sessionsOpened: 2.4,
  sessionsExpired: 0.12,
  clientsGone: 0.45,
  requestsTogether: 0.12,
  "reads.linearizable": 0.6,
  "reads.lease": 3,
  "reads.follower": 0.6,
  "reads.stale": 4,
  "oldReads.stale": 0.8,
  "checked.IsSilenceOver": 5.3,
  "checked.IsPast": 24,
  "clocks.speed": 0.06,
  disksRefused: 0.08,
  disksReplaced: 0.03
}

/** The same where all runs are in one weather, by its name: of what there is only there. */
const gatesOfWeathers: Readonly<Record<string, typeof gates>> = {
  disks: { "disks.wipe": 0.2, "disks.restore": 0.1, "disks.swap": 0.1, disksRefused: 1, foreignDisksRefused: 0.1, disksReplaced: 0.5 }
}

/** Of fewer runs chance could have given none of some weather; of fewer steps, none of what is rare. */
const leastRuns = 100
const leastSteps = 30_000

/** The gates that the counts miss, in words. */
export const missedGates = (
  counts: Readonly<Record<string, number>>,
  runs: number,
  steps: number,
  weather?: string
): ReadonlyArray<string> => {
  if (runs < leastRuns || steps < leastSteps) return []
  return missedRates(weather === undefined ? gates : gatesOfWeathers[weather] ?? {}, counts, steps / 1000, "1,000 steps")
}
