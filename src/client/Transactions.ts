/**
 * Writes and reads of keys in several shards. A client uses the lock protocol until a shard shows that it is converted
 * to intents, and two-phase commit from then on. Its requests then convert every other shard that they reach.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { lastingFrom } from "../kv/expiringKeys.ts"
import type { Swap } from "../kv/Map.ts"
import type { Coordinator } from "../shards/Coordinator.ts"
import { now } from "../wire/Timer.ts"
import type { OneShard } from "./CrossShard.ts"
import type { Refusal } from "./Gateway.ts"
import { lockProtocol } from "./LockProtocol.ts"
import type { InternalReadMode } from "./ReadMode.ts"
import { asHolder, reservations, shouldReserve } from "./Reservations.ts"
import { isConverted, knowsNoMode } from "./Servers.ts"
import type { Values } from "./Servers.ts"
import { twoPhaseCommit } from "./TwoPhaseCommit.ts"

export interface Transactions<E> {
  /** Executes the swap atomically, across any shards. */
  readonly swap: (swap: Swap, deadline: number) => Effect.Effect<boolean, E>
  /** Reads these keys atomically, across any shards. `reservation`: the id of the caller's reservation for the keys. */
  readonly read: (
    keys: ReadonlyArray<string>,
    deadline: number,
    mode?: InternalReadMode,
    reservation?: string
  ) => Effect.Effect<Values, E>
  /** Waits for the transaction of the lock protocol that has locked this key, or aborts it. */
  readonly free: (key: string, deadline: number) => Effect.Effect<void, E>
  /** Runs a recovery (`RecoverIntent`, `RecoverRecord`) to its end. */
  readonly recover: (coordinator: Coordinator) => Effect.Effect<void>
}

/**
 * After this many conflicts a read locks its keys. A read that gets no reservation does so too: writes to other keys of
 * the same hash buckets could then change the versions each time, and locks compare values.
 */
const versionedAttempts = 3

/** A swap that writes nothing, and succeeds if the keys still are as they were read. */
const unchanged = (seen: ReadonlyMap<string, string | null>, mode: InternalReadMode | undefined): Swap => {
  if (mode !== "ends") return { op: "swap", from: [...seen], to: [] }
  const lasting = [...seen].map(([key, text]) => [key, text === null ? null : lastingFrom(text)] as const)
  return {
    op: "swap",
    from: lasting.map(([key, one]) => [key, one?.value ?? null]),
    to: [],
    until: lasting.map(([key, one]) => [key, one?.end ?? null])
  }
}

export const transactions = Effect.fnUntraced(function*<E extends Refusal>(
  shards: OneShard<E>
): Effect.fn.Return<Transactions<E>> {
  const { leaderOf, shardOf } = shards
  const clock = yield* Clock.Clock
  const locks = yield* lockProtocol(shards)
  const intents = leaderOf === undefined ? undefined : yield* twoPhaseCommit(shards, leaderOf)
  const reserve = reservations(shards.execute, shardOf)
  let hasSeenConverted = false

  /** Runs `otherwise` if a converted shard has refused the lock protocol, which then has had no effect. */
  const unlessConverted = <A>(work: Effect.Effect<A, E>, otherwise: () => Effect.Effect<A, E>): Effect.Effect<A, E> =>
    Effect.catch(work, (error) => {
      if (intents === undefined || error._tag !== "Unavailable" || !error.message.includes(isConverted))
        return Effect.fail(error)
      hasSeenConverted = true
      return otherwise()
    })

  const swap: Transactions<E>["swap"] = (operation, deadline) =>
    Effect.suspend(() =>
      hasSeenConverted
        ? intents!.swap(operation, deadline)
        : unlessConverted(locks.swap(operation, deadline), () => intents!.swap(operation, deadline))
    )

  /** A conversion can leave the outcome of a swap unknown. This swap writes nothing, so that counts as a conflict. */
  const confirm: Transactions<E>["swap"] = (operation, deadline) =>
    Effect.catch(swap(operation, deadline), (error) => {
      if (intents === undefined || !error.message.includes(isConverted)) return Effect.fail(error)
      hasSeenConverted = true
      return Effect.succeed(false)
    })

  /** The version of one shard's keys, and then their values. A shard that is not converted has no version. */
  const versioned = (
    keys: ReadonlyArray<string>,
    deadline: number,
    mode: InternalReadMode | undefined
  ): Effect.Effect<Values, E> => {
    const plain = Effect.suspend(() => Effect.map(shards.read(keys, deadline, mode), (values) => [null, ...values]))
    if (intents === undefined) return plain
    return Effect.catch(
      shards.read(keys, deadline, mode === "ends" ? "versioned-ends" : "versioned"),
      (error) => error.message.includes(knowsNoMode) ? plain : Effect.fail(error)
    )
  }

  /**
   * One attempt; `undefined`: a write has conflicted with it. The values are confirmed by their versions, or else by
   * locks.
   */
  const attempt = Effect.fnUntraced(function*(
    keys: ReadonlyArray<string>,
    deadline: number,
    mode: InternalReadMode | undefined,
    { byLocks, reservation }: { readonly byLocks: boolean; readonly reservation?: string | undefined }
  ): Effect.fn.Return<Values | undefined, E> {
    const parts = [...Map.groupBy(new Set(keys), shardOf).values()]
    const readEachPart = (
      readPart: (part: ReadonlyArray<string>) => Effect.Effect<Values, E>
    ): Effect.Effect<Array<Values>, E> => Effect.forEach(parts, readPart, { concurrency: "unbounded" })
    const first = yield* readEachPart((part) => versioned(part, deadline, mode))
    const seen = new Map(parts.flatMap((part, p) => part.map((key, n) => [key, first[p]![n + 1]!] as const)))
    hasSeenConverted ||= first.some(([version]) => version !== null)
    // Txn.Version: each shard was read at a different moment. If no version has changed since, all values held together
    // between the rounds.
    const isAtomic = !byLocks && first.every(([version]) => version !== null)
      ? (yield* readEachPart((part) => shards.read(part, deadline, "version"))).every(([version], p) =>
        version === first[p]![0]
      )
      : yield* confirm(asHolder(unchanged(seen, mode), reservation) as Swap, deadline)
    return isAtomic ? keys.map((key) => seen.get(key)!) : undefined
  })

  const read: Transactions<E>["read"] = Effect.fnUntraced(function*(keys, deadline, mode, held) {
    const began = now(clock)
    for (let conflicts = 0;; conflicts++) {
      const byLocks = conflicts >= versionedAttempts
      const values = yield* held !== undefined || !shouldReserve(conflicts, now(clock) - began)
        ? attempt(keys, deadline, mode, { byLocks, reservation: held })
        : reserve(
          keys,
          "read",
          deadline,
          (id) => attempt(keys, deadline, mode, { byLocks: byLocks || id === undefined, reservation: id })
        )
      if (values !== undefined) return values
    }
  })

  return {
    swap,
    read,
    // The lock's home is converted. Once this shard is too, its servers recover the transaction.
    free: (key, deadline) => unlessConverted(locks.free(key, deadline), () => intents!.convert(shardOf(key), deadline)),
    recover: (coordinator) => intents?.finish(coordinator) ?? Effect.void
  }
})
