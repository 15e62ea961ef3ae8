/** Counts and logs the watchers that a server drops. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { now } from "../../wire/Timer.ts"
import { taskRunner } from "../../wire/Tasks.ts"
import { watchMetrics } from "./WatchMetrics.ts"

/** The shortest time between two lines. */
const quietMs = 10_000

export const dropReporter: Effect.Effect<(reason: string) => void> = Effect.gen(function*() {
  const clock = yield* Clock.Clock
  const fork = yield* taskRunner("logging")
  let [loggedAt, unlogged] = [-Infinity, 0]
  return (reason) => {
    watchMetrics.endedByLag++
    if (now(clock) < loggedAt + quietMs) return void unlogged++
    const others = unlogged === 0 ? "" : ` (and ${unlogged} more since the last such line)`
    fork(Effect.logWarning(`dropped a slow watcher: ${reason}${others}`))
    loggedAt = now(clock)
    unlogged = 0
  }
})
