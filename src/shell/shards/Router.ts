/**
 * Routes a client's request to the group that owns its shard, and decides the reply if that group is not in this
 * process.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Random from "effect/Random"
import { isValues } from "../../client/Frontend.ts"
import type { ReadKeys, ReadResult } from "../../client/Frontend.ts"
import { holdOf, kindOf, readModeOf, returnedOf, timeOf } from "../../client/ReadMode.ts"
import type { InternalReadMode } from "../../client/ReadMode.ts"
import { overdue, reserved } from "../../client/Servers.ts"
import type { Answer } from "../../client/Servers.ts"
import { keysOf, livesOf } from "../../kv/Map.ts"
import type { Operation } from "../../kv/Map.ts"
import type { Swap } from "../../kv/Map.ts"
import type { Request } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import type { ServerId } from "../../raft/Server.ts"
import { Read } from "../../shards/Access.ts"
import type { Obstacle, Seen } from "../../shards/Access.ts"
import { holderOf } from "../../shards/Configs.ts"
import type { GroupId, Shard } from "../../shards/Configs.ts"
import { RecoverIntent, RecoverRecord } from "../../shards/Coordinator.ts"
import type { Coordinator } from "../../shards/Coordinator.ts"
import { Look, serves } from "../../shards/Group.ts"
import type { TransactionRequest, Vote } from "../../shards/Intents.ts"
import type { GroupReply, GroupRequest, GroupState } from "../../shards/Machine.ts"
import { isScanName, partName } from "../../shards/KeyListing.ts"
import { firstHoldMs } from "../../shards/Ledger.ts"
import { isReserved } from "../../shards/LegacyLocks.ts"
import { Budget } from "../Budget.ts"
import { KeyQueue } from "../queueing/KeyQueue.ts"
import type { Blocked } from "../queueing/KeyQueue.ts"
import { Holds } from "../tracking/Holds.ts"
import { judged, TrackedKeys } from "../tracking/TrackedKeys.ts"
import { writtenInGroup } from "../tracking/writtenKeys.ts"
import type { Store, WatchSource } from "../watch/WatchSource.ts"
import type { ConfigCache } from "./ConfigCache.ts"
import { watchedGroup } from "./groupWatches.ts"
import type { GroupReplica, MigrationDriver } from "./MigrationDriver.ts"

export interface RouterOptions {
  readonly catalogue: ConfigCache
  /** The migration drivers of the groups in this process. */
  readonly here: ReadonlyMap<GroupId, Pick<MigrationDriver, "replica" | "seen">>
  /** The servers of each group. */
  readonly groups: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>
}

/** The group that held the shard before it was assigned to group `g`, as of configuration `num`. */
const holderBefore = (catalogue: ConfigCache, shard: Shard, g: GroupId, num: number): GroupId | null => {
  for (let n = num; n > 0; n--) {
    const config = catalogue.at(n)
    if (config !== undefined && holderOf(config, shard) !== g) return holderOf(config, shard)
  }
  return null
}

/**
 * The group that owns the shard, as far as this process knows; `null` if none does. A group may lag by several
 * configurations and still serve an outgoing shard, so local groups take precedence over the latest configuration.
 */
export const whereIs = ({ catalogue, here }: RouterOptions, shard: Shard): GroupId | null => {
  // This is a hot path: every request runs it.
  let { latest } = catalogue
  for (const [g, { seen }] of here) {
    const state = seen()?.state
    if (state === undefined) continue
    if (serves(state, g, shard)) return g
    // After a restart, a local group may be in a later configuration than the cache has.
    if (state.config.num > latest.num) latest = state.config
  }
  const holder = holderOf(latest, shard)
  const config = holder === null ? undefined : here.get(holder)?.seen()?.state.config
  if (config === undefined) return holder
  // The shard has not arrived yet, or the group has not applied that configuration.
  const known = holderOf(config, shard)
  return known === holder ? holderBefore(catalogue, shard, holder!, config.num) : known
}

/** A transaction that has left an intent or a record, and the time that its coordinator has to remove that. */
export interface Unfinished {
  readonly recovery: Coordinator
  readonly timeoutMs: number
}

/** Passes a client's request to the group that owns the shard, if that group is in this process. */
export interface Router {
  readonly ask: (request: Request, timeoutMs: number | undefined, shard: Shard) => Effect.Effect<Answer>
  readonly transact: (
    request: TransactionRequest,
    timeoutMs: number | undefined,
    shard: Shard
  ) => Effect.Effect<Answer<Vote>>
  /** Reads these keys of the shard without a log entry. */
  readonly read: ReadKeys<Shard>
  readonly holds: Holds
  readonly watchSource: WatchSource<GroupState>
  /** The obstacles that have blocked requests: intents, and keys that the lock protocol has locked. */
  readonly locked: Queue.Dequeue<Unfinished | string>
  /** The intents and records in the groups that this server leads. */
  readonly unfinished: () => ReadonlyArray<Unfinished>
}

/** The result of reading these keys in this mode; `undefined`: the group does not serve the shard. */
const readIn = (
  state: GroupState,
  elapsed: number,
  g: GroupId,
  shard: Shard,
  keys: ReadonlyArray<string>,
  mode: InternalReadMode
): Seen | undefined => {
  const kv = Look(state, g, shard)
  if (kv === undefined) return undefined
  const reading = state.time + elapsed + (Table.get(state.ahead, shard) ?? 0)
  return Read(
    { kv, ledger: Table.get(state.shards, shard)?.ledger },
    timeOf(mode, kv.time, reading),
    keys,
    kindOf(mode)
  )
}

const unfinishedIn = ({ shards }: GroupState): ReadonlyArray<Unfinished> =>
  [...Table.walk(shards)].flatMap(([shard, { ledger }]) =>
    ledger === undefined ? [] : [
      ...Array.from(
        Table.walk(ledger.intents),
        ([id, { timeoutMs }]) => ({ recovery: RecoverIntent(id, shard), timeoutMs })
      ),
      ...Array.from(
        Table.walk(ledger.records),
        ([id, others]) => ({ recovery: RecoverRecord(id, others), timeoutMs: firstHoldMs })
      )
    ]
  )

/**
 * The reply to a request of the lock protocol. The rules refuse one only in a converted shard, because old logs must
 * replay as they did. The router refuses it in every shard, so no new lock reaches a log.
 */
const refusedAsReserved: Effect.Effect<Answer<never>> = Effect.succeed(reserved)

/** Of the reserved names, a client may read those of a listing's pages, and may write none. */
const isUnreadable = (key: string): boolean => isReserved(key) && !isScanName(key)

const misusesReservedName = (operation: Operation): boolean => {
  if (operation.op === "get") return isUnreadable(operation.key)
  if (operation.op !== "swap") return keysOf(operation).some(isReserved)
  return keysOf(operation).some(isUnreadable)
    || [...operation.to, ...livesOf(operation)].some(([key]) => isReserved(key))
}

/** The capacity of the `locked` queue. A dropped key that stays locked is reported again by the next retry. */
const maxBlockers = 1000

export const route = Effect.fnUntraced(function*(options: RouterOptions): Effect.fn.Return<Router> {
  const { groups, here } = options
  const locked = yield* Queue.dropping<Unfinished | string>(maxBlockers)
  const queue = new KeyQueue(yield* Clock.Clock, (shard) =>
    Effect.sync(() => {
      const found = localGroup(shard)
      return found !== undefined && here.get(found.g)!.seen()?.leader === found.replica.id
    }))

  const [holds, random] = [new Holds(yield* Budget), yield* Random.Random]
  const tracked = new WeakMap<GroupReplica, TrackedKeys<GroupState, GroupReply>>()
  const trackedIn = (replica: GroupReplica): TrackedKeys<GroupState, GroupReply> => {
    if (!tracked.has(replica))
      tracked.set(replica, new TrackedKeys({ holds, random, onApplied: replica.onApplied!, writtenBy: writtenInGroup }))
    return tracked.get(replica)!
  }

  /** Submits the request to the group's log. */
  const propose = (
    replica: GroupReplica,
    entry: Extract<GroupRequest, { readonly shard: Shard }>,
    timeoutMs: number | undefined
  ): Effect.Effect<Answer<GroupReply>> => {
    const { request } = entry
    if (request.type !== "command" && !("swap" in request)) return replica.ask(entry, timeoutMs)
    const [field, operation] = request.type === "command" ? ["operation", request.operation] : ["swap", request.swap]
    const withSwap = (swap: Swap): typeof entry =>
      ({ ...entry, request: { ...request, [field]: swap } }) as typeof entry
    return replica.ask(judged(operation, entry, () => trackedIn(replica), withSwap), timeoutMs)
  }

  /** Redirects the client to a server of the owning group, which knows that group's leader. */
  const elsewhere = (shard: Shard): Effect.Effect<Answer<never>> => {
    const g = whereIs(options, shard)
    const servers = g === null ? [] : groups.get(g) ?? []
    if (servers.length === 0) return Effect.succeed({ type: "elsewhere", server: null })
    return Effect.map(
      Random.nextIntBetween(0, servers.length, { halfOpen: true }),
      (n) => ({ type: "elsewhere", server: servers[n]! })
    )
  }

  /** A transaction that holds one of the keys either finishes soon or needs recovery. */
  const obstructed = (shard: Shard, obstacle: Obstacle): Effect.Effect<Answer<never>> => {
    if (obstacle.status === "RESERVED") return refusedAsReserved
    const { by } = obstacle
    // A clear that waits for the shard's conversion names no lock. Any key of the shard starts that conversion.
    const blockers = "id" in by
      ? [{ recovery: RecoverIntent(by.id, shard), timeoutMs: by.timeoutMs }]
      : by.length === 0
      ? [partName(shard, 0, 0)]
      : by.slice(0, maxBlockers)
    return Effect.as(Queue.offerAll<Unfinished | string, never>(locked, blockers), { type: "busy", locked: true })
  }

  /** Handles a reply which says that the request was not executed. */
  const notExecuted = (shard: Shard, reply: GroupReply): Effect.Effect<Answer<never> | Blocked> => {
    if (reply.status !== "LOCKED" && reply.status !== "RESERVED") return elsewhere(shard)
    const result = obstructed(shard, reply)
    return reply.status === "LOCKED" && "id" in reply.by
      ? Effect.as(result, { type: "blocked", by: reply.by.id })
      : result
  }

  /** Only a command or a swap can be blocked. */
  const inTurn = <R>(
    shard: Shard,
    request: Request | TransactionRequest,
    propose: Effect.Effect<Answer<R> | Blocked>
  ): Effect.Effect<Answer<R>> =>
    request.type === "command" || "swap" in request
      ? queue.submit(shard, request, propose)
      : propose as Effect.Effect<Answer<R>>

  const voteReply = (
    shard: Shard,
    request: TransactionRequest,
    result: Answer<GroupReply>
  ): Effect.Effect<Answer<Vote> | Blocked> => {
    if (result.type !== "replied") return Effect.succeed(result)
    if (result.reply.status !== "VOTED") return notExecuted(shard, result.reply)
    if (request.type === "commit" || request.type === "abort") queue.ended(shard, request.id)
    return Effect.succeed({ type: "replied", reply: result.reply.vote })
  }

  const commandReply = (shard: Shard, result: Answer<GroupReply>): Effect.Effect<Answer | Blocked> => {
    if (result.type !== "replied") return Effect.succeed(result)
    const { reply } = result
    switch (reply.status) {
      case "OPENED":
      case "OK":
      case "STALE":
      case "SESSION_EXPIRED":
        return Effect.succeed({ type: "replied", reply })
      default:
        return notExecuted(shard, reply)
    }
  }

  const readResult = (shard: Shard, mode: InternalReadMode, seen: Seen | undefined): ReadResult => {
    if (seen === undefined) return Effect.suspend(() => elsewhere(shard))
    if (seen === "overdue") return Effect.succeed(overdue)
    return "status" in seen ? Effect.suspend(() => obstructed(shard, seen)) : returnedOf(mode, seen)
  }

  /** The group that has the shard, if it is in this process. */
  const localGroup = (shard: Shard): { readonly g: GroupId; readonly replica: GroupReplica } | undefined => {
    const g = whereIs(options, shard)
    const replica = g === null ? undefined : here.get(g)?.replica
    return replica && { g: g!, replica }
  }

  return {
    locked,
    holds,
    watchSource: {
      replicaOf: (shard) => {
        const found = localGroup(shard)
        return found && watchedGroup(found.g, found.replica)
      },
      stores: Effect.sync(() =>
        new Map(here.values().flatMap(({ seen }) => Table.walk<Shard, Store>(seen()?.state.shards ?? Table.empty)))
      ),
      elsewhere,
      onLocked: (keys) => keys.slice(0, maxBlockers).forEach((key) => Queue.offerUnsafe(locked, key))
    },
    unfinished: () =>
      [...here.values()].flatMap(({ replica, seen }) =>
        seen()?.leader === replica.id ? unfinishedIn(seen()!.state) : []
      ),
    transact: (request, timeoutMs, shard) =>
      Effect.suspend(() => {
        const found = localGroup(shard)
        if (found === undefined) return elsewhere(shard)
        // A request that is woken now follows this one in the log, and so need not wait for its reply.
        if (request.type === "commit" || request.type === "abort") queue.ended(shard, request.id)
        const proposal = propose(found.replica, { type: "transact", shard, request }, timeoutMs)
        return inTurn(shard, request, Effect.flatMap(proposal, (result) => voteReply(shard, request, result)))
      }),
    ask: (request, timeoutMs, shard) =>
      Effect.suspend(() => {
        if (request.type === "command" && misusesReservedName(request.operation)) return refusedAsReserved
        const found = localGroup(shard)
        if (found === undefined) return elsewhere(shard)
        return inTurn(
          shard,
          request,
          Effect.flatMap(
            propose(found.replica, { type: "serve", shard, request }, timeoutMs),
            (result) => commandReply(shard, result)
          )
        )
      }),
    read: (keys, mode, shard, callback) => {
      if (keys.some(isUnreadable)) return callback(refusedAsReserved)
      const found = localGroup(shard)
      if (found === undefined) return callback(Effect.suspend(() => elsewhere(shard)))
      found.replica.readThen(
        readModeOf(mode),
        (state, index, elapsed): ReadResult => {
          const [result, hold] = [
            readResult(shard, mode, readIn(state, elapsed, found.g, shard, keys, mode)),
            holdOf(mode)
          ]
          return hold === undefined || !isValues(result)
            ? result
            : trackedIn(found.replica).read(hold, keys, shard, Look(state, found.g, shard)!, index)
        },
        (answer) => callback(answer.type === "replied" ? answer.reply : Effect.succeed(answer))
      )
    }
  }
})
