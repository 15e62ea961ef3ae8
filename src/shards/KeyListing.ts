/**
 * The key listing of a shard, in pages, for scans. Each page has a reserved name, as locks and records do, so a client
 * reads a page like a value, from whichever group owns the shard (`scan` of src/client/ReadMode.ts).
 */
import { valueOf } from "../kv/Map.ts"
import type { Data, Said } from "../kv/Map.ts"
import * as Table from "../kv/Table.ts"
import type { Shard } from "./Configs.ts"
import type { Ledger } from "./Ledger.ts"
import { isReserved, locksIn, recordOf, reservedIn } from "./Transactions.ts"

/** Keys in a part, at most, but for those of one place. */
const most = 10_000

/** The part that begins at a place (`Table.placeOfKey`), of so many keys. */
export const partName = (shard: Shard, from: number, count: number): string => recordOf(`${shard}.${from}.${count}`)

const numbers = /^\0record \d+\.(\d+)\.(\d+)$/

export const isPartName = (name: string): boolean => numbers.test(name)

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
  const { keys, next } = Table.keysFrom(data, from!, Math.min(count!, most))
  const isAsked = (key: string): boolean => {
    const place = Table.placeOfKey(key)
    return count === 0 || (place >= from! && (next === null || place < next))
  }
  const comesOrGoes = ([key, value]: Said): boolean => (value === null) !== (valueOf(data, key) === null)
  const listed = count === 0 && isOverdue ? [name] : keys.filter((key) => !isReserved(key))
  return {
    values: [next === null ? null : `${next}`, `${data.size - reservedIn(data).length}`, ...listed],
    locked: pendingWrites(data, ledger).filter(comesOrGoes).map(([key]) => key).filter(isAsked)
  }
}

export const partIn = ([next, size, ...keys]: ReadonlyArray<string | null>): Part =>
  ({ next: next === null ? null : Number(next), size: Number(size), keys: keys as ReadonlyArray<string> })
