/**
 * The key listing of a shard, in pages, for scans. Each page has a reserved name, as locks and records do, so a client
 * reads a page like a value, from whichever group owns the shard (`scan` of src/client/ReadMode.ts).
 */
import { valueOf } from "../kv/Map.ts"
import type { Data, Said } from "../kv/Map.ts"
import * as Table from "../kv/Table.ts"
import type { Shard } from "./Configs.ts"
import type { Ledger } from "./Ledger.ts"
import { isReserved, lockOf, locksIn, recordOf, reservedIn } from "./Transactions.ts"

/** Keys in a part, at most, but for those of one place. */
const most = 10_000

/** A part also ends at the first place after so many bytes of keys. */
const mostBytes = 2 ** 20

/** The part that begins at a place (`Table.placeOfKey`), of so many keys. */
export const partName = (shard: Shard, from: number, count: number): string => recordOf(`${shard}.${from}.${count}`)

/**
 * The same part, for a reader that waits for no transaction. The keys that transactions are about to create or delete are
 * neither listed nor counted; their locks (`lockOf`) are listed instead. Earlier versions refuse the name.
 */
export const openPartName = (shard: Shard, from: number, count: number): string => `${partName(shard, from, count)}.open`

const numbers = /^\0record \d+\.(\d+)\.(\d+)(\.open)?$/

export const isScanName = (name: string): boolean => numbers.test(name)

/** The names that a command in the log may use. Replicas of all versions must agree on them. */
export const isPartName = (name: string): boolean => isScanName(name) && !name.endsWith(".open")

export interface Part {
  /** Where the next one begins; null: this is the last. */
  readonly next: number | null
  /** Of how many keys the shard has. */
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
  const last = page.keys.findIndex((key) => (bytes += key.length) > mostBytes)
  return last < 0 ? page : Table.keysFrom(data, from, last + 1)
}

/**
 * What the name has, as values. A part of no keys asks for the size; it holds its own name instead of keys if `isOverdue`
 * says that the size counts expired keys. `locked`: keys that would be told, or counted, or wouldn't, if the transactions that
 * have locked them are committed. They may be, and whoever was answered so looks for what they did.
 */
export const partValues = (data: Data, name: string, ledger?: Ledger, isOverdue = false): {
  readonly values: readonly [next: string | null, size: string, ...keys: ReadonlyArray<string>]
  readonly locked: ReadonlyArray<string>
} => {
  const [, from, count] = numbers.exec(name)!.map(Number)
  const { keys, next } = pageOf(data, from!, Math.min(count!, most))
  const isAsked = (key: string): boolean => {
    const place = Table.placeOfKey(key)
    return count === 0 || (place >= from! && (next === null || place < next))
  }
  const comesOrGoes = ([key, value]: Said): boolean => (value === null) !== (valueOf(data, key) === null)
  const listed = count === 0 && isOverdue ? [name] : keys.filter((key) => !isReserved(key))
  const size = data.size - reservedIn(data).length
  const locked = pendingWrites(data, ledger).filter(comesOrGoes).map(([key]) => key).filter(isAsked)
  const after = next === null ? null : `${next}`
  if (!name.endsWith(".open")) return { values: [after, `${size}`, ...listed], locked }
  const undecided = new Set(locked)
  const stored = [...undecided].filter((key) => valueOf(data, key) !== null).length
  return { values: [after, `${size - stored}`, ...listed.filter((key) => !undecided.has(key)), ...[...undecided].map(lockOf)], locked: [] }
}

export const partIn = ([next, size, ...keys]: ReadonlyArray<string | null>): Part =>
  ({ next: next === null ? null : Number(next), size: Number(size), keys: keys as ReadonlyArray<string> })
