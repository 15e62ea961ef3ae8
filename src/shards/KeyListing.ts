/**
 * The key listing of a shard, in pages, for scans. Each page has a reserved name, as locks and records do, so a client
 * reads a page like a value, from whichever group owns the shard (`scan` of src/client/ReadMode.ts).
 */
import { valueOf } from "../kv/Map.ts"
import type { Data, Said } from "../kv/Map.ts"
import * as Table from "../kv/Table.ts"
import type { Shard } from "./Configs.ts"
import type { Ledger } from "./Ledger.ts"
import { isReserved, lockOf, locksIn, recordOf, reservedIn } from "./LegacyLocks.ts"

/** The maximum number of keys in a page. Keys with the same hash position stay together, and may exceed the limit. */
const maxKeys = 10_000

/** A page also ends at the first hash position after this many bytes of keys. */
const maxBytes = 2 ** 20

/** The name of the page of `count` keys that begins at hash position `from` (`Table.placeOfKey`). */
export const partName = (shard: Shard, from: number, count: number): string => recordOf(`${shard}.${from}.${count}`)

/**
 * The name of the same page, for a reader that waits for no transaction. The keys that transactions are about to create
 * or delete are neither listed nor counted; their locks (`lockOf`) are listed instead.
 */
export const openPartName = (shard: Shard, from: number, count: number): string =>
  `${partName(shard, from, count)}.open`

const pageNamePattern = /^\0record \d+\.(\d+)\.(\d+)(\.open)?$/

export const isScanName = (name: string): boolean => pageNamePattern.test(name)

/** The names that a command in the log may use. Replicas of all versions must agree on them. */
export const isPartName = (name: string): boolean => isScanName(name) && !name.endsWith(".open")

export interface Part {
  /** The position of the next page; null: this page is the last. */
  readonly next: number | null
  /** The total number of keys in the shard. */
  readonly size: number
  readonly keys: ReadonlyArray<string>
}

/** The values that transactions are about to give to keys; null deletes a key. */
const pendingWrites = (data: Data, ledger: Ledger | undefined): ReadonlyArray<Said> =>
  ledger === undefined
    ? locksIn(data).flatMap(({ key, lock }) => lock.to.map((value): Said => [key, value]))
    : [...Table.walk(ledger.intents)].flatMap(([, { to }]) => to)

const pageOf = (data: Data, from: number, count: number): ReturnType<typeof Table.keysFrom<string>> => {
  const page = Table.keysFrom(data, from, count)
  let bytes = 0
  const last = page.keys.findIndex((key) => (bytes += key.length) > maxBytes)
  return last < 0 ? page : Table.keysFrom(data, from, last + 1)
}

/**
 * The page with this name, as a list of values. A page of zero keys requests only the size; that page lists its own
 * name instead of keys if `isOverdue` says that the size counts expired keys.
 *
 * `locked`: the keys whose presence in the list or the count depends on whether the transactions that lock them commit.
 * Such a transaction may already be committed, and a client that received that reply expects to see its writes.
 */
export const partValues = (data: Data, name: string, ledger?: Ledger, isOverdue = false): {
  readonly values: readonly [next: string | null, size: string, ...keys: ReadonlyArray<string>]
  readonly locked: ReadonlyArray<string>
} => {
  const [, from, count] = pageNamePattern.exec(name)!.map(Number)
  const { keys, next } = pageOf(data, from!, Math.min(count!, maxKeys))
  const isInPage = (key: string): boolean => {
    const position = Table.placeOfKey(key)
    return count === 0 || (position >= from! && (next === null || position < next))
  }
  const createsOrDeletes = ([key, value]: Said): boolean => (value === null) !== (valueOf(data, key) === null)
  const listed = count === 0 && isOverdue ? [name] : keys.filter((key) => !isReserved(key))
  const size = data.size - reservedIn(data).length
  const locked = pendingWrites(data, ledger).filter(createsOrDeletes).map(([key]) => key).filter(isInPage)
  const after = next === null ? null : `${next}`
  if (!name.endsWith(".open")) return { values: [after, `${size}`, ...listed], locked }
  const undecided = new Set(locked)
  const stored = [...undecided].filter((key) => valueOf(data, key) !== null).length
  return {
    values: [after, `${size - stored}`, ...listed.filter((key) => !undecided.has(key)), ...[...undecided].map(lockOf)],
    locked: []
  }
}

export const partIn = ([next, size, ...keys]: ReadonlyArray<string | null>): Part => ({
  next: next === null ? null : Number(next),
  size: Number(size),
  keys: keys as ReadonlyArray<string>
})
