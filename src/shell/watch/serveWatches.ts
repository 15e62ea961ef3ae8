/**
 * The watches of a server: their limits, and a `Hub` for each replica that has watchers. A `Feed` leads a shard's
 * watchers along a `Leg` to the latest view, in a `Cohort`. A round therefore costs as much as the changed keys and the
 * watchers that they concern. A watcher whose connection is full leaves its cohort at the first part that it misses,
 * and cohorts that reach the same view are merged.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type * as Scope from "effect/Scope"
import type { Answer } from "../../client/Servers.ts"
import { keepaliveMs } from "../../client/WatchEvents.ts"
import type { Watch, WatchHandle, WatchSink } from "../../client/WatchEvents.ts"
import { now } from "../../wire/Timer.ts"
import { Budget } from "../Budget.ts"
import { startTask } from "../../wire/Tasks.ts"
import { dropReporter } from "./dropReporter.ts"
import { Hub, tickMs } from "./Hub.ts"
import type { HubOptions } from "./Hub.ts"
import { keepIndexes } from "./keepIndexes.ts"
import { endLaggards, retainedShare } from "./retention.ts"
import { Watcher } from "./Watcher.ts"
import { watchLimits } from "./watchLimits.ts"
import type { WatchLimits } from "./watchLimits.ts"
import { watchMetrics } from "./WatchMetrics.ts"
import type { WatchedReplica, WatchSource } from "./WatchSource.ts"
import { Worker } from "./Worker.ts"
import type { Task } from "./Worker.ts"

const refuse = (sink: WatchSink, answer: Answer<never>): WatchHandle => {
  sink.end(answer)
  return { resume() {}, close() {} }
}

/** An answer that sends the client to another server. */
const notHere = (reason: string): Answer<never> => ({ type: "notLeader", leader: null, reason })

/** Serves watches until the scope closes. While there are none, only the indexes are kept. */
export const serveWatches = Effect.fnUntraced(function*<State>(
  source: WatchSource<State>,
  limits: WatchLimits = watchLimits()
): Effect.fn.Return<Watch, never, Scope.Scope> {
  const clock = yield* Clock.Clock
  const runSync = Effect.runSyncWith(yield* Effect.context<never>())
  const budget = yield* Budget
  const reportDrop = yield* dropReporter
  const worker = new Worker(clock)
  const options: HubOptions = {
    ...source,
    limits,
    worker,
    indexOf: yield* keepIndexes(source.stores),
    now: () => now(clock),
    elsewhere: (shard) => runSync(source.elsewhere(shard))
  }
  const hubs = new Map<WatchedReplica<State>, Hub<State>>()
  /** The replicas that report their entries. That cannot be cancelled, so it outlasts a hub. */
  const followed = new WeakSet<WatchedReplica<State>>()
  const watchers = new Set<Watcher>()
  const hasWatchers = Latch.makeUnsafe(false)
  let isStopped = false
  let measureAt = 0
  let retained = 0

  const retain = (bytes: number): void => {
    budget.take(bytes)
    budget.release(retained)
    retained = bytes
  }

  const follow = (replica: WatchedReplica<State>): void => {
    followed.add(replica)
    replica.onApplied((index, _, applied) => hubs.get(replica)?.applied(index, applied))
  }

  function* measure(): Task {
    const feeds = [...hubs.values()].flatMap((hub) => [...hub.feeds.values()])
    const bytes = yield* endLaggards(watchers, feeds, retainedShare * budget.limit)
    retain(watchers.size === 0 ? 0 : Math.ceil(bytes))
    measureAt = now(clock) + keepaliveMs - tickMs
  }

  const tick = Effect.sync(() => {
    for (const hub of hubs.values()) hub.tick()
    if (now(clock) < measureAt) return
    measureAt = Infinity
    worker.add(measure())
  })

  const endAll = (reason: string): void => watchers.forEach((watcher) => watcher.end(notHere(reason)))
  const recover = (defect: unknown): Effect.Effect<void> => {
    endAll("the watch has ended after an internal error")
    measureAt = 0
    return Effect.logError("all watches have ended after an internal error", defect)
  }

  yield* Effect.addFinalizer(() =>
    Effect.sync(() => {
      isStopped = true
      endAll("the server stops")
    })
  )
  for (const step of [worker.step, Effect.andThen(hasWatchers.await, Effect.delay(tick, tickMs))])
    yield* startTask(Effect.forever(Effect.catchDefect(step, recover), { disableYield: true }), "watch delivery")

  return (request, sink) => {
    const { prefix, shard = 0 } = request
    if (isStopped) return refuse(sink, notHere("the server stops"))
    if (prefix.length > limits.prefixBytes)
      return refuse(sink, { type: "refused", reason: `ERR prefix of more than ${limits.prefixBytes} bytes` })
    const replica = source.replicaOf(shard)
    if (replica === undefined) return refuse(sink, options.elsewhere(shard))
    if (watchers.size >= limits.watches) {
      watchMetrics.refused++
      return refuse(sink, notHere(`the server has its limit of ${limits.watches} watches`))
    }
    if (!followed.has(replica)) follow(replica)
    const hub = hubs.get(replica) ?? new Hub(replica, options)
    const watcher = new Watcher(request, sink, (lag) => {
      if (lag !== undefined) reportDrop(`the watch of ${JSON.stringify(prefix.slice(0, 64))} ${lag}`)
      watchers.delete(watcher)
      watchMetrics.open--
      if (hub.remove(watcher)) hubs.delete(replica)
      if (watchers.size > 0) return
      hasWatchers.closeUnsafe()
      retain(0)
    })
    hubs.set(replica, hub)
    watchers.add(watcher)
    watchMetrics.open++
    hasWatchers.openUnsafe()
    hub.open(watcher)
    return {
      resume: () => {
        watcher.held = watcher.fullSince = undefined
        hub.resume(watcher)
      },
      close: () => watcher.close()
    }
  }
})
