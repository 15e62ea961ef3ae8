/**
 * The lock protocol: cross-shard transactions in shards that are not converted to intents (Conversion.ts). Locks and records
 * are values in the map of their shard, under reserved names, and a transaction is made of ordinary swaps on one shard each.
 * src/client/LockProtocol.ts sends them.
 */
import { keysOf, livesOf, valueOf, written } from "../kv/Map.ts"
import type { Data, Operation, Said, Swap } from "../kv/Map.ts"
import type { KV } from "../kv/Sessions.ts"
import type { Shard } from "./Configs.ts"
import { cachedScan } from "./cachedScan.ts"

/** How long a transaction may block others at its first attempt, in either protocol. Each retry doubles it. */
export const firstHoldMs = 200

/** Of one key: whose it is, and at which key that transaction is decided. */
export interface Lock {
  readonly id: string
  readonly home: string
  /** The value that the key gets by it; none: it stays as it is. */
  readonly to: readonly [] | readonly [string | null]
  /** As in `Swap.lives`, counted from when the key is free. */
  readonly life?: number | null
}

const lockPrefix = "\0lock "
const recordPrefix = "\0record "

/** The key whose value is the lock of this one. It is of the same shard. */
export const lockOf = (key: string): string => lockPrefix + key

/** Whose lock it is; `undefined`: nobody's, the name is that of another value. */
export const lockedBy = (name: string): string | undefined => name.startsWith(lockPrefix) ? name.slice(lockPrefix.length) : undefined

/** The key whose value says that the transaction is committed, and which keys it had. It is of its home's shard, whose number the id begins with. */
export const recordOf = (id: string): string => recordPrefix + id

/** Names that no client may use. */
export const isReserved = (key: string): boolean => key.startsWith("\0") && (key.startsWith(lockPrefix) || key.startsWith(recordPrefix))

/** Where a reserved key is: with this key, or in this shard. */
export const placeOf = (name: string): string | Shard => lockedBy(name) ?? Number.parseInt(name.slice(recordPrefix.length))

// In JSON the bytes of a text and the text itself are written alike, so clients that have the one read what the others wrote.

export const lockText = ({ home, id, life, to }: Lock): string => JSON.stringify([id, home, to, ...life === undefined ? [] : [life]])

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
  const fits = ([name, value]: Said): boolean =>
    value === null || !isReserved(name) || (lockedBy(name) === undefined ? isRecordText(value) : isLockText(value))
  return operation.to.every(fits) && !livesOf(operation).some(([name]) => isReserved(name))
}

/**
 * Whether the quota must let this operation pass: it frees a lock, which was charged for the value that it writes; or it
 * locks keys only to read or delete them.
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

/** The well-formed locks in a map. */
export const locksIn = (data: Data): ReadonlyArray<StoredLock> =>
  reservedIn(data).flatMap((name) => {
    const [key, text] = [lockedBy(name), valueOf(data, name)!]
    return key === undefined || isReserved(key) || !isLockText(text) ? [] : [{ name, key, text, lock: lockFrom(text) }]
  })

/** The well-formed records in a map. */
export const recordsIn = (data: Data): ReadonlyArray<{ readonly name: string; readonly id: string }> =>
  reservedIn(data)
    .filter((name) => lockedBy(name) === undefined && isRecordText(valueOf(data, name)!))
    .map((name) => ({ name, id: name.slice(recordPrefix.length) }))

/** The map after a restore: as `Restored` of Intents.ts says, its transactions get new ids. */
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
    const [given, life] = [to.get(key), lives.get(key)]
    const lock: Lock = { id, home, to: given === undefined ? [] : [given?.toWellFormed() ?? null] }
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
 * Commits the transaction, if nobody has undone it, and no key has ended here meanwhile. `part`: its part in the shard of its
 * home. `keys`: all of its keys.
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

/** Undoes the transaction that has this lock at its home, if it is still there. */
export const Undo = (home: string, lock: string): Operation => ({ op: "cas", key: lockOf(home), from: lock, to: null })

/**
 * Frees a key of a transaction that is decided, if it still has this lock, and this value where that matters: a key that has ended
 * meanwhile did so after the transaction, and stays gone.
 */
export const Finish = (key: string, value: string | null, lock: string, committed: boolean): Swap => {
  const { life, to } = lockFrom(lock)
  const free = [lockOf(key), null] as const
  if (!committed || (value === null && (to.length === 0 || life === null))) return { op: "swap", from: [[lockOf(key), lock]], to: [free] }
  return {
    op: "swap",
    from: [[lockOf(key), lock], ...life === undefined ? [] : [[key, value] as const]],
    to: [free, ...to.map((given) => [key, given] as const)],
    ...life === undefined ? {} : { lives: [[key, life]] }
  }
}

/** The keys that are locked, but for those whose locks are named too: that request is part of a transaction. */
export const takenAmong = (data: Data, keys: ReadonlyArray<string>): ReadonlyArray<string> => {
  const taken = keys.filter((key) => !isReserved(key) && valueOf(data, lockOf(key)) !== null)
  if (taken.length === 0) return taken
  const named = new Set(keys)
  return taken.filter((key) => !named.has(lockOf(key)))
}
