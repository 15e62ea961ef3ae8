/** Reply timeouts with one shared timer. A timer per request would cost more than the rest of a reply's handling. */
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { keepTimer, now } from "./Timer.ts"

/** The lowest expected rate of reads or writes: that of a busy machine, with forwarding by another server. */
const slowestKeys = 20

/** The extra time that a request is allowed for its number of keys, in milliseconds. */
export const extraTimeoutMs = (keys: number): number => Math.floor(keys / slowestKeys)

export interface ReplyTimeouts<Waiting> {
  /** Starts a timeout for the request, which fires unless `forget` is called first. */
  readonly wait: (waiting: Waiting, milliseconds: number) => void
  /** Cancels the timeout of the request. */
  readonly forget: (waiting: Waiting) => void
  /** Runs the timer. When this effect is interrupted, all pending requests time out. */
  readonly run: Effect.Effect<never>
}

/** Creates the shared timer. `giveUp` is called for each request that times out; times are in milliseconds. */
export const makeReplyTimeouts = <Waiting>(
  clock: Clock.Clock,
  giveUp: (waiting: Waiting, milliseconds: number) => void
): ReplyTimeouts<Waiting> => {
  const patients = new Map<Waiting, { readonly until: number; readonly milliseconds: number }>()
  /** The earliest deadline. */
  let first = Infinity
  const wakeAt = (until: number) => {
    if (until >= first) return
    first = until
    timer.set(until - now(clock))
  }
  const runOut = (at = now(clock)) => {
    first = Infinity
    for (const [waiting, { milliseconds, until }] of patients) {
      if (until > at) wakeAt(until)
      else {
        patients.delete(waiting)
        giveUp(waiting, milliseconds)
      }
    }
  }
  const timer = keepTimer(clock, () => Effect.sync(() => runOut()))
  return {
    wait: (waiting, milliseconds) => {
      const until = now(clock) + milliseconds
      patients.set(waiting, { until, milliseconds })
      wakeAt(until)
    },
    forget: (waiting) => patients.delete(waiting),
    run: Effect.ensuring(timer.run, Effect.sync(() => runOut(Infinity)))
  }
}
