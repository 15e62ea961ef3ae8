/** Bugs that the served code once had, and their kin, as textual mutants. The simulation must find each of them. */
import type { Edit } from "../../../../check/zoo/mutants/Mutant.ts"
import { watchMutants } from "../../../../check/zoo/mutants/watch.ts"
import type { Epilogue, Profile } from "../../../../check/runs/simulation/system/Plan.ts"
import { restartedCopy } from "./shardMutants.ts"

export interface Mistake {
  readonly title: string
  /** The profile in which it is searched for. */
  readonly profile: Profile
  /** The final fault that finds it; by default they take turns. */
  readonly epilogue?: Epilogue
  /** The verdicts that count as finding it. */
  readonly properties: ReadonlyArray<string>
  readonly edits: ReadonlyArray<Edit>
}

const intents = "src/shards/Intents.ts"
const logTime = "src/kv/LogTime.ts"
const firstStart = "src/shell/backup/firstStart.ts"
const firstEpoch = "src/shell/startup/firstEpoch.ts"
const transfer = "src/shell/shards/ShardTransfer.ts"
const queue = "src/shell/shards/MigrationQueue.ts"
const cut = "src/shell/backup/BackupCoordinator.ts"
const loop = "src/shell/replica/Loop.ts"
const limits = "src/kv/Limits.ts"
const lock = "src/client/Lock.ts"
const lockQueue = "src/client/LockQueue.ts"
const pipeline = "src/shell/resp/Pipeline.ts"
const keyCommands = "src/shell/resp/KeyCommands.ts"
const multi = "src/shell/resp/TransactionCommands.ts"
const tracked = "src/shell/tracking/TrackedKeys.ts"
const comparisons = "src/shell/digests/Comparisons.ts"
const salvage = "src/shell/backup/salvage.ts"
const survivor = "src/shell/replica/survivorState.ts"
const diskIdentity = "src/shell/identity/DiskIdentity.ts"
const logOrigin = "src/shell/identity/LogOrigin.ts"
const prefixView = "src/client/PrefixView.ts"
const backlog = "src/shell/watch/Backlog.ts"

/** A lost write of a key with a TTL looks like an early expiry. */
const wrongReply = ["Linearizability", "NeverEarly"]
/** A server that lacks acknowledged entries gives wrong replies, repeats session ids, or has another state than its peers. */
const lostLog = [...wrongReply, "NeverAgain", "TrueStates", "NoDivergence", "NoFalseAlarm"]
const late = ["NeverLate", "EventuallyGone"]

const edit = (file: string, from: string, to: string): Edit => ({ file, from, to })

const listedVoters = edit(logOrigin, "origin.length === 0 ? listed : origin", "listed")
const acceptsAll = edit(logOrigin, "origin.length === 0 || theirs.length === 0 || isSame(origin, theirs)", "true")

const ofLock = (
  title: string,
  profile: Profile,
  properties: ReadonlyArray<string>,
  ...edits: ReadonlyArray<Edit>
): Mistake => ({ title, profile, properties, edits })

const ofBudget = (title: string, property: string, ...edits: ReadonlyArray<Edit>): Mistake => ({
  title,
  profile: "pressure",
  properties: [property],
  edits
})

const ofOutage = (title: string, ...edits: ReadonlyArray<Edit>): Mistake => ({
  title,
  profile: "outage",
  properties: ["DeadGroupHarmsNoOther"],
  edits
})

const ofWatch = (title: string, properties: ReadonlyArray<string>, ...edits: ReadonlyArray<Edit>): Mistake => ({
  title,
  profile: "watch",
  properties,
  edits
})

/** A mutant of the rule, which the model rejects too. */
const ofWatchRule = (id: string, ...properties: ReadonlyArray<string>): Mistake => {
  const { edits, title } = watchMutants.find((mutant) => mutant.id === id)!
  return ofWatch(title, properties, ...edits)
}

const withEdit = (mistake: Mistake, extra: Edit): Mistake => ({ ...mistake, edits: [...mistake.edits, extra] })

export const mistakes: Readonly<Record<string, Mistake>> = {
  "torn-intents": {
    title: "an interrupted coordinator aborts after it has sent decide",
    profile: "contention",
    properties: ["OneDecision"],
    edits: [edit("src/shards/Coordinator.ts", `Enter(m, "settle", "unknown")`, `Enter(m, "abort", "unknown")`)]
  },
  "unapplied-write": {
    title: "the leader judges EXEC without the entries that it has not applied yet",
    profile: "contention",
    properties: wrongReply,
    edits: [edit("src/kv/WatchedKeys.ts", " && !isWrittenAhead(key)", "")]
  },
  "unnoticed-commit": {
    title: "WATCH misses a write that a cross-shard transaction commits",
    profile: "contention",
    properties: [...wrongReply, "NoEventIsMissed"],
    edits: [edit("src/shell/tracking/writtenKeys.ts", "Table.get(intents, request.id) ?? {}", "{}")]
  },
  "watched-neighbour": {
    title: "EXEC fails after a write of any watched key, also of another client's",
    profile: "contention",
    properties: wrongReply,
    edits: [
      edit(tracked, "written.filter((key) => this.#keys.has(key))", "written.length > 0 ? [...this.#keys.keys()] : []")
    ]
  },
  "torn-delete": {
    title: "DEL deletes the keys of one shard one by one",
    profile: "unsharded",
    properties: wrongReply,
    edits: [
      edit(keyCommands, "(key) => shardOfKeys([key], front)", "(key) => key"),
      edit("src/shell/resp/deleteInShards.ts", "{ concurrency: shardsAtOnce }", "{}")
    ]
  },
  "torn-exists": {
    title: "EXISTS reads its keys one by one",
    profile: "unsharded",
    properties: wrongReply,
    edits: [
      edit(
        keyCommands,
        "seen(keys, presenceIn(readModeFor(client)), server, (values) => integer(values.filter((value) => value !== null).length))",
        `alone(Effect.map(
          Effect.forEach(keys, (key) => server.gateway.read([key])),
          (all) => integer(all.filter(([value]) => value !== null).length)
        ))`
      )
    ]
  },
  "listed-flush": {
    title: "FLUSHDB lists the keys, and then deletes those",
    profile: "unsharded",
    properties: wrongReply,
    edits: [
      edit(
        "src/shell/resp/KeyspaceCommands.ts",
        "server.gateway.execute(clear)",
        `Effect.flatMap(readWholeStore(server), ({ data }) =>
          server.gateway.execute({ op: "remove", keys: ["", ...Table.keys(data)] }))`
      )
    ]
  },
  "listed-shard-flush": {
    title: "FLUSHDB lists the keys of the shards, and then deletes those",
    profile: "migration",
    properties: wrongReply,
    edits: [
      edit(
        "src/shell/resp/KeyspaceCommands.ts",
        "server.gateway.execute(clear)",
        `Effect.gen(function*() {
          const keys: Array<Bytes> = []
          if (clear.shard === 1) yield* eachPart(server, (page) => void keys.push(...page))
          if (keys.length > 0) yield* server.gateway.execute({ op: "remove", keys })
        })`
      )
    ]
  },
  "first-watched": {
    title: "EXEC depends only on the first watched key",
    profile: "contention",
    properties: wrongReply,
    edits: [edit(multi, "client.watched.add(gateway, added,", "client.watched.add(gateway, added.slice(0, 1),")]
  },
  "stale-watcher": {
    title: "a connection that has chosen stale reads gets a value from before its WATCH",
    profile: "contention",
    properties: wrongReply,
    edits: [edit("src/shell/resp/Command.ts", `client.watched === undefined ? asked : "linearizable"`, "asked")]
  },
  "kept-hold": {
    title: "a server does not tell the leader that a WATCH has ended",
    // This profile never has a tight budget, which the leak would fill before the servers are at rest.
    profile: "watch",
    properties: ["AtRest"],
    edits: [edit("src/shell/startup/LocalRouting.ts", "others.untrack!(id)", "")]
  },
  "lock-short-lease": ofLock(
    "LOCKSTEP.LOCK sets a tenth of the lease",
    "contention",
    ["NeverEarly"],
    edit("src/shell/resp/LockCommands.ts", "key: key!, lease }", "key: key!, lease: Math.ceil(lease / 10) }")
  ),
  "lock-unfenced": ofLock(
    "a holder's write does not carry the token",
    "contention",
    ["Fencing"],
    edit(
      lock,
      `Guarded(name, token, { op: "swap", from: [...from], to: [...to] })`,
      `{ op: "swap", from: [...from], to: [...to] }`
    )
  ),
  "lock-no-limit": ofLock(
    "a holder starts all its transactions at once, and its renewal waits behind them",
    "locks",
    ["HolderKeepsLock"],
    edit(lock, "maxTransactionsInFlight = 8", "maxTransactionsInFlight = Infinity")
  ),
  "lock-quota": ofLock(
    "a full store refuses the renewal of a lock by SET IFEQ",
    "quota",
    ["QuotaSparesRenewals"],
    edit("src/kv/Demands.ts", "!repeats(o) && ", "")
  ),
  "queue-ignored": ofLock(
    "a waiter takes a free lock although an earlier one is listed",
    "locks",
    ["WaitersInOrder"],
    edit(lock, "held === null && isFirst ?", "held === null ?")
  ),
  "queue-unordered": ofLock(
    "a claim lacks the time of arrival",
    "locks",
    ["WaitersInOrder"],
    edit(lockQueue, "${arrival}-", "")
  ),
  "queue-expires": ofLock(
    "the first waiter does not renew the queue's TTL",
    "locks",
    ["WaitersInOrder"],
    edit(lockQueue, "place === 0 && began - renewedAt > queueTtlMs / 2", "false")
  ),
  "queue-no-ttl": ofLock(
    "a queue has no TTL",
    "locks",
    ["WaitersProgress", "NothingIsLeft"],
    edit(lockQueue, "renews ? queueTtlMs : null", "null")
  ),
  "queue-kept-alive": ofLock(
    "every waiter renews the queue's TTL, also behind a dead one",
    "locks",
    ["WaitersProgress"],
    edit(lockQueue, "place === 0 && began - renewedAt", "began - renewedAt"),
    edit(lockQueue, "renews ? queueTtlMs : null", "queueTtlMs")
  ),
  "queue-not-left": ofLock(
    "a waiter that gives up stays in the queue",
    "locks",
    ["WaitersProgress", "WaitersInOrder"],
    edit(lock, "Effect.ensuring(acquire, waiter.leave)", "Effect.tap(acquire, () => waiter.leave)")
  ),
  "keepttl-intents": {
    title: "a commit treats an absent key with KEEPTTL as expired",
    profile: "contention",
    properties: wrongReply,
    edits: [
      edit(intents, "to: intent.to, lives: intent.lives })!", "to: intent.to.filter(isKept), lives })!"),
      edit(
        intents,
        "return swapped(Abort(store, id)",
        `const isKept = ([key]: readonly [string, unknown]) =>
          new Map(intent.lives).get(key) !== null || valueOf(store.kv.data, key) !== null
        const lives = intent.lives.filter(isKept)
        return swapped(Abort(store, id)`
      )
    ]
  },
  "pexpire-intents": {
    title: "a key with an intent expires although the transaction has given it a new TTL",
    profile: "contention",
    properties: wrongReply,
    edits: [
      edit(intents, "withEnds(store.kv, keys.reduce((rest, key) => Table.remove(rest, key), ends))", "store.kv"),
      edit(intents, "if (end !== null) ends =", "if (end !== null && valueOf(store.kv.data, key) !== null) ends ="),
      edit(intents, "lives: intent.lives })!", "lives: intent.lives }) ?? Abort(store, id)")
    ]
  },
  "clock-ahead": {
    title: "a server keeps a reading that is ahead of the log, and locks expire early when it leads",
    profile: "failover",
    properties: ["NeverEarly"],
    edits: [edit(logTime, "entry.term !== led ? Reset", "ReadingAt(anchor, clock) < time ? Reset")]
  },
  "no-carry": {
    title: "a shard migrates with the time of its last entry",
    profile: "idle",
    properties: late,
    edits: [edit("src/shards/Expiry.ts", "if (!departure.frozen) return departure", "return departure")]
  },
  "no-pulse": {
    title: "keys expire only when a client sends a request",
    profile: "idle",
    properties: late,
    edits: [edit(logTime, "expiries.slice(0, 1) : overdue", "[] : []")]
  },
  "no-checkpoint": {
    title: "a restart loses all the time since the last request",
    profile: "idle",
    properties: late,
    edits: [edit(logTime, "expiries.slice(0, 1) : overdue", "[] : overdue")]
  },
  "no-epoch": {
    title: "session ids start again from the backup after a restore",
    profile: "restore",
    properties: ["NeverAgain"],
    edits: [edit(firstStart, "epochAt(yield* Clock.currentTimeMillis)", "0")]
  },
  "fixed-epoch": {
    title: "two restores of one backup have the same epoch",
    profile: "restore",
    properties: ["NeverAgain"],
    edits: [edit(firstStart, "epochAt(yield* Clock.currentTimeMillis)", "4e14")]
  },
  "no-first-epoch": {
    title: "session ids start again in a rebuilt cluster",
    profile: "rebuild",
    properties: ["NeverAgain"],
    edits: [edit(firstEpoch, "let isSettled = false", "let isSettled = true")]
  },
  "no-group-epoch": {
    title: "session ids start again in the shards of a rebuilt cluster",
    profile: "rebuild",
    properties: ["NeverAgain"],
    edits: [edit("src/shards/Machine.ts", "epoch === undefined && config.num + arriving.size === 0", "false")]
  },
  "token-repeats": {
    title: "fencing tokens start again from the backup after a restore",
    profile: "restore",
    properties: ["NeverAgain"],
    edits: [edit("src/kv/Locks.ts", "4e14 + number", "4e14 + number % 100")]
  },
  "stale-file": {
    title: "a backup includes only the groups in the administrator's cluster file",
    profile: "restore",
    properties: ["Linearizability", "MigrationsEnd", "Available"],
    edits: [
      edit(cut, "if (missing !== undefined) return", "if (false) return"),
      edit(cut, "whyCutIsNotWhole(cut) ?? cut", "cut")
    ]
  },
  "left-group": {
    title: "a backup needs a group that has left and stopped",
    profile: "restore",
    properties: ["BackupsSucceed"],
    edits: [edit(
      "src/shell/backup/cutCompleteness.ts",
      "[...latest?.groups ?? [],",
      "[...configs.flatMap(({ groups }) => groups),"
    )]
  },
  survivor: {
    title: "the backup of a survivor has only what it knows to be committed",
    profile: "unsharded",
    properties: wrongReply,
    edits: [
      edit(
        survivor,
        "state, index: lastIndex(log), lastTerm: termAt(log, lastIndex(log))",
        "lastTerm: termAt(log, applied.index)"
      )
    ]
  },
  "quota-intents": {
    title: "the quota refuses the commit of an intent",
    profile: "quota",
    properties: ["Available", "NoIntentStays"],
    edits: [edit(
      "src/shards/Machine.ts",
      `return "swap" in entry.request &&`,
      `return entry.request.type === "commit" || "swap" in entry.request &&`
    )]
  },
  oversized: {
    title: "EXEC runs a transaction of which a command was too large",
    profile: "unsharded",
    properties: ["AllOrNothing"],
    edits: [edit(
      "src/shell/resp/Conversation.ts",
      "if (transaction !== undefined &&",
      "if (transaction !== undefined && Array.isArray(command) &&"
    )]
  },
  "shortened-log": {
    title: "a log that has lost its end passes as intact",
    profile: "idle",
    epilogue: "loseLogEnd",
    properties: [...wrongReply, "Progress"],
    edits: [
      edit(diskIdentity, "f.outdated || end < f.end", "f.outdated && end < f.end"),
      edit(diskIdentity, "log.term > acknowledged.term ||", "log.term >= 0 ||")
    ]
  },
  "healthy-replay": {
    title: "a server that replays its log reports health, and is handed the leadership",
    profile: "quota",
    epilogue: "rollingRestart",
    properties: ["HealthyServes"],
    edits: [
      edit("src/shell/replica/Replay.ts", "|| leader === null) return false", "|| currentTerm >= 0) return false")
    ]
  },
  "no-deadline": {
    title: "a request waits for the budget without a deadline",
    profile: "contention",
    properties: ["Answered"],
    edits: [edit("src/shell/resp/Deadline.ts", "if (this.#wait !== undefined) return", "if (bytes >= 0) return")]
  },
  "whole-waits": {
    title: "a request that is wholly read waits behind slow uploads",
    profile: "contention",
    properties: ["HealthyServes"],
    edits: [edit("src/shell/resp/RequestReader.ts", "if (this.#parser.isWhole)", "if (false)")]
  },
  "leaked-id": {
    title: "a queued request that is dropped because its callers gave up stays registered under its id",
    profile: "contention",
    epilogue: "slowDisks",
    // The leaked request counts as waiting. In a run with watchers, the limit of Progress is the shorter one.
    properties: ["AtRest", "Progress"],
    edits: [edit("src/shell/replica/Requests.ts", "if (!isAwaited && id !== undefined) this.#byId.delete(id)", "")]
  },
  "late-reader": {
    title: "a new read joins the confirmation round that is already in flight instead of waiting for the next one",
    profile: "migration",
    epilogue: "readFromAfar",
    properties: wrongReply,
    edits: [
      edit(
        "src/shell/replica/Reads.ts",
        ";(this.#queued ??= { since: elapsed(), reads: [] }).reads.push(read)",
        ";(this.#inFlight ?? (this.#queued ??= { since: elapsed(), reads: [] })).reads.push(read)"
      )
    ]
  },
  "leaked-peer-bytes": {
    title: "the send queue does not give its bytes back to the memory budget when the connection is lost",
    profile: "quota",
    epilogue: "vanishTogether",
    properties: ["AtRest"],
    edits: [edit("src/shell/transport/SendQueue.ts", "this.#account(0)", "")]
  },
  "no-round": {
    title: "a stalled watcher that resumes from a complete view does not request a round",
    profile: "failover",
    epilogue: "readSlowly",
    properties: ["ViewCatchesUp"],
    edits: [edit("src/shell/watch/Feed.ts", "else this.#rest(cohort, stop)", "else return this.#rest(cohort, stop)")]
  },
  "still-outdated": {
    title: "adopting a new server id does not clear the mark that the log lacks acknowledged entries",
    profile: "unsharded",
    properties: ["Exception", "Progress"],
    edits: [
      edit(diskIdentity, '({ ...f, standing: "new", end: 0, outdated: false })', '({ ...f, standing: "new", end: 0 })')
    ]
  },
  "never-stalled": {
    title:
      "each blocked request overwrites the time at which the intent first blocked, so a stalled intent is never recognised",
    profile: "recreation",
    epilogue: "hangFile",
    properties: ["Progress"],
    edits: [edit("src/shell/queueing/KeyQueue.ts", "this.#intents.set(intent, since)", "this.#intents.set(intent, at)")]
  },
  "batch-repeated": {
    title: "the commands of a batch with an unknown outcome run again",
    profile: "failover",
    epilogue: "hangFile",
    properties: ["PipelineOrder", ...wrongReply],
    edits: [
      edit(pipeline, `if (refusal?._tag === "Unavailable")`, "if (Boolean(refusal) === true)"),
      edit(pipeline, `refusal._tag === "Unavailable" ? runAlone()`, "true ? runAlone()")
    ]
  },
  "batch-reversed": {
    title: "the commands of a batch run in reverse order",
    profile: "unsharded",
    properties: ["PipelineOrder"],
    edits: [
      edit("src/shell/resp/Batch.ts", "array(members.map(", "array(members.toReversed().map("),
      edit("src/shell/resp/Batch.ts", "reply.items :", "reply.items.toReversed() :")
    ]
  },
  "admits-all": ofBudget(
    "every request fits the budget",
    "BytesBounded",
    edit("src/shell/resp/Intake.ts", "isNext && budget.held + bytes <= room", "true")
  ),
  "reads-on": ofBudget(
    "a connection that waits for the budget goes on reading",
    "BytesBounded",
    edit("src/shell/resp/Conversation.ts", "const full = ", "const full = !this.#reader.isBlocked && ")
  ),
  "no-eviction": ofBudget(
    "a stalled client keeps its part of the budget",
    "Available",
    edit("src/shell/resp/Intake.ts", "holder.evict()", "void holder")
  ),
  "ping-waits": ofBudget(
    "small commands wait for the budget",
    "Available",
    edit("src/shell/resp/RequestReader.ts", "(earlierBytes ?? 0) + begun + bytes <= smallBytes", "false"),
    edit("src/shell/resp/RequestReader.ts", "if (this.#parser.isWhole)", "if (false)")
  ),
  "leaked-request": ofBudget(
    "a partly read request counts after its connection has closed",
    "Available",
    edit("src/shell/resp/RequestReader.ts", "this.#parser.clear()", "")
  ),
  "leaked-fetch": ofBudget(
    "fetched values count after their read",
    "AtRest",
    edit("src/shell/resp/budgetedGateway.ts", "release(total)", "release(total - 1)")
  ),
  "fetches-all": ofBudget(
    "a read fetches any amount from another group",
    "BytesBounded",
    edit("src/shell/resp/budgetedGateway.ts", "!budget.admitsValues(total + bytes, ceiling)", "false")
  ),
  "no-memory-guard": ofBudget(
    "the memory guard admits every write",
    "BytesBounded",
    edit("src/shell/replica/Quota.ts", "this.#estimate + pending + heap <= this.#limit", "true")
  ),
  "block-comment": {
    title: "a block comment in a script hides the rest of its line",
    profile: "unsharded",
    properties: wrongReply,
    edits: [edit(
      "src/shell/resp/Scripts.ts",
      "luaFingerprint(script)",
      `luaFingerprint(script.replaceAll(/--.*/g, " "))`
    )]
  },
  "float-digits": {
    title: "INCRBYFLOAT keeps 15 digits",
    profile: "unsharded",
    properties: ["Linearizability"],
    edits: [edit(
      "src/shell/resp/NumberCommands.ts",
      "LongDouble.format(sum)",
      "String(Number(Number(LongDouble.format(sum)).toPrecision(15)))"
    )]
  },
  "float-exponent": {
    title: "INCRBYFLOAT strips the zeros of an exponent",
    profile: "unsharded",
    properties: ["Linearizability"],
    edits: [edit(
      "src/shell/resp/NumberCommands.ts",
      "LongDouble.format(sum)",
      `String(Number(LongDouble.format(sum))).replace(/(e.*?)0+$/, "$1")`
    )]
  },
  "extend-race": {
    title: "the script that extends a lock compares the value only",
    profile: "unsharded",
    properties: ["NeverEarly"],
    edits: [edit("src/shell/resp/TransactionView.ts", "this.#until.set(key, end)", "")]
  },
  "endless-rounds": {
    title: "a migration begins new rounds of its copy while chunks are unacknowledged",
    profile: "migration",
    properties: ["MigrationsEnd"],
    edits: [
      edit(transfer, "this.#chunks.length > 0 || now <", "now <"),
      edit(transfer, "if (this.#isNear) this.#next", "if (this.isNear) this.#next"),
      edit(transfer, "return this.#isNear", "return !this.#isProbing && this.#copy.isNear(this.#acknowledged)"),
      // The bug needs the fixed retransmission timeout that it came with.
      edit(transfer, "this.#options.timeout.after(this.#retries)", "1000")
    ]
  },
  "restarted-copy": {
    title: "a leader begins its copy again when the shard is frozen",
    profile: "migration",
    properties: ["ChunksNeverChange"],
    edits: [restartedCopy]
  },
  "recreated-group": {
    title: "a group that restarts empty takes the shards of the former group with its number",
    profile: "recreation",
    properties: ["OwnsItsTenure"],
    edits: [edit("src/shards/GroupIdentity.ts", "|| owner === identity", "|| owner !== null")]
  },
  "endless-lease": {
    title: "a lease of any length is accepted, and its expiry time makes the snapshot unreadable",
    profile: "limits",
    properties: ["Exception"],
    edits: [
      edit(lock, "Math.min(asked, maxDurationMs)", "asked"),
      edit("src/client/swapArguments.ts", "Math.min(number, maxDurationMs)", "number"),
      edit(limits, "isNatural(ms) && ms <= maxDurationMs", "isNatural(ms)"),
      edit("src/kv/Netstrings.ts", `this.#pieces !== undefined && end === " " ? this.word() : ""`, `""`)
    ]
  },
  "oversized-entry": {
    title: "a log entry has no size limit",
    profile: "limits",
    properties: ["FramesFit"],
    edits: [edit(limits, "entry: frame - Math.max(512, Math.floor(frame / 1024)),", "entry: Infinity,")]
  },
  "stalled-leader": {
    title: "a leader whose disk stalls keeps sending heartbeats",
    profile: "stall",
    properties: ["StallIsSurvived", "Progress"],
    edits: [edit(loop, "|| disk.isStalled", ""), edit(loop, "if (!disk.isStalled) ", "")]
  },
  "dead-target": ofOutage(
    "a source freezes its shards for a target that does not reply",
    edit(queue, "this.#readyFor >= num && !", "this.#readyFor >= num || "),
    edit(queue, "return this.#ahead.every(", "return this.#leaderRepliedAt < 0 || this.#ahead.every(")
  ),
  "dead-home": ofOutage(
    "a transaction locks keys without asking its home, which has long been silent",
    edit("src/client/TwoPhaseCommit.ts", "const homeSilenceMs = 1000", "const homeSilenceMs = Infinity")
  ),
  "queue-elsewhere": ofOutage(
    "a lock's queue is in another group than the lock",
    edit(lockQueue, ":ih2dso:", "")
  ),
  "silent-group": ofOutage(
    "each Redis command for a dead group waits for its whole timeout",
    edit("src/client/SilentShards.ts", "silentForMs >= silenceMs", "false")
  ),
  "longest-log": {
    title: "a salvage takes the longest log of a group, whatever its last term",
    profile: "salvage",
    properties: [...wrongReply, "NeverAgain"],
    edits: [edit(salvage, "(log.lastTerm - best.lastTerm || log.index - best.index)", "log.index - best.index")]
  },
  "current-term": {
    title: "a salvage ranks the logs by their current terms",
    profile: "salvage",
    properties: [...wrongReply, "NeverAgain"],
    edits: [
      edit(salvage, "readonly lastTerm: Term", "readonly term: Term"),
      edit(salvage, "log.lastTerm - best.lastTerm", "log.term - best.term")
    ]
  },
  "directory-term": {
    title: "a data directory reports its current term as that of its last entry",
    profile: "salvage",
    properties: [...wrongReply, "NeverAgain"],
    edits: [edit("src/shell/startup/StoppedData.ts", "return { index, lastTerm,", "return { index, lastTerm: term,")]
  },
  "survivor-term": {
    title: "a survivor reports its current term as that of its last entry",
    profile: "salvage",
    properties: [...wrongReply, "NeverAgain"],
    edits: [edit(survivor, "lastTerm: termAt(log, lastIndex(log))", "lastTerm: applied.term")]
  },
  "stale-backup": {
    title: "a leader gives a backup without asking a quorum",
    profile: "rebuild",
    properties: ["BackupIsConfirmed"],
    edits: [edit(survivor, `replica.read("follower"`, `replica.read("stale"`)]
  },
  "unmarked-backup": {
    title: "a backup that no quorum has confirmed is not marked",
    profile: "rebuild",
    properties: ["BackupIsConfirmed"],
    edits: [edit(survivor, "isUnconfirmed: true", "isUnconfirmed: false")]
  },
  "stale-cut": {
    title: "a group's leader gives its part of a backup without asking a quorum",
    profile: "rebuild",
    properties: ["BackupIsConfirmed"],
    edits: [edit("src/shell/startup/HostedGroups.ts", `"linearizable"`, `"stale"`)]
  },
  "frozen-lost": {
    title: "a salvage loses a shard that is in flight",
    profile: "salvage",
    properties: [...wrongReply, "NeverAgain"],
    edits: [edit(salvage, "leaving.filter((l) => l.shard === shard)", "leaving.slice(0, 0)")]
  },
  "digest-too-early": {
    title: "a server hashes the state that it has when it learns the index of a comparison",
    profile: "contention",
    properties: ["NoFalseAlarm"],
    edits: [edit(comparisons, "steps.server.lastApplied !== index ||", "steps.server.lastApplied > index ||")]
  },
  "snapshot-drifts": {
    title: "a loaded snapshot adds a millisecond to each session's last use, which no client notices",
    profile: "unsharded",
    properties: ["NoFalseAlarm", "TrueStates"],
    edits: [edit("src/kv/Encoding.ts", "return { timeout, used, first,", "return { timeout, used: used + 1, first,")]
  },
  "local-listing": ofWatchRule("WA1", ...wrongReply, "ViewNeverBack"),
  // The mutant's empty shard has no ledger, so a first view that waits for an intent would only throw.
  "emptied-shard": withEdit(
    ofWatchRule("WA2", "ViewCatchesUp", "ViewIsReal", "ViewNeverBack", "NoEventIsMissed"),
    edit(backlog, "Table.get(ledger!.intents, id)", "Table.get(ledger?.intents ?? Table.empty, id)")
  ),
  // The mutant also opens a watch of a shard that has already left, which would only throw.
  "silent-leaver": withEdit(
    ofWatchRule("WA3", "ViewCatchesUp", "NoEventIsMissed"),
    edit("src/shell/watch/Hub.ts", `Open(read.index, seen) === "end"`, "seen.content === undefined")
  ),
  // The library also leaves a server that sends no keepalives, so only a subscriber notices this one.
  "ignored-probe": ofWatchRule("WA4", "NoEventIsMissed"),
  "local-probe": ofWatchRule("WA5", "ViewCatchesUp"),
  "early-listing": {
    ...ofWatch(
      "a listing does not wait for the intents of a committed transaction",
      wrongReply,
      edit(backlog, "backlog.intents.push(id)", "void id")
    ),
    profile: "contention"
  },
  "torn-view": ofWatch(
    "the library shows each part as a view",
    ["ViewIsReal"],
    edit("src/client/ShardWatch.ts", "if (!isLast) return", "if (!isLast && changes.length === 0) return")
  ),
  "quiet-restore": ofWatch(
    "the library does not say restored",
    ["ViewNeverBack"],
    edit(prefixView, "this.#isRestored = true", "void 0")
  ),
  "lost-changes": ofWatch(
    "an update reports only one of its changes",
    ["UpdatesFit"],
    edit(prefixView, "changes, restored }", "changes: isFirst ? changes : changes.slice(-1), restored }")
  ),
  "no-resume": ofWatch(
    "a server forgets a watcher whose connection was full",
    ["ViewCatchesUp"],
    edit("src/shell/watch/serveWatches.ts", "hub.resume(watcher)", "")
  ),
  "endless-silence": ofWatch(
    "the library waits for ever for a server that was stopped",
    ["ViewCatchesUp"],
    edit("src/client/RemoteWatches.ts", "silentIntervals >= maxSilentIntervals", "false")
  ),
  "paused-subscriber": ofWatch(
    "a subscriber with a full connection gets merged changes, as a watcher does",
    ["NoEventIsMissed"],
    edit("src/shell/watch/Watcher.ts", " && !this.isSubscriber", ""),
    edit("src/shell/resp/Subscriptions.ts", "return true", "return !pushes.isFull"),
    edit(
      "src/shell/resp/RangeWatch.ts",
      "if (isOpen) return this.#sink.send(part)",
      "if (isOpen) return this.#sink.send(part) || !setTimeout(() => this.#handle?.resume(), 2000)"
    )
  ),
  "unnoted-expiry": ofWatch(
    "a server does not note the expiries of an entry",
    ["NoEventIsMissed"],
    edit("src/shell/watch/Events.ts", "ends.least < time || flushed", "flushed")
  ),
  "compared-events": ofWatch(
    "a subscriber hears of expiries and of the differences between views, and so not of a key that changes back",
    ["NoEventIsMissed"],
    edit("src/shell/watch/Feed.ts", "new Leg(cohort, to, to,", "new Leg(cohort, from, to,"),
    edit("src/shell/watch/EventQueue.ts", "removedKeys(event) : [event]", "removedKeys(event) : []")
  ),
  "silent-gap": ofWatch(
    "a subscriber's connection stays open when its watch ends",
    ["NoEventIsMissed"],
    edit("src/shell/resp/Subscriptions.ts", "end: () => this.#connection.pushes.close()", "end: () => {}")
  ),
  "listed-voters": {
    title: "a log takes its first voters from the cluster file at each start",
    profile: "edit",
    // `MayCampaign` still keeps a server with a record from asking those voters, so the cluster may only lack a leader.
    properties: [...lostLog, "Available"],
    edits: [listedVoters]
  },
  "mixed-logs": {
    title: "a log takes entries from a log that began elsewhere",
    profile: "stray",
    properties: lostLog,
    edits: [acceptsAll]
  },
  "no-origins": {
    title: "an edit of the cluster file lets servers that lack acknowledged writes elect a leader",
    profile: "edit",
    properties: lostLog,
    edits: [listedVoters, acceptsAll]
  },
  "refused-joiner": {
    title: "an empty log refuses the leader that adds it",
    profile: "growth",
    properties: ["NoFalseRefusal"],
    edits: [
      edit("src/shell/replica/OriginKeeper.ts", "Accepts(this.#origin, theirs)", "`${this.#origin}` === `${theirs}`")
    ]
  }
}
