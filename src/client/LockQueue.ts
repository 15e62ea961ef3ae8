/**
 * The queue of a lock's waiters, which prevents starvation. Safety does not depend on it.
 *
 * A waiter adds its arrival time to the queue's key, and tries the lock only while no earlier time is there. Only
 * the first waiter renews that key's TTL. If the first waiter dies, the key expires, and the others join again.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Swap } from "../kv/Map.ts"
import { now } from "../wire/Timer.ts"
import type { Clerk, ClerkError } from "./Clerk.ts"

/**
 * The hash of keys (FNV-1a) is back at its initial value after this prefix. A queue is therefore in its lock's shard,
 * and a lock needs no second group.
 */
export const queueKey = (name: string): string => `\0next:ih2dso:${name}`

/** The TTL of a queue, and so the time for which a dead waiter delays the others. */
const queueTtlMs = 2000

/** A queue lists only the earliest waiters, because each poll reads all of it. */
const maxListed = 32

const minPollIntervalMs = 5
export const maxPollIntervalMs = 250

/** The factor by which the polls slow down while the queue does not advance. */
const backoff = 1.25

export interface Waiter {
  /** Reads the queue. The result says whether no earlier waiter is listed. An unreadable queue blocks nobody. */
  readonly isFirst: Effect.Effect<boolean>
  /** Joins the queue that `isFirst` has read, or keeps it alive. The result is the time until the next poll, in ms. */
  readonly stay: Effect.Effect<number>
  /** Leaves the queue. If that fails, the queue expires once this waiter is the first. */
  readonly leave: Effect.Effect<void>
}

export const makeWaiter = Effect.fnUntraced(function*(clerk: Clerk, name: string): Effect.fn.Return<Waiter> {
  const clock = yield* Clock.Clock
  const key = queueKey(name)
  // Claims sort by the time of arrival.
  const arrival = `${Math.floor(yield* Clock.currentTimeMillis)}`.padStart(13, "0")
  const claim = `${arrival}-${yield* Random.nextIntBetween(0, 1e9)}`
  /** The claims, as this waiter has last read or written them. */
  let queue: ReadonlyArray<string> = []
  let mayBeListed = false
  let first: string | undefined
  /** The time at which this waiter has last seen a new first waiter, or renewed the TTL. */
  let renewedAt = 0
  let intervalMs = minPollIntervalMs

  const read = Effect.map(clerk.get(key), (text) => queue = text?.split(" ") ?? [])

  /** Replaces the queue, if it is unchanged or the write is forced. The result says whether it was replaced. */
  const write = (next: ReadonlyArray<string>, isForced = false): Effect.Effect<boolean, ClerkError> => {
    const renews = queue[0] === claim || next[0] === claim
    const swap: Swap = {
      op: "swap",
      from: isForced ? [] : [[key, queue.join(" ") || null]],
      to: [[key, next.join(" ") || null]],
      ...next.length > 0 && { lives: [[key, renews ? queueTtlMs : null]] }
    }
    return Effect.map(clerk.execute(swap, queueTtlMs), (isDone) => {
      if (isDone) queue = next
      return isDone === true
    })
  }

  const stay = Effect.gen(function*() {
    const wanted = [...new Set([...queue, claim])].toSorted().slice(0, maxListed)
    if (wanted[0] !== first) [first, renewedAt, intervalMs] = [wanted[0], now(clock), minPollIntervalMs]
    else intervalMs = Math.min(backoff * intervalMs, maxPollIntervalMs)
    const place = wanted.includes(claim) ? wanted.indexOf(claim) : Infinity
    const mustJoin = place < Infinity && !queue.includes(claim)
    const began = now(clock)
    const isDue = place === 0 && began - renewedAt > queueTtlMs / 2
    if (mustJoin || isDue) {
      mayBeListed = true
      // The queue may change during each round trip of a distant waiter, which then overwrites it.
      const isForced = mustJoin && isDue
      // `leave` must know the outcome. A waiter whose write is refused, as in a full store, still polls.
      const writing = Effect.uninterruptible(write(isForced ? [claim] : wanted, isForced))
      if (yield* Effect.orElseSucceed(writing, () => false)) renewedAt = began
    }
    return Math.min((place + 1) * intervalMs, maxPollIntervalMs) * (1 + (yield* Random.next)) / 2
  })

  const withdraw = Effect.gen(function*() {
    // The outcome of the last write may be unknown.
    if (!queue.includes(claim)) yield* read
    while (queue.includes(claim) && !(yield* write(queue.filter((other) => other !== claim)))) yield* read
  })

  return {
    isFirst: Effect.match(read, { onFailure: () => true, onSuccess: ([earliest = claim]) => claim <= earliest }),
    stay,
    leave: Effect.suspend(() =>
      mayBeListed ? withdraw.pipe(Effect.interruptible, Effect.timeout(queueTtlMs), Effect.ignore) : Effect.void
    )
  }
})
