/**
 * Writes and reads of keys in several shards. A write uses two-phase commit, whose requests convert each old shard that
 * they reach. A read compares the shards' versions, and locks its keys only if that fails.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { lastingFrom } from "../kv/expiringKeys.ts"
import type { Swap } from "../kv/Map.ts"
import type { Coordinator } from "../shards/Coordinator.ts"
import { now } from "../wire/Timer.ts"
import type { OneShard } from "./CrossShard.ts"
import type { Refusal } from "./Gateway.ts"
import { isPresenceMode, presenceIn } from "./ReadMode.ts"
import type { InternalReadMode } from "./ReadMode.ts"
import { asHolder, reservations, shouldReserve } from "./Reservations.ts"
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
  /** Converts the shard in which an earlier version has locked this key. Servers then recover that transaction. */
  readonly free: (key: string, deadline: number) => Effect.Effect<void>
  /** Runs a recovery (`RecoverIntent`, `RecoverRecord`) to its end. */
  readonly recover: (coordinator: Coordinator) => Effect.Effect<void>
}

/**
 * After this many conflicts a read locks its keys. A read that gets no reservation does so too: writes to other keys of
 * the same hash buckets could then change the versions each time, and locks compare values.
 */
const versionedAttempts = 3

/** A swap that writes nothing, and succeeds if the keys still are as they were read. */
const unchanged = (seen: ReadonlyMap<string, string | null>, mode: InternalReadMode): Swap => {
  if (isPresenceMode(mode)) {
    // A swap that keeps a key's TTL fails if the key is absent, and compares no value.
    const lives = [...seen].flatMap(([key, value]) => value === null ? [] : [[key, null] as const])
    return { op: "swap", from: [...seen].filter(([, value]) => value === null), to: [], lives }
  }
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
  const { shardOf } = shards
  const clock = yield* Clock.Clock
  const { convert, finish, swap } = yield* twoPhaseCommit(shards)
  const reserve = reservations(shards.execute, shardOf)

  /**
   * One attempt; `undefined`: a write has conflicted with it. The values are confirmed by their versions, or else by
   * locks.
   */
  const attempt = Effect.fnUntraced(function*(
    keys: ReadonlyArray<string>,
    deadline: number,
    mode: InternalReadMode,
    { byLocks, reservation }: { readonly byLocks: boolean; readonly reservation?: string | undefined }
  ): Effect.fn.Return<Values | undefined, E> {
    const parts = [...Map.groupBy(new Set(keys), shardOf).values()]
    const readEachPart = (
      readPart: (part: ReadonlyArray<string>) => Effect.Effect<Values, E>
    ): Effect.Effect<Array<Values>, E> => Effect.forEach(parts, readPart, { concurrency: "unbounded" })
    // Each reply has the version, and then the values. A shard that is not converted has no version.
    const versioned = mode === "ends" ? "versioned-ends" : isPresenceMode(mode) ? presenceIn("versioned") : "versioned"
    const first = yield* readEachPart((part) => shards.read(part, deadline, versioned))
    const seen = new Map(parts.flatMap((part, p) => part.map((key, n) => [key, first[p]![n + 1]!] as const)))
    // Txn.Version: each shard was read at a different moment. If no version has changed since, all values held together
    // between the rounds.
    const isAtomic = !byLocks && first.every(([version]) => version !== null)
      ? (yield* readEachPart((part) => shards.read(part, deadline, "version"))).every(([version], p) =>
        version === first[p]![0]
      )
      : yield* swap(asHolder(unchanged(seen, mode), reservation) as Swap, deadline)
    return isAtomic ? keys.map((key) => seen.get(key)!) : undefined
  })

  const read: Transactions<E>["read"] = Effect.fnUntraced(function*(keys, deadline, mode = "linearizable", held) {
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

  return { swap, read, free: (key, deadline) => convert(shardOf(key), deadline), recover: finish }
})
