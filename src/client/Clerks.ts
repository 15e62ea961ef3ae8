/**
 * Clerks for callers without sessions, such as Redis clients: each command is done by a clerk that has nothing else to do,
 * so it takes effect once, through failovers too, for as long as this process lives. All of them know who leads as soon as
 * one does. The clerk that was free last has the next command, so there are no more sessions in use than commands under
 * way; the others expire, and their clerks, who are nearly nothing, open new ones when they are needed again.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Semaphore from "effect/Semaphore"
import { keysOf } from "../kv/Map.ts"
import type { Operation, Response, Swap } from "../kv/Map.ts"
import type { ServerId } from "../raft/Server.ts"
import type { Shard } from "../shards/Configs.ts"
import { performer, usualPatience, usualSessionTimeout } from "./Clerk.ts"
import type { ClerkOptions, Perform } from "./Clerk.ts"
import { attemptTimeout, leaders, transferTime } from "./Leader.ts"
import { CurrentLimits } from "./CurrentLimits.ts"
import { Gateway, notDone } from "./Gateway.ts"
import type { Refusal } from "./Gateway.ts"
import { perShard, shardOfAll } from "./perShard.ts"
import { isReadMode } from "./ReadMode.ts"
import type { InternalReadMode } from "./ReadMode.ts"
import { isConverted, isDoubted, Servers } from "./Servers.ts"
import type { Answer, Values } from "./Servers.ts"
import { transactions } from "./Transactions.ts"
import { withinLimits } from "./withinLimits.ts"
import { extraTimeoutMs } from "../wire/ReplyTimeouts.ts"
import { now } from "../wire/Timer.ts"

/** Commands under way at a time, on each shard where the map is shared out; more of them wait. Each has a session, which all servers keep. */
const most = 1_024

/** `first`: who is asked first, since it is nearest. */
export const layerClerks = (first: ServerId, options: ClerkOptions = {}): Layer.Layer<Gateway, never, Servers> =>
  Layer.effect(Gateway, make(first, options))

const make = Effect.fnUntraced(function*(
  first: ServerId,
  { patience: usual = usualPatience, sessionTimeout }: ClerkOptions
): Effect.fn.Return<Gateway["Service"], never, Servers> {
  const servers = yield* Servers
  const clock = yield* Clock.Clock
  const limits = yield* CurrentLimits
  const makeLeader = yield* leaders
  /** One for each, so that a shard whose servers don't answer holds up no commands on the others. */
  const poolOf = perShard((shard) => {
    const leader = withinLimits(makeLeader(first, shard), limits)
    const idle: Array<Perform> = []
    return { places: Semaphore.makeUnsafe(most), idle, leader, make: () => performer(leader, clock, sessionTimeout, limits) }
  })

  const executeAt = (shard: Shard | undefined, operation: Operation, deadline: number): Effect.Effect<Response, Refusal> => {
    const { idle, make, places } = poolOf(shard)
    return places.withPermit(Effect.suspend(() => {
      const perform = idle.pop() ?? make()
      return Effect.ensuring(perform(operation, deadline), Effect.sync(() => idle.push(perform)))
    }))
  }

  const execute: Gateway["Service"]["execute"] = (operation, patience = usual) =>
    Effect.suspend((): Effect.Effect<Response, Refusal> => {
      const deadline = now(clock) + patience + transferTime(operation)
      const shard = shardOfAll(keysOf(operation), servers)
      return shard === null ? several.swap(operation as Swap, deadline) : executeAt(shard, operation, deadline)
    })

  /** Whom to ask when the nearest server can't say. */
  const othersOf = perShard((shard) => makeLeader(null, shard))

  const lookElsewhere = (keys: ReadonlyArray<string>, shard: Shard | undefined, deadline: number, mode: InternalReadMode): Effect.Effect<Values, Refusal> =>
    Effect.flatMap(othersOf(shard).look(keys, mode, deadline), ({ reply, trouble }) =>
      reply === undefined ? lookInLog(keys, deadline, trouble, mode) : Effect.succeed(reply))

  /** Beside older programs the log says the same, of one key at a time. So it does when a key may have ended; then all can be seen. */
  const lookInLog = (keys: ReadonlyArray<string>, deadline: number, trouble: string, mode: InternalReadMode): Effect.Effect<Values, Refusal> => {
    const left = deadline - now(clock)
    const isPlain = keys.length === 1 && isReadMode(mode) && !trouble.includes(isConverted)
    if (left <= 0 || (!isPlain && !trouble.includes(isDoubted))) return Effect.fail(notDone(trouble))
    const first = execute({ op: "get", key: keys[0]! }, left)
    return isPlain
      ? Effect.map(first, (value) => [value as string | null])
      : Effect.flatMap(first, () => look(keys, deadline - now(clock), mode))
  }

  const lookAt = (
    keys: ReadonlyArray<string>,
    shard: Shard | undefined,
    deadline: number,
    mode: InternalReadMode = "linearizable"
  ): Effect.Effect<Values, Refusal> => {
    const near = servers.look?.(first, keys, mode, Math.min(deadline - now(clock), attemptTimeout + extraTimeoutMs(keys.length)))
    return Effect.flatMap(near ?? Effect.succeed<Answer<Values>>({ type: "refused", reason: "reads only by its log" }), (answer) => {
      switch (answer.type) {
        case "replied":
          return Effect.succeed(answer.reply)
        case "refused":
          return lookInLog(keys, deadline, answer.reason, mode)
        default:
          return lookElsewhere(keys, shard, deadline, mode)
      }
    })
  }

  const several = yield* transactions<Refusal>({
    execute: (operation, deadline) => executeAt(shardOfAll(keysOf(operation), servers)!, operation, deadline),
    look: (keys, deadline, mode) => lookAt(keys, servers.shardOf!(keys[0]!), deadline, mode),
    shardOf: (key) => servers.shardOf!(key)!,
    leaderOf: servers.transact === undefined ? undefined : (shard) => poolOf(shard).leader,
    sessionTimeoutMs: sessionTimeout ?? usualSessionTimeout,
    notDone: (_, reason) => notDone(reason),
    unknown: (_, reason) => ({ _tag: "OutcomeUnknown", message: `outcome unknown: ${reason}`, reason })
  })

  const look: Gateway["Service"]["look"] = (keys, patience = usual, mode) =>
    Effect.suspend((): Effect.Effect<Values, Refusal> => {
      if (keys.length === 0) return Effect.succeed([])
      const shard = shardOfAll(keys, servers)
      const deadline = now(clock) + patience
      return shard === null ? several.look(keys, deadline, mode) : lookAt(keys, shard, deadline, mode)
    })

  return Gateway.of({
    execute,
    look,
    free: (key) => Effect.suspend(() => several.free(key, now(clock) + usual)),
    recover: several.recover
  })
})
