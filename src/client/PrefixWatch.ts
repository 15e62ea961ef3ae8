/** Listing and watching a prefix, in all shards that can have its keys. */
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Random from "effect/Random"
import type * as Scope from "effect/Scope"
import type { Shard } from "../shards/Configs.ts"
import { tagOf } from "../shards/shardOf.ts"
import { startTask } from "../wire/Tasks.ts"
import { now } from "../wire/Timer.ts"
import { Unavailable, usualPatience } from "./Clerk.ts"
import type { ClerkOptions } from "./Clerk.ts"
import { PrefixView } from "./PrefixView.ts"
import type { WatchUpdate } from "./PrefixView.ts"
import { Servers } from "./Servers.ts"
import { followShard } from "./ShardWatch.ts"
import type { WatchContext } from "./ShardWatch.ts"

/** While a watch is disconnected, its entries may be stale. */
export type WatchStatus = { readonly connected: true } | { readonly connected: false; readonly reason: string }

export interface WatchOptions {
  /** Called when the watch loses a server, and when it has caught up again. An exception ends the watch. */
  readonly onStatus?: ((status: WatchStatus) => void) | undefined
}

/** Waits for the next update. One caller at a time may run it. */
export type NextUpdate = Effect.Effect<WatchUpdate, Unavailable>

export interface PrefixWatches {
  readonly list: (prefix: string) => Effect.Effect<Map<string, string>, Unavailable>
  /** Starts a watch, which lasts as long as the scope. */
  readonly open: (prefix: string, options?: WatchOptions) => Effect.Effect<NextUpdate, never, Scope.Scope>
}

/** The shards that can have keys with this prefix. `undefined` stands for the unsharded store. */
const shardsOf = (servers: Servers["Service"], prefix: string): ReadonlyArray<Shard | undefined> => {
  const sharding = servers.sharding?.()
  if (sharding === undefined) return [undefined]
  if (sharding.hashTags && tagOf(prefix) !== prefix) return [servers.shardOf!(prefix)]
  return Array.from({ length: sharding.shards }, (_, n) => n + 1)
}

const openWatch = Effect.fnUntraced(function*(
  context: WatchContext,
  { mode, patience, prefix }: { readonly prefix: string; readonly mode: "watch" | "once"; readonly patience: number },
  { onStatus }: WatchOptions = {}
): Effect.fn.Return<NextUpdate, never, Scope.Scope> {
  const notDone = (reason: string) => new Unavailable({ operation: { op: "get", key: prefix }, reason })
  if (context.servers.watch === undefined) return Effect.fail(notDone("these servers have no watches"))

  const view = new PrefixView()
  const changed = Latch.makeUnsafe(false)
  /** The shards whose first listing is outstanding. */
  let unlisted = new Set<Shard | undefined>()
  /** The shards that have lost their server since a listing, each with the reason. */
  const disconnected = new Map<Shard | undefined, string>()
  let hasListed = false
  let isConnected = true
  let failure: Cause.Cause<Unavailable> | undefined

  const fail = (cause: Cause.Cause<Unavailable>): void => {
    failure ??= cause
    changed.openUnsafe()
  }

  const reportStatus = (): void => {
    const [reason] = disconnected.values()
    const status: WatchStatus = reason === undefined ? { connected: true } : { connected: false, reason }
    if (!hasListed || status.connected === isConnected) return
    isConnected = status.connected
    try {
      onStatus?.(status)
    } catch (error) {
      fail(Cause.die(error))
    }
  }

  const follow = (shard: Shard | undefined, deadline: number): Effect.Effect<"done" | "sharded", string> =>
    followShard(context, { prefix, shard, mode }, deadline, {
      onView: (shardView) => {
        view.apply(shard, shardView)
        unlisted.delete(shard)
        disconnected.delete(shard)
        hasListed ||= unlisted.size === 0
        reportStatus()
        changed.openUnsafe()
      },
      onDisconnect: (reason) => {
        disconnected.set(shard, reason)
        reportStatus()
      }
    })

  const followAll = (deadline: number): Effect.Effect<void, string> =>
    Effect.suspend(() => {
      const shards = shardsOf(context.servers, prefix)
      unlisted = new Set(shards)
      const all = Effect.forEach(shards, (shard) => follow(shard, deadline), { concurrency: "unbounded" })
      return Effect.flatMap(all, ([outcome]) => {
        if (outcome !== "sharded") return Effect.void
        return hasListed ? Effect.fail("a sharded cluster has replaced the watched one") : followAll(deadline)
      })
    })

  yield* followAll(now(context.clock) + patience).pipe(
    Effect.mapError(notDone),
    Effect.onError((cause) => Effect.sync(() => fail(cause))),
    Effect.ignore,
    startTask("watch of a prefix")
  )

  const next: NextUpdate = Effect.suspend(() => {
    if (failure !== undefined) return Effect.failCause(failure)
    // After a restore, the shards that have not listed again show a cluster that is gone.
    const isReady = hasListed && !(view.isRestored && disconnected.size > 0)
    const update = isReady ? view.take() : undefined
    if (update !== undefined) return Effect.succeed(update)
    changed.closeUnsafe()
    return Effect.flatMap(changed.await, () => next)
  })
  return next
})

export const prefixWatches = Effect.fnUntraced(function*(
  { patience = usualPatience }: ClerkOptions = {}
): Effect.fn.Return<PrefixWatches, never, Servers> {
  const context = { servers: yield* Servers, clock: yield* Clock.Clock, random: yield* Random.Random }
  return {
    list: (prefix) =>
      openWatch(context, { prefix, mode: "once", patience }).pipe(
        Effect.flatten,
        Effect.map(({ changes }) => new Map(changes.map(({ key, value }) => [key, value!]))),
        Effect.scoped
      ),
    open: (prefix, options) => openWatch(context, { prefix, mode: "watch", patience }, options)
  }
})
