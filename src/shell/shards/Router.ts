/**
 * Routes a client's request to the group that owns its shard, and decides the reply if that group is not in this
 * process.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Queue from "effect/Queue"
import * as Random from "effect/Random"
import { kindOf, readModeOf, timeOf } from "../../client/ReadMode.ts"
import type { InternalReadMode } from "../../client/ReadMode.ts"
import { isConverted, isDoubted } from "../../client/Servers.ts"
import type { Answer, Values } from "../../client/Servers.ts"
import type { Request } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import type { Index, ServerId } from "../../raft/Server.ts"
import { Read } from "../../shards/Access.ts"
import type { Obstacle, Seen } from "../../shards/Access.ts"
import { holderOf } from "../../shards/Configs.ts"
import type { GroupId, Shard } from "../../shards/Configs.ts"
import { RecoverIntent, RecoverRecord } from "../../shards/Coordinator.ts"
import type { Coordinator } from "../../shards/Coordinator.ts"
import { Look, serves } from "../../shards/Group.ts"
import type { TransactionRequest, Vote } from "../../shards/Intents.ts"
import type { GroupReply, GroupState } from "../../shards/Machine.ts"
import { firstHoldMs, isWellFormed } from "../../shards/Transactions.ts"
import { KeyQueue } from "../queueing/KeyQueue.ts"
import type { Blocked } from "../queueing/KeyQueue.ts"
import type { ConfigCache } from "./ConfigCache.ts"
import type { GroupReplica, MigrationDriver } from "./MigrationDriver.ts"

export interface RouterOptions {
  readonly catalogue: ConfigCache
  /** Of the groups in this process. */
  readonly here: ReadonlyMap<GroupId, Pick<MigrationDriver, "replica" | "seen">>
  /** The servers of each group. */
  readonly groups: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>
  /** Whether shards may be converted to intents now. Absent: always. */
  readonly converts?: () => boolean
}

/** Who had the shard before group `g` was to have it, as of configuration `num`. */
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
  // Every request comes this way.
  let { latest } = catalogue
  for (const [g, { seen }] of here) {
    const state = seen()?.state
    if (state === undefined) continue
    if (serves(state, g, shard)) return g
    // After a start its groups may know of more than the process has heard of.
    if (state.config.num > latest.num) latest = state.config
  }
  const holder = holderOf(latest, shard)
  const config = holder === null ? undefined : here.get(holder)?.seen()?.state.config
  if (config === undefined) return holder
  // It isn't there yet, or the group isn't in the configuration.
  const known = holderOf(config, shard)
  return known === holder ? holderBefore(catalogue, shard, holder!, config.num) : known
}

/** A transaction that has left an intent or a record, and the time that its coordinator has to remove that. */
export interface Unfinished {
  readonly recovery: Coordinator
  readonly timeoutMs: number
}

/** Puts what clients want to the group that has the shard, if that is in this process. */
export interface Router {
  readonly ask: (request: Request, patience: number | undefined, shard: Shard) => Effect.Effect<Answer>
  readonly transact: (request: TransactionRequest, patience: number | undefined, shard: Shard) => Effect.Effect<Answer<Vote>>
  /** What these keys of the shard have, without an entry of the log. */
  readonly look: (keys: ReadonlyArray<string>, mode: InternalReadMode, shard: Shard) => Effect.Effect<Answer<Values>>
  /** The same by a plain call, if the group in this process can say it; else `undefined` is told, and `look` finds out. */
  readonly glance: (keys: ReadonlyArray<string>, mode: InternalReadMode, tell: (values: Values | undefined) => void, shard: Shard) => void
  /** What has blocked a request: an intent, or a key that the lock protocol has locked. */
  readonly locked: Queue.Dequeue<Unfinished | string>
  /** The intents and records in the groups that this server leads. */
  readonly unfinished: () => ReadonlyArray<Unfinished>
}

/** What is to be seen of these keys by this mode; `undefined`: the group hasn't the shard. */
const seeIn = (g: GroupId, shard: Shard, keys: ReadonlyArray<string>, mode: InternalReadMode) =>
(state: GroupState, _: Index, elapsed: number): Seen | undefined => {
  const kv = Look(state, g, shard)
  const reading = state.time + elapsed + (Table.get(state.ahead, shard) ?? 0)
  return kv && Read({ kv, ledger: Table.get(state.shards, shard)?.ledger }, timeOf(mode, kv.time, reading), keys, kindOf(mode))
}

const unfinishedIn = ({ shards }: GroupState): ReadonlyArray<Unfinished> =>
  [...Table.walk(shards)].flatMap(([shard, { ledger }]) => ledger === undefined ? [] : [
    ...Array.from(Table.walk(ledger.intents), ([id, { timeoutMs }]) => ({ recovery: RecoverIntent(id, shard), timeoutMs })),
    ...Array.from(Table.walk(ledger.records), ([id, others]) => ({ recovery: RecoverRecord(id, others), timeoutMs: firstHoldMs }))
  ])

const malformed: Answer<never> = { type: "refused", reason: "ERR names of locks between shards are the servers' own" }
const olderServers: Answer<never> = { type: "refused", reason: "ERR a server runs an earlier version, without intents: upgrade all first" }

/** So many keys are remembered; of more, those that are still locked will be wanted again. */
const remembered = 1000

export const route = Effect.fnUntraced(function*(options: RouterOptions): Effect.fn.Return<Router> {
  const { converts, groups, here } = options
  const locked = yield* Queue.dropping<Unfinished | string>(remembered)
  const queue = new KeyQueue(yield* Clock.Clock, (shard) =>
    Effect.sync(() => {
      const found = near(shard)
      return found !== undefined && here.get(found.g)!.seen()?.leader === found.replica.id
    }))

  /** Not here: one of the servers of that group knows who leads it. */
  const elsewhere = (shard: Shard): Effect.Effect<Answer<never>> => {
    const g = whereIs(options, shard)
    const servers = g === null ? [] : groups.get(g) ?? []
    if (servers.length === 0) return Effect.succeed({ type: "elsewhere", server: null })
    return Effect.map(Random.nextIntBetween(0, servers.length, { halfOpen: true }), (n) => ({ type: "elsewhere", server: servers[n]! }))
  }

  /** A transaction that has one of the keys is soon over, or has to be recovered. */
  const obstructed = (shard: Shard, obstacle: Obstacle): Effect.Effect<Answer<never>> => {
    if (obstacle.status === "RESERVED") return Effect.succeed({ type: "refused", reason: isConverted })
    const { by } = obstacle
    const blockers = "id" in by ? [{ recovery: RecoverIntent(by.id, shard), timeoutMs: by.timeoutMs }] : by.slice(0, remembered)
    return Effect.as(Queue.offerAll<Unfinished | string, never>(locked, blockers), { type: "busy", locked: true })
  }

  /** A reply that is no result of the request. */
  const notTaken = (shard: Shard, reply: GroupReply): Effect.Effect<Answer<never> | Blocked> => {
    if (reply.status !== "LOCKED" && reply.status !== "RESERVED") return elsewhere(shard)
    const answer = obstructed(shard, reply)
    return reply.status === "LOCKED" && "id" in reply.by ? Effect.as(answer, { type: "blocked", by: reply.by.id }) : answer
  }

  /** Only a request with keys can be blocked. */
  const inTurn = <R>(shard: Shard, request: Request | TransactionRequest, propose: Effect.Effect<Answer<R> | Blocked>): Effect.Effect<Answer<R>> =>
    request.type === "command" || "swap" in request ? queue.submit(shard, request, propose) : propose as Effect.Effect<Answer<R>>

  const voted = (shard: Shard, request: TransactionRequest, answer: Answer<GroupReply>): Effect.Effect<Answer<Vote> | Blocked> => {
    if (answer.type !== "replied") return Effect.succeed(answer)
    if (answer.reply.status !== "VOTED") return notTaken(shard, answer.reply)
    if (request.type === "commit" || request.type === "abort") queue.ended(shard, request.id)
    return Effect.succeed({ type: "replied", reply: answer.reply.vote })
  }

  const told = (shard: Shard, answer: Answer<GroupReply>): Effect.Effect<Answer | Blocked> => {
    if (answer.type !== "replied") return Effect.succeed(answer)
    const { reply } = answer
    switch (reply.status) {
      case "OPENED":
      case "OK":
      case "STALE":
      case "SESSION_EXPIRED":
        return Effect.succeed({ type: "replied", reply })
      default:
        return notTaken(shard, reply)
    }
  }

  /** The group that has the shard, if it is in this process. */
  const near = (shard: Shard): { readonly g: GroupId; readonly replica: GroupReplica } | undefined => {
    const g = whereIs(options, shard)
    const replica = g === null ? undefined : here.get(g)?.replica
    return replica && { g: g!, replica }
  }

  return {
    locked,
    unfinished: () =>
      [...here.values()].flatMap(({ replica, seen }) => seen()?.leader === replica.id ? unfinishedIn(seen()!.state) : []),
    transact: (request, patience, shard) =>
      Effect.suspend(() => {
        const found = near(shard)
        if (found === undefined) return elsewhere(shard)
        const ledger = Table.get(here.get(found.g)!.seen()?.state.shards ?? Table.empty, shard)?.ledger
        if (ledger === undefined && converts?.() === false) return Effect.succeed(olderServers)
        const asked = found.replica.ask({ type: "transact", shard, request }, patience)
        return inTurn(shard, request, Effect.flatMap(asked, (answer) => voted(shard, request, answer)))
      }),
    ask: (request, patience, shard) =>
      Effect.suspend(() => {
        if (request.type === "command" && !isWellFormed(request.operation)) return Effect.succeed(malformed)
        const found = near(shard)
        if (found === undefined) return elsewhere(shard)
        return inTurn(shard, request, Effect.flatMap(found.replica.ask({ type: "serve", shard, request }, patience), (answer) => told(shard, answer)))
      }),
    look: (keys, mode, shard) =>
      Effect.suspend(() => {
        const found = near(shard)
        if (found === undefined) return elsewhere(shard)
        return Effect.flatMap(found.replica.read(readModeOf(mode), seeIn(found.g, shard, keys, mode)), (answer): Effect.Effect<Answer<Values>> =>
          answer.type !== "replied" ? Effect.succeed(answer)
            : answer.reply === undefined ? elsewhere(shard)
            : answer.reply === "overdue" ? Effect.succeed({ type: "refused", reason: isDoubted })
            : "status" in answer.reply ? obstructed(shard, answer.reply)
            : Effect.succeed({ type: "replied", reply: answer.reply }))
      }),
    glance: (keys, mode, tell, shard) => {
      const found = near(shard)
      if (found === undefined) return tell(undefined)
      const see = seeIn(found.g, shard, keys, mode)
      found.replica.glance(readModeOf(mode), (...state): Values | undefined => {
        const seen = see(...state)
        return seen === undefined || seen === "overdue" || "status" in seen ? undefined : seen
      }, tell)
    }
  }
})
