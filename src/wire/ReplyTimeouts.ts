/** Reply timeouts with one shared timer. A timer per request would cost more than the rest of a reply's handling. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { keepTimer, now } from "./Timer.ts"

/** The lowest expected rate of reads or writes: that of a busy machine, with forwarding by another server. */
const minKeysPerMs = 20

/** The extra time that a request is allowed for its number of keys, in milliseconds. */
export const extraTimeoutMs = (keys: number): number => Math.floor(keys / minKeysPerMs)

export interface ReplyTimeouts<Waiting> {
  /** Starts a timeout for the request, which fires unless `forget` is called first. */
  readonly wait: (request: Waiting, milliseconds: number) => void
  /** Cancels the timeout of the request. */
  readonly forget: (request: Waiting) => void
  readonly waiting: () => ReadonlyArray<Waiting>
  /** Runs the timer. When this effect is interrupted, all pending requests time out. */
  readonly run: Effect.Effect<never>
}

/** Creates the shared timer. `onTimeout` is called for each request that times out; times are in milliseconds. */
export const makeReplyTimeouts = <Waiting>(
  clock: Clock.Clock,
  onTimeout: (request: Waiting, milliseconds: number) => void
): ReplyTimeouts<Waiting> => {
  const pending = new Map<Waiting, { readonly until: number; readonly milliseconds: number }>()
  /** The earliest deadline. */
  let earliest = Infinity
  const wakeAt = (until: number) => {
    if (until >= earliest) return
    earliest = until
    timer.set(until - now(clock))
  }
  const expire = (at = now(clock)) => {
    earliest = Infinity
    for (const [request, { milliseconds, until }] of pending) {
      if (until > at) wakeAt(until)
      else {
        pending.delete(request)
        onTimeout(request, milliseconds)
      }
    }
  }
  const timer = keepTimer(clock, () => Effect.sync(() => expire()))
  return {
    wait: (request, milliseconds) => {
      const until = now(clock) + milliseconds
      pending.set(request, { until, milliseconds })
      wakeAt(until)
    },
    forget: (request) => pending.delete(request),
    waiting: () => [...pending.keys()],
    run: Effect.ensuring(timer.run, Effect.sync(() => expire(Infinity)))
  }
}
