/**
 * The reader of the lock protocol, with which earlier versions ran cross-shard transactions. Its locks and records are
 * values in the key-value store of their shard, under reserved names. Nothing writes them now, but old logs, snapshots
 * and backups have them until Conversion.ts turns them into intents.
 */
import { valueOf, written } from "../kv/Map.ts"
import type { Data, Said, Swap } from "../kv/Map.ts"
import type { KV } from "../kv/Sessions.ts"
import type { Shard } from "./Configs.ts"
import { cachedScan } from "./cachedScan.ts"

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

export const lockText = ({ home, id, life, to }: Lock): string =>
  JSON.stringify([id, home, to, ...life === undefined ? [] : [life]])

const lockFrom = (text: string): Lock => {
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
const isLockText = (text: string): boolean => {
  const fields = parsed(text)
  if (!Array.isArray(fields)) return false
  const [id, home, to, life = null] = fields as ReadonlyArray<unknown>
  return isText(id) && isText(home)
    && Array.isArray(to) && to.length <= 1 && to.every((value) => value === null || isText(value))
    && (life === null || (Number.isSafeInteger(life) && (life as number) >= 0))
}

const isRecordText = (text: string): boolean => {
  const keys = parsed(text)
  return Array.isArray(keys) && keys.every(isText)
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
