/** Mistakes in Raft, in the map on top of it and in what runs them, as they were made in real implementations. README.md says where the ids come from. */
import { livenessMutants } from "./liveness.ts"
import type { Mutant } from "./Mutant.ts"
import { commandMutants } from "./commands.ts"
import { commitMutants } from "./commit.ts"
import { digestsMutants } from "./digests.ts"
import { electionMutants } from "./election.ts"
import { epochsMutants } from "./epochs.ts"
import { kvMutants } from "./kv.ts"
import { locksMutants } from "./locks.ts"
import { membershipMutants } from "./membership.ts"
import { originsMutants } from "./origins.ts"
import { preVoteMutants } from "./preVote.ts"
import { readMutants } from "./reads.ts"
import { replicationMutants } from "./replication.ts"
import { runtimeMutants } from "./runtime.ts"
import { shardsMutants } from "./shards.ts"
import { snapshotMutants } from "./snapshot.ts"
import { storageMutants } from "./storage.ts"
import { timeMutants } from "./time.ts"
import { transactionsMutants } from "./transactions.ts"
import { unsavedMutants } from "./unsaved.ts"
import { versionsMutants } from "./versions.ts"
import { watchMutants } from "./watch.ts"
import { watchedKeysMutants } from "./watchedKeys.ts"

export { emptyHeartbeats } from "./replication.ts"

export const mutants: ReadonlyArray<Mutant> = [
  ...electionMutants,
  ...preVoteMutants,
  ...replicationMutants,
  ...commandMutants,
  ...commitMutants,
  ...unsavedMutants,
  ...snapshotMutants,
  ...storageMutants,
  ...membershipMutants,
  ...readMutants,
  ...livenessMutants,
  ...kvMutants,
  ...shardsMutants,
  ...transactionsMutants,
  ...timeMutants,
  ...locksMutants,
  ...epochsMutants,
  ...versionsMutants,
  ...digestsMutants,
  ...watchMutants,
  ...watchedKeysMutants,
  ...originsMutants,
  ...runtimeMutants
]

/** One of each kind, and some watchers: what `check` has the time for. */
export const inMinutes: ReadonlyArray<string> = ["E07", "C01", "K01", "X10", "W03", "W05"]

/**
 * Those that `check --require-tlc` runs; the others are for `check --deep` and `lockstep zoo`. Each property but those of
 * progress and of shards is violated by one of them, also in TLC.
 */
export const inCheck: ReadonlyArray<string> = [
  ...["E03", "E07", "E17", "E18", "E25", "E27", "E29"],
  ...["R02", "R03", "R04", "R11", "R15", "R18", "R27", "F01", "F02", "F03"],
  ...["C01", "C02", "C03", "C05", "C10", "C14"],
  ...["S02", "S04", "S08", "S09", "S14", "S15", "P09", "IS3"],
  ...["M03", "M17", "M20", "S05b", "Q01", "Q01b", "Q14", "Q15", "Q18"],
  ...["P01", "P05"],
  ...["K01", "K08", "K16", "K17", "K18"],
  ...["G07", "G08", "G21", "H02", "TX1", "LT1", "EP1"],
  ...["C09", "X10", "X13", "X17", "X26"]
]
