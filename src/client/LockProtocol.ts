/**
 * Cross-shard transactions in a cluster that is not converted to intents: the order of the operations in
 * src/shards/Transactions.ts, which servers and clients of every version understand. The home is in the lowest shard.
 * A transaction locks its shards in ascending order, commits at the home, and then frees the other keys.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Random from "effect/Random"
import { lastingFrom } from "../kv/expiringKeys.ts"
import { exceeded, maxDurationMs, numberProblem, operationBytes } from "../kv/Limits.ts"
import type { Limits } from "../kv/Limits.ts"
import { keysOf, livesOf } from "../kv/Map.ts"
import type { Operation, Said, Swap } from "../kv/Map.ts"
import {
  Commit,
  Finish,
  isLockText,
  isRecordText,
  keysFrom,
  lockFrom,
  LockKeys,
  lockOf,
  recordOf,
  recordText,
  Undo
} from "../shards/Transactions.ts"
import { startDetachedTask } from "../wire/Tasks.ts"
import { now } from "../wire/Timer.ts"
import { cleanupTimeoutMs, contended, holdMs, partsOf } from "./CrossShard.ts"
import type { OneShard } from "./CrossShard.ts"
import { CurrentLimits } from "./CurrentLimits.ts"
import type { Refusal } from "./Gateway.ts"
import { transferTime } from "./Leader.ts"
import { EndsTransaction } from "./SilentShards.ts"

export interface LockProtocol<E> {
  /** Executes the swap atomically, across any shards. */
  readonly swap: (swap: Swap, deadline: number) => Effect.Effect<boolean, E>
  /** Waits for the transaction that has locked this key, or aborts it. */
  readonly free: (key: string, deadline: number) => Effect.Effect<void, E>
}

/** The maximum delay between two reads of a lock, and before a retry. */
const maxDelayMs = 10

/** The size, in characters, at which a request that frees keys is full. */
const batchSize = ({ value }: Limits): number => value / 8

/**
 * The longest lock, which holds its new value as JSON. The request that frees a key must fit a log entry, or the key
 * would stay locked. That request has the lock, the old value, the new value, and the rest of a batch.
 */
const maxLockLength = (limits: Limits): number => limits.entry - 2 * limits.value - 4 * (batchSize(limits) + limits.key)

/**
 * `LockKeys`; `undefined`: the locks are too large. Each lock repeats the home key, so their size is estimated first.
 */
const lockKeysWithin = (limits: Limits, id: string, home: string, part: Swap): Swap | undefined => {
  if (operationBytes(part) + keysOf(part).length * JSON.stringify(home).length > limits.entry) return undefined
  const locking = LockKeys(id, home, part)
  return locking.to.every(([, lock]) => lock!.length <= maxLockLength(limits)) ? locking : undefined
}

/** `mismatch`: a comparison failed. `retry`: the attempt was aborted, or a value that it had read has changed. */
type AttemptResult = "committed" | "mismatch" | "retry"

const isLockOf = (id: string, lock: string | null | undefined): lock is string =>
  typeof lock === "string" && isLockText(lock) && lockFrom(lock).id === id

/** Merges the swaps into a few batches. A batch takes effect if all of its swaps would. */
const batched = (swaps: ReadonlyArray<Swap>, limits: Limits): ReadonlyArray<Swap> => {
  let size = 0
  const batches = Map.groupBy(swaps, ({ from }) => {
    size += from.reduce((sum, [key, value]) => sum + key.length + (value?.length ?? 0), 0)
    return Math.floor(size / batchSize(limits))
  })
  return [...batches.values()].map((batch) => {
    // Earlier versions put TTLs of any length into locks.
    const lives = batch.flatMap(livesOf).map(([key, life]) => [key, life && Math.min(life, maxDurationMs)] as const)
    const [from, to] = [batch.flatMap((swap) => swap.from), batch.flatMap((swap) => swap.to)]
    return { op: "swap", from, to, ...lives.length === 0 ? {} : { lives } }
  })
}

/** The keys whose locks depend on their present values, although the part does not compare those. */
const unreadIn = (part: Swap): ReadonlyArray<string> => {
  const [compared, given] = [new Set(part.from.map(([key]) => key)), new Map(part.to)]
  const needsValue = ([key, life]: readonly [string, number | null]): boolean => life === null || !given.has(key)
  return livesOf(part).filter(needsValue).map(([key]) => key).filter((key) => !compared.has(key))
}

/**
 * The part in the explicit form that its locks need, because a locked key can expire. A key that gets only a new TTL is
 * written again, and an absent key has no TTL to keep. `undefined`: the part gives a TTL to a key that will be absent,
 * so it fails.
 */
const explicit = (part: Swap, read: ReadonlyArray<Said>): Swap | undefined => {
  if (part.lives === undefined) return part
  const from = [...part.from, ...read]
  const [before, given, lives] = [new Map(from), new Map(part.to), new Map(part.lives)]
  for (const [key, life] of lives) {
    const value = given.has(key) ? given.get(key)! : before.get(key)!
    if (value === null) return undefined
    if (life !== null) given.set(key, value)
    else if (before.get(key) === null || !given.has(key)) lives.delete(key)
  }
  const until = part.until === undefined ? {} : { until: part.until }
  return { op: "swap", from, to: [...given], ...lives.size === 0 ? {} : { lives: [...lives] }, ...until }
}

export const lockProtocol = Effect.fnUntraced(function*<E extends Refusal>(
  { execute, read, notDone, shardOf }: OneShard<E>
): Effect.fn.Return<LockProtocol<E>> {
  const clock = yield* Clock.Clock
  const random = yield* Random.Random
  const limits = yield* CurrentLimits

  const pause = Effect.suspend(() => Effect.sleep(Math.ceil(maxDelayMs * random.nextDoubleUnsafe())))

  const perform = (operation: Operation, deadline: number): Effect.Effect<void, E> =>
    Effect.asVoid(execute(operation, deadline))

  /** The value and the lock of each of these keys of one shard. */
  const inspect = (
    keys: ReadonlyArray<string>,
    deadline: number
  ): Effect.Effect<ReadonlyArray<{ key: string; value: string | null; lock: string | null }>, E> =>
    Effect.map(
      read([...keys, ...keys.map(lockOf)], deadline),
      (values) => keys.map((key, n) => ({ key, value: values[n]!, lock: values[keys.length + n]! }))
    )

  const finishShard = Effect.fnUntraced(function*(
    id: string,
    committed: boolean,
    keys: ReadonlyArray<string>,
    deadline: number
  ): Effect.fn.Return<void, E> {
    while (now(clock) < deadline) {
      const finishes = (yield* inspect(keys, deadline))
        .flatMap(({ key, lock, value }) => isLockOf(id, lock) ? [Finish(key, value, lock, committed)] : [])
      const done = yield* Effect.forEach(batched(finishes, limits), (batch) => execute(batch, deadline))
      if (!done.includes(false)) return
    }
    // The record must stay while a lock does.
    return yield* Effect.fail(notDone({ op: "get", key: keys[0]! }, contended))
  })

  /**
   * Finishes a transaction as its home has decided, and aborts it if it is still undecided at `abortAt`. `keys`: those
   * of its keys that are known. Only the record tells a commit from an abort, whatever became of the transaction's own
   * requests.
   */
  const resolve = Effect.fnUntraced(function*(
    id: string,
    home: string,
    keys: ReadonlyArray<string>,
    abortAt: number,
    deadline: number
  ): Effect.fn.Return<void, E> {
    while (now(clock) < deadline) {
      const [lock, record] = yield* read([lockOf(home), recordOf(id)], deadline)
      if (!isLockOf(id, lock)) {
        const committed = record !== null && isRecordText(record!)
        return yield* finish(id, committed ? record! : null, committed ? keysFrom(record!) : keys, deadline)
      }
      yield* now(clock) < abortAt ? pause : perform(Undo(home, lock), deadline)
    }
  }, Effect.provideService(EndsTransaction, true))

  /** Frees the keys of a decided transaction, and then drops its record; null: it has none, and is aborted. */
  const finish = (
    id: string,
    record: string | null,
    keys: ReadonlyArray<string>,
    deadline: number
  ): Effect.Effect<void, E> =>
    Effect.andThen(
      Effect.forEach(Map.groupBy(keys, shardOf).values(), (some) => finishShard(id, record !== null, some, deadline), {
        concurrency: "unbounded",
        discard: true
      }),
      record === null ? Effect.void : perform({ op: "cas", key: recordOf(id), from: record, to: null }, deadline)
    ).pipe(Effect.provideService(EndsTransaction, true))

  /** Frees these keys of one shard from the locks that were found on them. */
  const freeAll = (
    found: ReadonlyArray<{ readonly key: string; readonly lock: string }>,
    deadline: number
  ): Effect.Effect<void, E> =>
    Effect.forEach(Map.groupBy(found, ({ lock }) => isLockText(lock) ? lockFrom(lock).id : lock).values(), (some) => {
      const { lock } = some[0]!
      // A malformed lock belongs to no transaction, and would block its key for ever.
      if (!isLockText(lock) || shardOf(recordOf(lockFrom(lock).id)) !== shardOf(lockFrom(lock).home)) {
        return Effect.forEach(some, (one) => perform(Undo(one.key, one.lock), deadline), { discard: true })
      }
      const { home, id } = lockFrom(lock)
      const abortAt = now(clock) + holdMs(Number(id.split(".")[1]) || 0)
      return resolve(id, home, some.map(({ key }) => key), abortAt, deadline)
    }, { discard: true })

  /** Locks a part's keys. `compared`: how many of its first comparisons are the caller's own. */
  const lockPart = Effect.fnUntraced(function*(
    wanted: Swap,
    part: Swap,
    compared: number,
    deadline: number
  ): Effect.fn.Return<AttemptResult | undefined, E> {
    const keys = keysOf(part)
    while ((yield* execute(wanted, deadline)) !== true) {
      const found = yield* inspect(keys, deadline)
      const taken = found.flatMap(({ key, lock }) => lock === null ? [] : [{ key, lock }])
      const values = new Map(found.map(({ key, value }) => [key, value]))
      const differs = part.from.findIndex(([key, value]) => values.get(key) !== value)
      if (taken.length > 0) yield* freeAll(taken, deadline)
      else if (differs >= 0) return differs < compared ? "mismatch" : "retry"
      else if (part.until !== undefined) {
        const texts = yield* read(part.until.map(([key]) => key), deadline, "ends")
        if (part.until.some(([, end], n) => (texts[n] === null ? null : lastingFrom(texts[n]!).end) !== end))
          return "mismatch"
      }
      if (now(clock) >= deadline) return yield* Effect.fail(notDone(part, contended))
    }
    return undefined
  })

  /** Locks all parts in order. The result is the home's part as it was locked, or why the attempt ends. */
  const lockAll = Effect.fnUntraced(function*(
    id: string,
    home: string,
    parts: ReadonlyArray<Swap>,
    deadline: number
  ): Effect.fn.Return<Swap | AttemptResult, E> {
    let first: Swap | undefined
    for (const asked of parts) {
      const unread = unreadIn(asked)
      const values = unread.length === 0 ? [] : yield* read(unread, deadline)
      const part = explicit(asked, unread.map((key, n) => [key, values[n]!]))
      if (part === undefined) return "mismatch"
      const locking = lockKeysWithin(limits, id, home, part)
      if (locking === undefined) return yield* Effect.fail(notDone(part, exceeded.entry(limits)))
      const result = yield* lockPart(locking, part, asked.from.length, deadline)
      if (result !== undefined) return result
      first ??= part
    }
    return first!
  })

  const attempt = (swap: Swap, retries: number, deadline: number): Effect.Effect<AttemptResult, E> => {
    const keys = keysOf(swap)
    const parts = [...partsOf(swap, shardOf).values()]
    const home = keysOf(parts[0]!)[0]!
    const id = `${shardOf(home)}.${Math.min(retries, 6)}.${random.nextIntUnsafe().toString(36)}${
      random.nextIntUnsafe().toString(36)
    }`
    return Effect.mapError(lockAll(id, home, parts, deadline), ({ message, reason = message }) => notDone(swap, reason))
      .pipe(
        Effect.flatMap((locked): Effect.Effect<AttemptResult, E> =>
          typeof locked === "string"
            ? Effect.succeed(locked)
            : Effect.map(execute(Commit(id, home, locked, keys), deadline), (done) =>
              done === true ? "committed" : "retry")
        ),
        // The cleanup runs in the background. A request that meets a remaining lock does the same cleanup.
        Effect.onExit((exit) => {
          const until = now(clock) + cleanupTimeoutMs + transferTime(swap)
          const isCommitted = exit._tag === "Success" && exit.value === "committed"
          return startDetachedTask(
            Effect.ignore(
              isCommitted ? finish(id, recordText(keys), keys, until) : resolve(id, home, keys, 0, until)
            ),
            "end of a transaction"
          )
        })
      )
  }

  return {
    free: (key, deadline) =>
      Effect.flatMap(
        read([lockOf(key)], deadline),
        ([lock]) => lock === null ? Effect.void : freeAll([{ key, lock: lock! }], deadline)
      ),
    swap: Effect.fnUntraced(function*(swap: Swap, deadline: number): Effect.fn.Return<boolean, E> {
      const problem = numberProblem(swap)
      if (problem !== undefined) return yield* Effect.fail(notDone(swap, problem))
      for (let retries = 0; now(clock) < deadline; retries++) {
        const result = yield* attempt(swap, retries, deadline)
        if (result !== "retry") return result === "committed"
        yield* pause
      }
      return yield* Effect.fail(notDone(swap, contended))
    })
  }
})
