/**
 * Clients that write under the client library's locks (docs/learn/10-locks.md). Some clients pause beyond the lock's TTL without
 * noticing, like a stopped process. Other clients reuse the fencing token of a lock that they have released. Such
 * writes must be rejected.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as Option from "effect/Option"
import { Unavailable } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import { lock, LockLost } from "../../../src/client/Lock.ts"
import type { Lock } from "../../../src/client/Lock.ts"
import type { Random } from "../../tools/support/Random.ts"
import type { Kinds } from "./RedisClients.ts"
import { byClerk, transactKinds } from "./redisTransactions.ts"
import type { Ended, Transact } from "./TransactionClients.ts"
import type { Values, Wanted } from "./workloads.ts"

/** Milliseconds that a lock lasts when its holder stands still. */
const lease = 500

/** Per cent of the transactions that take the lock. Others write by the token that their client had last, if it had one, or look. */
const takes = 30

/** It takes several answers until something can be written: who waits for them has so many times the patience of who writes. */
const morePatience = 3

/** Per cent of the other questions that wait for a part of the usual patience: an election takes longer, on a busy machine, too. */
const hasty = 30
const lessPatience = 1 / 3

/** What a client had under a lock. It is current as long as the lock has that token. */
interface Had {
  readonly held: Lock
  readonly key: string
  readonly value: string | null
  /** How many writes have said the token. */
  readonly writes: number
}

interface Holder {
  readonly clerk: Clerk
  /** Closed while it stands still. */
  readonly goesOn: Latch.Latch
  /** By the names of the locks. */
  readonly had: Map<string, Had>
  /** Milliseconds that it waits for an answer. */
  patience: number
}

const none: Ended = { type: "none" }

export class LockHolders {
  /** So many writes were refused, because the lock was no longer held. */
  refused = 0
  readonly #random: Random
  readonly #tokens: boolean
  readonly #pauses: number

  /**
   * `tokens`: whether writes say the lock's. Without them updates are lost: that is the mistake for which tokens are there. `pauses`: per cent
   * of the holders that stand still before they read, and of those that do before they write, for one to two times as long as a lock lasts.
   */
  constructor(random: Random, tokens = true, pauses = 5) {
    this.#random = random
    this.#tokens = tokens
    this.#pauses = pauses
  }

  /** Plain clients have no tokens, and only look. */
  readonly kinds: Kinds<Transact> = {
    clerk: (clerk) => {
      const plainly = byClerk(clerk)
      const holder = newHolder(clerk)
      return (wanted, patience) => {
        const { keys, lock: name } = wanted
        if (name === undefined) return plainly(wanted, patience)
        if (this.#random.percent(takes)) return Effect.scoped(this.#hold(holder, wanted, name, patience))
        holder.patience = this.#random.percent(hasty) ? Math.ceil(lessPatience * patience) : patience
        const had = holder.had.get(name)
        return had !== undefined && had.key === keys[0] ? this.#write(holder, wanted, had) : look(holder, wanted)
      }
    },
    plain: transactKinds.plain
  }

  #hold = Effect.fnUntraced(
    function*(this: LockHolders, holder: Holder, wanted: Wanted, name: string, patience: number) {
      const { clerk, goesOn } = holder
      holder.patience = morePatience * patience
      const random = this.#random
      const standStill = Effect.suspend(() =>
        random.percent(this.#pauses)
          ? Effect.andThen(goesOn.close, Effect.andThen(Effect.sleep(lease * (1 + random.fraction())), goesOn.open))
          : Effect.void
      )
      // Who doesn't get it has something else to do.
      const held = yield* Effect.option(lock(clerk, name, { lease, patience: 0 }))
      if (Option.isNone(held)) return none
      yield* standStill
      const key = wanted.keys[0]!
      const found = yield* Effect.option(clerk.get(key))
      if (Option.isNone(found)) return none
      yield* standStill
      holder.patience = patience
      return yield* this.#write(holder, wanted, { held: held.value, key, value: found.value, writes: 0 })
    }
  )

  #write({ clerk, had }: Holder, { change }: Wanted, { held, key, value, writes }: Had): Effect.Effect<Ended> {
    const { name, token } = held
    const values: Values = new Map([[key, value]])
    const changes = change(values, { token, write: writes + 1 })
    return Effect.match(this.#tokens ? held.swap([], changes) : clerk.swap([], changes), {
      onFailure: (error): Ended => {
        if (error instanceof Unavailable) return none
        had.delete(name)
        if (!(error instanceof LockLost)) return { type: "unknown", values, changes }
        this.refused++
        return none
      },
      onSuccess: (): Ended => {
        had.set(name, { held, key, value: changes[0]![1], writes: writes + 1 })
        return { type: "committed", values, changes }
      }
    })
  }
}

/** Decided by the log, as writes are. */
const look = ({ clerk }: Holder, { keys: [key] }: Wanted): Effect.Effect<Ended> =>
  Effect.match(clerk.execute({ op: "get", key: key! }), {
    onFailure: (error): Ended =>
      error instanceof Unavailable ? none : { type: "unknown", values: new Map([[key!, null]]), changes: [] },
    onSuccess: (value): Ended => ({ type: "committed", values: new Map([[key!, value as string | null]]), changes: [] })
  })

/** A process that can be stopped: until it goes on, it asks for nothing, and renews nothing. */
const newHolder = (clerk: Clerk): Holder => {
  const goesOn = Latch.makeUnsafe(true)
  const execute: Clerk["execute"] = (operation, most = holder.patience) =>
    goesOn.whenOpen(clerk.execute(operation, Math.min(most, holder.patience)))
  const get: Clerk["get"] = (key, options) =>
    goesOn.whenOpen(Effect.timeoutOrElse(clerk.get(key, options), {
      duration: holder.patience,
      orElse: () => Effect.fail(new Unavailable({ operation: { op: "get", key }, reason: "no answer in time" }))
    }))
  const swap: Clerk["swap"] = (from, to) =>
    Effect.map(execute({ op: "swap", from: [...from], to: [...to] }), (done) => done === true)
  // A holder has one write in flight, so it needs no limit.
  const limitTransactions: Clerk["limitTransactions"] = () => execute
  const stoppable = { ...clerk, execute, get, limitTransactions, swap }
  const holder: Holder = { clerk: stoppable, goesOn, had: new Map(), patience: 0 }
  return holder
}
