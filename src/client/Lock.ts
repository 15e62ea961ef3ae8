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
import * as Exit from "effect/Exit"
import * as Random from "effect/Random"
import * as Runtime from "effect/Runtime"
import type * as Scope from "effect/Scope"
import { drawnFrom, epochFrom, epochKey, isCurrent, isForeign } from "../kv/Epochs.ts"
import { maxDurationMs } from "../kv/Limits.ts"
import {
  fenceKey,
  Guarded,
  Hold,
  isToken,
  needsTicket,
  Release,
  Renew,
  Take,
  ticketOf,
  ticketTtl,
  tokenFor,
  tokenKey
} from "../kv/Locks.ts"
import type { Said } from "../kv/Map.ts"
import type { SessionId } from "../kv/Sessions.ts"
import { startTask } from "../wire/Tasks.ts"
import { now } from "../wire/Timer.ts"
import { Unavailable, usualPatience } from "./Clerk.ts"
import type { Clerk, ClerkError } from "./Clerk.ts"

/**
 * The token is no longer valid: another client has acquired the lock, its key was deleted, or an ephemeral lock has ended.
 * The write had no effect, and never will.
 */
export class LockLost extends Data.TaggedError("LockLost")<{ readonly lock: string; readonly token: number }> {
  override readonly message = `not done: the lock ${this.lock} is no longer held with token ${this.token}`
  override readonly [Runtime.errorExitCode] = 1

  /** The lock's `name` becomes the field `lock`, because an error's `name` is that of its class. */
  constructor({ name, token }: { readonly name: string; readonly token: number }) {
    super({ lock: name, token })
  }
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
   * Whether the lock leaves no key behind. Its token is then valid only while the lock is held. The option has no
   * effect while the key `NAME:token` of an ordinary lock exists.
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

export const newTicket: Effect.Effect<string> = Effect.map(Random.nextIntBetween(1, Number.MAX_SAFE_INTEGER), ticketOf)

/** Why a lock is refused whose `tokenKey` has a user's value. */
export const noTokenText = (name: string): string => `${tokenKey(name)} has a value that is no token`

/** The most numbers that one acquisition draws to catch up. */
const maxExtraDraws = 256

/**
 * Draws the session id for the token after `greatest`. A client of 0.10.0 counts tokens without drawing, and a flush would
 * let later draws repeat them. So a counter that is behind `greatest` is advanced by more draws.
 */
export const drawAfter = <E>(greatest: string | null, draw: Effect.Effect<SessionId, E>): Effect.Effect<SessionId, E> =>
  Effect.flatMap(draw, (session) => {
    const lag = isForeign(greatest, session) ? 0 : tokenFor(drawnFrom(session), greatest) - drawnFrom(session)
    const more = Effect.replicateEffect(draw, Math.min(lag, maxExtraDraws), { concurrency: "unbounded" })
    return Effect.map(more, (sessions) => Math.max(session, ...sessions))
  })

/** A token, and the time until which the lock is certain to be held with it. */
interface Acquired {
  readonly token: number
  readonly fence: string
  readonly until: number
}

/** `lock`, with a key that outlives each lease by `extraMs`. A holder has that time to stop its work after `lost`. */
export const lockWithExtraTtl = Effect.fnUntraced(function*(
  clerk: Clerk,
  name: string,
  { ephemeral = false, lease: asked = defaultLeaseMs, patience: timeoutMs = usualPatience }: LockOptions,
  extraMs: number
): Effect.fn.Return<Lock, ClerkError, Scope.Scope> {
  if (!Number.isSafeInteger(asked) || asked < 1)
    return yield* Effect.die(new TypeError(`lease ${asked}: expected milliseconds, 1 or more`))
  const lease = Math.min(asked, maxDurationMs)
  const ttl = Math.min(lease + extraMs, maxDurationMs)
  const clock = yield* Clock.Clock
  const deadline = now(clock) + timeoutMs
  const lost = Deferred.makeUnsafe<void>()

  const release = (value: number | string): Effect.Effect<void> =>
    Effect.ignore(clerk.execute(Release(name, value), lease))

  const unavailable = (reason: string): Unavailable =>
    new Unavailable({ operation: { op: "get", key: tokenKey(name) }, reason })

  /** Draws a token, and acquires the lock with it. A caller that is interrupted meanwhile releases the lock if possible. */
  const take = Effect.fnUntraced(function*(held: string | null, greatest: string | null) {
    const session = yield* drawAfter(greatest, clerk.draw(epochKey(name)))
    if (isForeign(greatest, session)) return yield* unavailable(noTokenText(name))
    const [token, fence] = [tokenFor(drawnFrom(session), greatest), fenceKey(name, ephemeral, greatest)]
    const acquired: Acquired = { token, fence, until: now(clock) + lease }
    const taking = clerk.execute(Take(name, held, greatest, token, fence, ttl))
    if (!(yield* Effect.acquireRelease(taking, (isTaken) => isTaken ? release(token) : Effect.void))) return undefined
    // The cluster may have been restored since the draw.
    const epoch = epochFrom(yield* clerk.get(epochKey(name)))
    return isCurrent(token, epoch) ? acquired : yield* Effect.as(release(token), undefined)
  })

  const takeWithTicket = Effect.flatMap(newTicket, (ticket) =>
    Effect.acquireUseRelease(
      clerk.execute(Hold(name, ticket, ticketTtl(lease))),
      (isHeld) => isHeld ? take(ticket, null) : Effect.undefined,
      (isHeld, exit) => isHeld && (Exit.isFailure(exit) || exit.value === undefined) ? release(ticket) : Effect.void
    ))

  const acquire = Effect.gen(function*() {
    while (true) {
      const greatest = yield* clerk.get(tokenKey(name))
      if (!isToken(greatest)) return yield* unavailable(noTokenText(name))
      if ((yield* clerk.get(name)) === null) {
        const found = yield* needsTicket(null, greatest) ? takeWithTicket : take(null, greatest)
        if (found !== undefined) return found
      }
      if (now(clock) >= deadline) return yield* unavailable(`another client holds the lock ${name}`)
      yield* Effect.sleep(
        Math.min(Math.max(1, deadline - now(clock)), maxPollIntervalMs * (1 + (yield* Random.next)) / 2)
      )
    }
  })
  const { fence, token, until } = yield* acquire
  // The holder must know of a slow acquisition before it begins its work.
  if (now(clock) >= until) yield* Deferred.succeed(lost, undefined)

  /** Renews the lock until it is lost. A renewal without a reply proves nothing, and there may be time for a retry. */
  const keepAlive = Effect.gen(function*() {
    for (let last = until; now(clock) < last;) {
      yield* Effect.sleep(Math.min(lease * renewalFraction, last - now(clock)))
      const [began, left] = [now(clock), last - now(clock)]
      // A holder that has slept past its lease still tries to renew: the lock may not have been acquired since.
      const reply = yield* Effect.catch(
        clerk.execute(Renew(name, token, ttl), Math.max(left, maxPollIntervalMs)),
        () => Effect.succeed(undefined)
      )
      if (reply === false) return
      if (reply === true) last = began + lease
    }
  })
  yield* startTask(Effect.andThen(keepAlive, Deferred.succeed(lost, undefined)), "renewal of a lock")

  const swap: Lock["swap"] = Effect.fnUntraced(function*(from, to) {
    const done = yield* clerk.execute(Guarded(fence, token, { op: "swap", from: [...from], to: [...to] }))
    // Tokens only grow, so a token that is still valid was also valid during the swap.
    if (done === false && (yield* clerk.get(fence)) !== `${token}`)
      return yield* new LockLost({ name, token })
    return done as boolean
  })
  return { name, token, lost: Deferred.await(lost), swap, put: (key, value) => Effect.asVoid(swap([], [[key, value]])) }
})

/**
 * Acquires the lock as soon as it is free, and releases it with the scope. `Unavailable` does not prove another holder:
 * an outage gives it too, and its `reason` tells them apart. After an error with any cause but another holder, the
 * lock may stay acquired without a holder until its lease expires.
 */
export const lock = (
  clerk: Clerk,
  name: string,
  options: LockOptions = {}
): Effect.Effect<Lock, ClerkError, Scope.Scope> => lockWithExtraTtl(clerk, name, options, 0)
