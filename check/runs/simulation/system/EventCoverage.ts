/**
 * The events that a batch of runs must cover: a batch is no evidence about a kind of event that never occurred.
 *
 * The operator's actions count only by their effects: an added server must have led, for example.
 */
import { profiles } from "./Plan.ts"

export const gates: ReadonlyArray<string> = [
  // Requests.
  ...["GET", "MGET", "SET", "MSET", "APPEND", "DEL", "PEXPIRE", "PERSIST", "PTTL", "INCR", "INCRBYFLOAT", "RELEASE"]
    .concat("EXTEND", "KEYS", "DBSIZE", "EXISTS", "FLUSHDB")
    .map((name) => `done.${name}`),
  ...["GET", "SET", "APPEND", "DEL", "SWAP"].map((name) => `library.${name}`),
  "crossShard",
  "pipelines",
  ...["reads", "counter", "mixed"].map((name) => `pipelines.${name}`),
  "watchAborts",
  "watchCommits",
  "readsOfStaleWatchers",
  "disabledScripts",
  "oversizedCommands",
  "reservedKeys",
  "locksGranted",
  ...["library", "redis", "refused"].map((name) => `fencedWrites.${name}`),
  ...["library", "redis", "atQuota"].map((name) => `renewals.${name}`),
  ...["diedUnderLoad", "inOrder", "behindDead", "behindWithdrawn"].map((name) => `waiters.${name}`),
  "locksDeleted",
  "burstsUnderLock",
  "refusedAtQuota",
  "ttlWritesAfterRefusal",
  ...["key", "value", "append", "entry", "reply", "ttl"].map((name) => `limit.${name}`),
  "framesNearLimit",
  "endlessLeases",
  "endlessTtls",
  "endlessIntents",
  "limitsReadBack",
  ...["pauses", "busy", "evictions", "heapFull", "readsRefused"].map((name) => `budget.${name}`),
  "keysExpired",
  "seen.intents",
  "healthProbes",
  "statesCompared",
  // Faults.
  "vanished.all",
  "writesInPieces",
  "fragments",
  "refusedBehindUploads",
  "logEndsLost",
  "rollingRestarts",
  "hungFiles",
  "progressBesideHungFile",
  "writesBesideLockedKey",
  "readsFromAfar",
  "slowReaders",
  "slowFsyncs",
  "vanished.redis",
  "vanished.library",
  "interrupted.library",
  "requests.unknown",
  "connectionsLost",
  "lost",
  "overtaken",
  "crashesUnderLoad",
  "clocks.day",
  "idleRestarts",
  "leadershipTransfers",
  "stalledFsyncs",
  "failoversFromStall",
  "writesBesideStall",
  "repliesDuringStall",
  ...["healthyKeys", "healthyLocks", "deadHomes", "deadParticipants", "servedAtOnce", "movesWaited"].map((name) =>
    `outages.${name}`
  ),
  "snapshotsInstalled",
  "snapshotsLoaded",
  // Comparisons of states: by the machine, by the origin of a state, and by what else holds.
  ...["store", "group", "controller", "restart", "install", "restore", "loss", "added", "agreed"]
    .map((name) => `digests.${name}`),
  // The assumptions of the proofs.
  ...["ConfigsAreDecided", "OwnsItsTenure", "SinceIsLastSkip", "ChunksGoToTarget", "ArrivesAsFrozen"]
    .concat("DeletedAfterArrival", "OwnSlots", "OwnSessions", "OnlyWanted", "OneDecision", "LedgerFollowsRequests")
    .concat("Unconditional")
    .map((name) => `held.${name}`),
  // Administration.
  "migrations",
  "migrationsWithTtl",
  "migrationsUnderLoss",
  "chunksResent",
  "backups",
  "backupsOfSurvivor",
  "backupsRefused",
  "backupsWithoutGroup",
  "restores",
  "restoresAgain",
  "requestsAcrossRestore",
  "outlivedRestore",
  "sessionsAfterRestore",
  ...["sharded", "unsharded", "leaderCrashed"].map((name) => `rebuilds.${name}`),
  "serversAdded",
  "addedServersLead",
  "groupsRecreated",
  "recreatedGroupsJoined",
  ...["edits.shrink", "edits.grow", "strays.refused", "strays.replaced"]
    .flatMap((name) => [`${name}.sharded`, `${name}.unsharded`]),
  "salvages.migration",
  "salvages.failover",
  "salvages.sameTerm",
  "isolatedBackups.sharded",
  "isolatedBackups.unsharded",
  // Watchers: what their views have followed, and what has ended their watches.
  ...["lists", "first", "current", "merged", "expiry", "intents", "migration", "snapshot", "reconnect"]
    .concat("restored", "inParts")
    .map((name) => `views.${name}`),
  ...["partition", "pause", "stall"].map((name) => `watchersLeft.${name}`),
  ...["set", "del", "expired", "current", "late", "changedBack"].map((name) => `events.${name}`),
  "watchEnds.elsewhere",
  "watchEnds.unreachable",
  "connectionsFull"
]

/** Two runs of each profile: the fewest that have each kind of event in their plans. */
export const leastRuns = 2 * profiles.length

export const missedGates = (counts: Readonly<Record<string, number>>): ReadonlyArray<string> =>
  gates.filter((name) => (counts[name] ?? 0) === 0)
