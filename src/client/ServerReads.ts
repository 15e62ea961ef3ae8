/**
 * A server's reads of one shard, for its clients. Its own replica serves them if it can. Two things can stop such a
 * read, and each costs a bounded number of steps: a key that is due to expire, and an intent.
 */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import type { Operation, Response } from "../kv/Map.ts"
import type { ServerId } from "../raft/Server.ts"
import type { Shard } from "../shards/Configs.ts"
import { extraTimeoutMs } from "../wire/ReplyTimeouts.ts"
import { now } from "../wire/Timer.ts"
import { notDone } from "./Gateway.ts"
import type { Refusal } from "./Gateway.ts"
import { attemptTimeout, isLocked } from "./Leader.ts"
import type { MakeLeader } from "./Leader.ts"
import { perShard } from "./perShard.ts"
import { afterEntry, isReadMode } from "./ReadMode.ts"
import type { InternalReadMode } from "./ReadMode.ts"
import { unlockedKey } from "./Reservations.ts"
import type { Reserve } from "./Reservations.ts"
import { errorReplyOf } from "./Servers.ts"
import type { Classified, Servers, Values } from "./Servers.ts"

export interface ServerReadsOptions {
  readonly servers: Servers["Service"]
  /** This server. */
  readonly own: ServerId
  readonly clock: Clock.Clock
  readonly makeLeader: MakeLeader
  readonly execute: (operation: Operation, deadline: number) => Effect.Effect<Response, Refusal>
  readonly reserve: Reserve
}

/** Reads keys of one shard. */
export type ServerRead = (
  keys: ReadonlyArray<string>,
  deadline: number,
  mode?: InternalReadMode
) => Effect.Effect<Values, Refusal>

interface Read {
  readonly keys: ReadonlyArray<string>
  readonly mode: InternalReadMode
  readonly deadline: number
  /** Whether an entry that was proposed during this read has reached the shard. */
  readonly hasEntry: boolean
  /** When the read first met an intent. */
  readonly lockedAt?: number
  /** Whether the read has reserved its keys, or tried to. */
  readonly hasQueued?: true
}

/** A read retries for this long before it joins the leader's queue, which costs entries. Most intents end sooner. */
export const lockedReadMs = 12

const maxRetryDelayMs = 100

/** An operation that only advances the log time of the key's shard. No intent or reservation holds it up. */
export const entryFor = (key: string, shard: Shard | undefined): Operation => ({
  op: "get",
  key: unlockedKey(key, shard)
})

export const serverReads = ({ clock, execute, makeLeader, own, reserve, servers }: ServerReadsOptions): ServerRead => {
  const othersOf = perShard((shard: Shard | undefined) => makeLeader(null, shard))

  /** Whether one `get` in the log gives the same reply. */
  const isPlain = ({ keys, mode }: Read): boolean => keys.length === 1 && isReadMode(mode)

  const getByLog = ({ deadline, keys }: Read): Effect.Effect<Values, Refusal> =>
    Effect.map(execute({ op: "get", key: keys[0]! }, deadline), (value) => [value as string | null])

  /** An overdue key needs an entry, whose log time then decides the expiry of all keys (T5). */
  const onRefused = (read: Read, reason: string, cause: Classified = {}): Effect.Effect<Values, Refusal> => {
    if (now(clock) >= read.deadline || cause.kind === "reserved") return Effect.fail(notDone(reason, cause))
    if (isPlain(read) && cause.kind !== "overBudget") return getByLog(read)
    if (cause.kind !== "overdue") return Effect.fail(notDone(reason, cause))
    return Effect.flatMap(
      execute(entryFor(read.keys[0]!, servers.shardOf?.(read.keys[0]!)), read.deadline),
      () => readLocally({ ...read, hasEntry: true })
    )
  }

  const readRemotely = (read: Read): Effect.Effect<Values, Refusal> =>
    Effect.flatMap(
      othersOf(servers.shardOf?.(read.keys[0]!)).read(read.keys, read.mode, read.deadline, 0),
      ({ errorReply, kind, reply, trouble }) =>
        reply !== undefined
          ? Effect.succeed(reply)
          : kind === "locked"
          ? onLocked(read)
          : onRefused(read, trouble, { errorReply, kind })
    )

  const onLocked = (read: Read): Effect.Effect<Values, Refusal> => {
    const { deadline, hasEntry, hasQueued, keys, lockedAt = now(clock), mode } = read
    const waitedMs = now(clock) - lockedAt
    const pauseMs = Math.min(maxRetryDelayMs, Math.ceil(2 + waitedMs / 2))
    if (now(clock) + pauseMs >= deadline) return Effect.fail(notDone(isLocked, { kind: "locked" }))
    // A scan names no keys that it could reserve.
    if (waitedMs < lockedReadMs || hasQueued === true || mode === "scan")
      return Effect.delay(readLocally({ ...read, lockedAt }), pauseMs)
    if (isPlain(read)) return getByLog(read)
    return reserve(
      keys,
      "read",
      deadline,
      (id) => readLocally({ ...read, hasQueued: true, hasEntry: hasEntry || id !== undefined })
    )
  }

  const readLocally = (read: Read): Effect.Effect<Values, Refusal> =>
    Effect.suspend(() => {
      const { deadline, hasEntry, keys, mode } = read
      const timeoutMs = Math.min(deadline - now(clock), attemptTimeout + extraTimeoutMs(keys.length))
      const localRead = servers.look?.(own, keys, hasEntry ? afterEntry(mode) : mode, timeoutMs)
      if (localRead === undefined) return onRefused(read, "reads only by its log")
      return Effect.flatMap(localRead, (result) => {
        if (result.type === "replied") return Effect.succeed(result.reply)
        if (result.type === "refused")
          return onRefused(read, result.reason, { kind: result.kind, errorReply: errorReplyOf(result.reason) })
        return result.type === "busy" && result.locked === true ? onLocked(read) : readRemotely(read)
      })
    })

  return (keys, deadline, mode = "linearizable") => readLocally({ keys, mode, deadline, hasEntry: false })
}

/** A read has no effect, so its outcome is never unknown, even if the outcome of an entry that it needed is. */
export const asNotDone = (refusal: Refusal): Refusal =>
  refusal._tag === "Unavailable" ? refusal : notDone(refusal.reason ?? refusal.message)
