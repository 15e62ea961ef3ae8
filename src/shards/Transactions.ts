/**
 * The lock protocol: cross-shard transactions in shards that are not converted to intents (Conversion.ts). Locks and
 * records are values in the key-value store of their shard, under reserved names, and a transaction is made of ordinary
 * swaps on one shard each. src/client/LockProtocol.ts sends them.
 *
 * On two shards, a read or a write takes five entries, and a writer waits for three. An abandoned transaction ends only
 * when a request meets one of its locks. This protocol is simulated, but not model-checked.
 */
import { keysOf, livesOf, valueOf, written } from "../kv/Map.ts"
import type { Data, Operation, Said, Swap } from "../kv/Map.ts"
import type { KV } from "../kv/Sessions.ts"
import type { Shard } from "./Configs.ts"
import { cachedScan } from "./cachedScan.ts"

/** How long a transaction may block others at its first attempt, in either protocol. Each retry doubles it. */
export const firstHoldMs = 200

/** The lock on one key: the transaction that holds it, and the home key at which that transaction is decided. */
export interface Lock {
  readonly id: string
  readonly home: string
  /** The value that a commit writes to the key; empty: the key keeps its value. */
  readonly to: readonly [] | readonly [string | null]
  /** The TTL, as in `Swap.lives`, counted from the release of the lock. */
  readonly life?: number | null
}

const lockPrefix = "\0lock "
const recordPrefix = "\0record "

/** The reserved key that stores this key's lock. Both keys are in the same shard. */
export const lockOf = (key: string): string => lockPrefix + key

/** The key that this name locks; `undefined` if the name is not a lock's. */
export const lockedBy = (name: string): string | undefined =>
  name.startsWith(lockPrefix) ? name.slice(lockPrefix.length) : undefined

/**
 * The reserved key of the commit record, which lists the transaction's keys. The record is in the home's shard, whose
 * number begins the id.
 */
export const recordOf = (id: string): string => recordPrefix + id

/** Names that no client may use. */
export const isReserved = (key: string): boolean =>
  key.startsWith("\0") && (key.startsWith(lockPrefix) || key.startsWith(recordPrefix))

/** The location of a reserved key: the key whose shard it shares, or a shard number. */
export const placeOf = (name: string): string | Shard =>
  lockedBy(name) ?? Number.parseInt(name.slice(recordPrefix.length))

// JSON encodes a text and its bytes in the same way, so clients with either representation read each other's locks.

export const lockText = ({ home, id, life, to }: Lock): string =>
  JSON.stringify([id, home, to, ...life === undefined ? [] : [life]])

export const lockFrom = (text: string): Lock => {
  const [id, home, to, life] = JSON.parse(text) as [string, string, Lock["to"], (number | null)?]
  return { id, home, to, ...life === undefined ? {} : { life } }
}

const parsed = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

const isText = (value: unknown): value is string => typeof value === "string"

/** Whether `lockText` could have made this text. Earlier versions let clients store anything under a reserved name. */
export const isLockText = (text: string): boolean => {
  const fields = parsed(text)
  if (!Array.isArray(fields)) return false
  const [id, home, to, life = null] = fields as ReadonlyArray<unknown>
  return isText(id) && isText(home)
    && Array.isArray(to) && to.length <= 1 && to.every((value) => value === null || isText(value))
    && (life === null || (Number.isSafeInteger(life) && (life as number) >= 0))
}

export const recordText = (keys: ReadonlyArray<string>): string => JSON.stringify(keys.toSorted())

export const keysFrom = (text: string): ReadonlyArray<string> => JSON.parse(text) as ReadonlyArray<string>

export const isRecordText = (text: string): boolean => {
  const keys = parsed(text)
  return Array.isArray(keys) && keys.every(isText)
}

/** Whether the operation leaves nothing but well-formed locks and records under reserved names. */
export const isWellFormed = (operation: Operation): boolean => {
  if (operation.op === "get" || (operation.op === "cas" && operation.to === null)) return true
  if (operation.op !== "swap") return !isReserved(operation.key)
  const isValidWrite = ([name, value]: Said): boolean =>
    value === null || !isReserved(name) || (lockedBy(name) === undefined ? isRecordText(value) : isLockText(value))
  return operation.to.every(isValidWrite) && !livesOf(operation).some(([name]) => isReserved(name))
}

/**
 * Whether the quota must let this operation pass: it releases a lock, which was charged for the value that it writes;
 * or it locks keys only to read or delete them.
 */
export const isQuotaFree = (operation: Operation): boolean => {
  if (operation.op !== "swap") return false
  const isLock = ([name]: Said): boolean => lockedBy(name) !== undefined
  const storesNothing = (text: string): boolean => isLockText(text) && typeof lockFrom(text).to[0] !== "string"
  return operation.to.some((said) => isLock(said) && said[1] === null)
    || operation.to.every((said) => isLock(said) && storesNothing(said[1]!))
}

export interface StoredLock {
  readonly name: string
  readonly key: string
  readonly text: string
  readonly lock: Lock
}

export const reservedIn = cachedScan(isReserved)

/** The well-formed locks in a store. */
export const locksIn = (data: Data): ReadonlyArray<StoredLock> =>
  reservedIn(data).flatMap((name) => {
    const [key, text] = [lockedBy(name), valueOf(data, name)!]
    return key === undefined || isReserved(key) || !isLockText(text) ? [] : [{ name, key, text, lock: lockFrom(text) }]
  })

/** The well-formed records in a store. */
export const recordsIn = (data: Data): ReadonlyArray<{ readonly name: string; readonly id: string }> =>
  reservedIn(data)
    .filter((name) => lockedBy(name) === undefined && isRecordText(valueOf(data, name)!))
    .map((name) => ({ name, id: name.slice(recordPrefix.length) }))

/** The store after a restore: its transactions get new ids, as `Restored` of Intents.ts explains. */
export const withRenamedLocks = (kv: KV): KV => {
  const records = recordsIn(kv.data)
  return {
    ...kv,
    data: written(kv.data, [
      ...locksIn(kv.data).map(({ lock, name }): Said => [name, lockText({ ...lock, id: `${lock.id}r` })]),
      ...records.map(({ name }): Said => [name, null]),
      ...records.map(({ id, name }): Said => [recordOf(`${id}r`), valueOf(kv.data, name)])
    ])
  }
}

/** The lock of each key of a swap's part. */
const locksOf = (id: string, home: string, part: Swap): ReadonlyArray<readonly [name: string, text: string]> => {
  const [to, lives] = [new Map(part.to), new Map(livesOf(part))]
  return keysOf(part).map((key) => {
    const [newValue, life] = [to.get(key), lives.get(key)]
    const lock: Lock = { id, home, to: newValue === undefined ? [] : [newValue?.toWellFormed() ?? null] }
    return [lockOf(key), lockText(life === undefined ? lock : { ...lock, life })]
  })
}

/** Locks the keys of a swap's part in one shard, if they are free and have the values and expiry that it expects. */
export const LockKeys = (id: string, home: string, part: Swap): Swap => {
  const locks = locksOf(id, home, part)
  const until = part.until === undefined ? {} : { until: part.until }
  return { op: "swap", from: [...part.from, ...locks.map(([name]): Said => [name, null])], to: locks, ...until }
}

/**
 * Commits the transaction, unless it was aborted or a key of this shard has expired meanwhile. `part`: the
 * transaction's part in its home shard. `keys`: all keys of the transaction.
 */
export const Commit = (id: string, home: string, part: Swap, keys: ReadonlyArray<string>): Swap => {
  const locks = locksOf(id, home, part)
  return {
    op: "swap",
    from: [locks.find(([name]) => name === lockOf(home))!, ...part.from],
    to: [...part.to, ...locks.map(([name]): Said => [name, null]), [recordOf(id), recordText(keys)]],
    ...part.lives === undefined ? {} : { lives: part.lives }
  }
}

/** Aborts the transaction that holds this lock on its home key, if the lock still exists. */
export const Undo = (home: string, lock: string): Operation => ({ op: "cas", key: lockOf(home), from: lock, to: null })

/**
 * Unlocks a key of a decided transaction, if the key still has this lock and, where that matters, this value. A key
 * that has expired meanwhile did so after the transaction, and stays deleted.
 */
export const Finish = (key: string, value: string | null, lock: string, committed: boolean): Swap => {
  const { life, to } = lockFrom(lock)
  const free = [lockOf(key), null] as const
  if (!committed || (value === null && (to.length === 0 || life === null)))
    return { op: "swap", from: [[lockOf(key), lock]], to: [free] }
  return {
    op: "swap",
    from: [[lockOf(key), lock], ...life === undefined ? [] : [[key, value] as const]],
    to: [free, ...to.map((newValue) => [key, newValue] as const)],
    ...life === undefined ? {} : { lives: [[key, life]] }
  }
}

/**
 * The locked keys among `keys`. A key whose lock is also in `keys` is left out: such a request is part of a
 * transaction.
 */
export const takenAmong = (data: Data, keys: ReadonlyArray<string>): ReadonlyArray<string> => {
  const taken = keys.filter((key) => !isReserved(key) && valueOf(data, lockOf(key)) !== null)
  if (taken.length === 0) return taken
  const named = new Set(keys)
  return taken.filter((key) => !named.has(lockOf(key)))
}
