/**
 * Distributed locks with leases and fencing tokens: a lock expires when its holder is gone. This file schedules the
 * requests; src/kv/Locks.ts has the operations on the store, and spec/Locks.tla shows why they suffice.
 *
 * A holder renews its lock and is notified when the lock is lost. The notice may be too late, because any time can pass
 * between a clock reading and a write. Safety therefore never depends on the holder's clock: a write under the lock is
 * rejected once another client has acquired the lock.
 */
import * as Clock from "effect/Clock"
import * as Data from "effect/Data"
import * as Deferred from "effect/Deferred"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import * as Runtime from "effect/Runtime"
import type * as Scope from "effect/Scope"
import { epochFrom, epochKey, isCurrent, TakeAbove, tokenFloor } from "../kv/Epochs.ts"
import { maxDurationMs } from "../kv/Limits.ts"
import {
  counterKey,
  countOf,
  ephemeralAfter,
  fenceKey,
  Guarded,
  isCount,
  isToken,
  Release,
  Renew,
  Take,
  TakeEphemeral,
  tokenAfter,
  tokenKey
} from "../kv/Locks.ts"
import type { Said } from "../kv/Map.ts"
import { now } from "../wire/Timer.ts"
import { Unavailable, usualPatience } from "./Clerk.ts"
import type { Clerk, ClerkError } from "./Clerk.ts"

/** Another client has acquired the lock since, or an ephemeral lock has ended. The write had no effect, and never will. */
export class LockLost extends Data.TaggedError("LockLost")<{ readonly name: string; readonly token: number }> {
  override readonly message = this.token < 0
    ? `not done: the lock ${this.name} is no longer held with token ${this.token}`
    : `not done: another client has taken the lock ${this.name} since token ${this.token}`
  override readonly [Runtime.errorExitCode] = 1
}

export interface LockOptions {
  /**
   * Milliseconds until the lock expires if its holder stops renewing it; default 10,000. A lease above 2^52 counts as
   * 2^52.
   */
  readonly lease?: number | undefined
  /** Milliseconds to wait until the lock is free; default 10,000. */
  readonly patience?: number | undefined
  /**
   * Whether the lock leaves no key behind. Its token is then negative, and valid only while the lock is held. The option
   * has no effect on a name that was ever locked without it.
   */
  readonly ephemeral?: boolean | undefined
}

export interface Lock {
  readonly name: string
  /**
   * The fencing token, greater than that of every earlier holder. An external system can use it to reject their writes.
   */
  readonly token: number
  /** Completes when the lock was not renewed in time, as far as this client can tell, or another client holds it. */
  readonly lost: Effect.Effect<void>
  /** Writes a value, unless another client has acquired the lock since. */
  readonly put: (key: string, value: string) => Effect.Effect<void, ClerkError | LockLost>
  /** Runs `Clerk.swap`, unless another client has acquired the lock since. */
  readonly swap: (from: Iterable<Said>, to: Iterable<Said>) => Effect.Effect<boolean, ClerkError | LockLost>
}

export const defaultLeaseMs = 10_000

/** The maximum time between two polls of a lock that another client holds. */
const maxPollIntervalMs = 250

/** The fraction of the lease after which the lock is renewed. One renewal can therefore fail. */
const renewalFraction = 1 / 3

/**
 * Acquires the lock as soon as it is free, and releases it with the scope. `Unavailable` means that another client held
 * the lock throughout. After any other error, the lock may stay acquired without a holder until its lease expires.
 */
export const lock = Effect.fnUntraced(function*(
  clerk: Clerk,
  name: string,
  { ephemeral = false, lease: asked = defaultLeaseMs, patience: timeoutMs = usualPatience }: LockOptions = {}
): Effect.fn.Return<Lock, ClerkError, Scope.Scope> {
  if (!Number.isSafeInteger(asked) || asked < 1)
    return yield* Effect.die(new TypeError(`lease ${asked}: expected milliseconds, 1 or more`))
  const lease = Math.min(asked, maxDurationMs)
  const clock = yield* Clock.Clock
  const deadline = now(clock) + timeoutMs
  const lost = Deferred.makeUnsafe<void>()

  const currentEpoch = Effect.map(clerk.get(epochKey(name)), epochFrom)

  /**
   * Tries to acquire the lock. The result is the token, and the time until which the lock is certain to be held. A
   * caller that is interrupted meanwhile releases the lock if possible.
   */
  const tryAcquire = Effect.fnUntraced(function*(greatest: string | null, isEphemeral: boolean) {
    const epoch = yield* currentEpoch
    const until = now(clock) + lease
    const token = (isEphemeral ? ephemeralAfter : tokenAfter)(tokenFloor(greatest, epoch))
    const release = Effect.ignore(clerk.execute(Release(name, token), lease))
    const done = yield* Effect.acquireRelease(
      clerk.execute(
        isEphemeral ? TakeEphemeral(name, greatest, token, lease) : TakeAbove(name, greatest, epoch, lease)
      ),
      (isTaken) => isTaken === true ? release : Effect.void
    )
    if (done !== true) return undefined
    // The cluster may have been restored since the token was computed.
    return isCurrent(countOf(token), yield* currentEpoch) ? { token, until } : yield* Effect.as(release, undefined)
  })

  const unavailable = (greatest: string | null, reason: string): Unavailable =>
    new Unavailable({ operation: Take(name, greatest, lease), reason })

  const greatestIn = (key: string, isValid: typeof isToken): Effect.Effect<string | null, ClerkError> =>
    Effect.filterOrFail(clerk.get(key), isValid, () => unavailable(null, `${key} has a value that is no token`))

  const acquire = Effect.gen(function*() {
    while (true) {
      const greatest = yield* greatestIn(tokenKey(name), isToken)
      const isEphemeral = ephemeral && greatest === null
      if ((yield* clerk.get(name)) === null) {
        const found = yield* tryAcquire(
          isEphemeral ? yield* greatestIn(counterKey(name), isCount) : greatest,
          isEphemeral
        )
        if (found !== undefined) return found
        // The lock may still be free, if another name has used the counter. That retry is no wait for a holder.
        if (isEphemeral && now(clock) < deadline + usualPatience) continue
      }
      if (now(clock) >= deadline) return yield* unavailable(greatest, `another client holds the lock ${name}`)
      yield* Effect.sleep(
        Math.min(Math.max(1, deadline - now(clock)), maxPollIntervalMs * (1 + (yield* Random.next)) / 2)
      )
    }
  })
  const { token, until } = yield* acquire

  /** Renews the lock until it is lost. A renewal without a reply proves nothing, and there may be time for a retry. */
  const keepAlive = Effect.gen(function*() {
    for (let last = until; now(clock) < last;) {
      yield* Effect.sleep(Math.min(lease * renewalFraction, last - now(clock)))
      const [began, left] = [now(clock), last - now(clock)]
      // A holder that has slept past its lease still tries to renew: the lock may not have been acquired since.
      const reply = yield* Effect.catch(
        clerk.execute(Renew(name, token, lease), Math.max(left, maxPollIntervalMs)),
        () => Effect.succeed(undefined)
      )
      if (reply === false) return
      if (reply === true) last = began + lease
    }
  })
  yield* Effect.forkScoped(Effect.andThen(keepAlive, Deferred.succeed(lost, undefined)))

  const swap: Lock["swap"] = Effect.fnUntraced(function*(from, to) {
    const done = yield* clerk.execute(Guarded(name, token, { op: "swap", from: [...from], to: [...to] }))
    // Tokens only grow, so a token that is still valid was also valid during the swap.
    if (done === false && (yield* clerk.get(fenceKey(name, token))) !== `${token}`)
      return yield* new LockLost({ name, token })
    return done as boolean
  })
  return { name, token, lost: Deferred.await(lost), swap, put: (key, value) => Effect.asVoid(swap([], [[key, value]])) }
})
