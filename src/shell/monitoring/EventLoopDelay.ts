/** The longest event loop delay of the last minute. A read changes nothing, so every scraper sees every delay. */
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { monitorEventLoopDelay } from "node:perf_hooks"
import { startTask } from "../../wire/Tasks.ts"

/** The window advances in steps, so it covers 60 to 70 seconds. */
const stepMs = 10_000
const steps = 6

/** The part of Node's histogram that is used. `max` is in nanoseconds. */
interface Monitor {
  readonly max: number
  readonly reset: () => void
}

/** Returns a function that reads the delay, in seconds. */
export const recentMaximum = Effect.fnUntraced(
  function*(monitor: Monitor): Effect.fn.Return<() => number, never, Scope.Scope> {
    let earlier: ReadonlyArray<number> = []
    yield* Effect.sync(() => {
      earlier = [...earlier, monitor.max].slice(-steps)
      monitor.reset()
    }).pipe(Effect.delay(stepMs), Effect.forever, startTask("measurement of the event loop"))
    return () => Math.max(monitor.max, ...earlier) / 1e9
  }
)

export const eventLoopDelay: Effect.Effect<() => number, never, Scope.Scope> = Effect.suspend(() => {
  const monitor = monitorEventLoopDelay({ resolution: 10 })
  monitor.enable()
  return Effect.andThen(Effect.addFinalizer(() => Effect.sync(() => monitor.disable())), recentMaximum(monitor))
})
