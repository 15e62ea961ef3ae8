/**
 * Reservations: the bounded fallback for an optimistic read or write that keeps conflicting with other clients. The
 * leader delays other writes to reserved keys (src/shell/queueing/), so the next attempt meets no conflict. A
 * reservation only orders requests. The attempt makes the usual checks, so a reservation that is lost costs a retry and
 * nothing else.
 */
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import type { Operation, Response, Swap } from "../kv/Map.ts"
import type { Shard } from "../shards/Configs.ts"
import { partName } from "../shards/KeyListing.ts"
import { startDetachedTask } from "../wire/Tasks.ts"

/**
 * `read` and `write` reserve the swap's keys; readers share them. With `try-`, the leader refuses instead of queueing
 * the request. `use` is the holder's own write. `end` releases.
 */
export const reservationSteps = ["read", "write", "try-read", "try-write", "use", "end"] as const

export interface Reservation {
  readonly step: (typeof reservationSteps)[number]
  readonly id: string
}

/** The leader reads `reservation`, and the log does not store it. */
export interface ReservingSwap extends Swap {
  readonly reservation?: Reservation
}

export const reservationOf = (operation: Operation): Reservation | undefined => (operation as ReservingSwap).reservation

/** The same write as a swap that passes the reservation `id`; `undefined`: there is no reservation. */
export const asHolder = (operation: Operation, id: string | undefined): Operation => {
  if (id === undefined) return operation
  const reservation = { step: "use", id } as const
  if (operation.op === "swap") return { ...operation, reservation } as ReservingSwap
  if (operation.op !== "cas" && operation.op !== "put") return operation
  const { key } = operation
  const [from, to] = operation.op === "cas" ? [[[key, operation.from] as const], operation.to] : [[], operation.value]
  return { op: "swap", from, to: [[key, to]], reservation } as ReservingSwap
}

/**
 * Runs `work` while the keys are reserved. `work` gets the reservation's id, or `undefined` if a shard has not granted
 * it: its leader has refused, or did not reply in time.
 */
export type Reserve = <A, E>(
  keys: ReadonlyArray<string>,
  step: "read" | "write",
  deadline: number,
  work: (id: string | undefined) => Effect.Effect<A, E>
) => Effect.Effect<A, E>

/**
 * Whether optimistic attempts should give way to a reservation. A slow attempt has waited in a queue, and the next
 * would wait again.
 */
export const shouldReserve = (conflicts: number, elapsedMs: number): boolean =>
  conflicts >= 2 || (conflicts === 1 && elapsedMs >= 50)

/** A release may take this long past the caller's deadline. No caller waits for it. */
const releaseTimeoutMs = 1000

const concurrently = { concurrency: "unbounded", discard: true } as const

/** A key in the same shard that no transaction can lock. Without shards, that is the key itself. */
export const unlockedKey = (key: string, shard: Shard | undefined): string =>
  shard === undefined ? key : partName(shard, 0, 0)

/** A swap that writes nothing. Like any command, it waits for the intents on its keys, and advances log time. */
const stepOn = (keys: ReadonlyArray<string>, reservation: Reservation): ReservingSwap => ({
  op: "swap",
  from: keys.map((key) => [key, null]),
  to: [],
  reservation
})

export const reservations = (
  execute: (operation: Operation, deadline: number) => Effect.Effect<Response, unknown>,
  shardOf: (key: string) => Shard | undefined
): Reserve =>
  Effect.fnUntraced(function*(keys, step, deadline, work) {
    const id = `${(yield* Random.nextInt).toString(36)}${(yield* Random.nextInt).toString(36)}`
    const parts = [...Map.groupBy(new Set(keys), (key) => shardOf(key) ?? 0)].sort(([s], [t]) => s - t).map((
      [, part]
    ) => part)
    const granted = new Set<ReadonlyArray<string>>()
    const take = (part: ReadonlyArray<string>, how: Reservation["step"]): Effect.Effect<unknown, unknown> =>
      Effect.map(execute(stepOn(part, { step: how, id }), deadline), () => granted.add(part))
    const release = (some: ReadonlyArray<ReadonlyArray<string>>, until: number): Effect.Effect<void> =>
      Effect.forEach(
        some.filter((part) => granted.delete(part)),
        ([key]) => Effect.ignore(execute(stepOn([unlockedKey(key!, shardOf(key!))], { step: "end", id }), until)),
        concurrently
      )
    const releaseAll = Effect.suspend(() =>
      startDetachedTask(release(parts, deadline + releaseTimeoutMs), "release of a reservation", {
        startImmediately: true
      })
    )

    // All shards are reserved at once if none has a queue. A request that waits holds only lower shards, so no deadlock
    // arises.
    const reserveAll = Effect.gen(function*() {
      if (parts.length > 1)
        yield* Effect.forEach(parts, (part) => Effect.ignore(take(part, `try-${step}`)), concurrently)
      const first = parts.findIndex((part) => !granted.has(part))
      if (first < 0) return
      yield* release(parts.slice(first), deadline)
      for (const part of parts.slice(first)) yield* take(part, step)
    })
    return yield* Effect.ensuring(
      Effect.matchEffect(reserveAll, {
        onSuccess: () => work(id),
        onFailure: () => Effect.andThen(releaseAll, work(undefined))
      }),
      releaseAll
    )
  })
