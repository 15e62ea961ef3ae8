/**
 * The ledger: a shard's state for cross-shard transactions, stored next to its keys. It is part of snapshots,
 * migrations and backups. Intents.ts has the rules that change it.
 */
import type { Said, Swap } from "../kv/Map.ts"
import type { KV, SessionId, Time } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Shard } from "./Configs.ts"

/**
 * The home shard, and the session and sequence number of the transaction's `decide` request there: `3:17:2`. A
 * transaction from before a restore, or of the lock protocol, has an id that begins with its home and names no session.
 */
export type TransactionId = string

/** A request's position in a session. */
export interface Slot {
  readonly session: SessionId
  readonly seq: number
}

export const transactionId = (home: Shard, { seq, session }: Slot): TransactionId => `${home}:${session}:${seq}`

export const homeOf = (id: TransactionId): Shard => Number.parseInt(id, 10)

/** The slot of the transaction's `decide`. Session 0, which never exists, stands for none. */
export const slotOf = (id: TransactionId): Slot => {
  const [, session = 0, seq = 0] = /^\d+:(\d+):(\d+)$/.exec(id) ?? []
  return { session: Number(session), seq: Number(seq) }
}

/** How long a transaction may block others at its first attempt. Each retry doubles it. */
export const firstHoldMs = 200

/** The prepared part of a transaction in one shard. */
export interface Intent {
  /** The locked keys, each with the expiry that it had; null: none. */
  readonly held: ReadonlyArray<readonly [key: string, end: Time | null]>
  /** The writes and TTLs that a commit applies, as in a swap. */
  readonly to: ReadonlyArray<Said>
  readonly lives: NonNullable<Swap["lives"]>
  /** How long a blocked request waits for the coordinator before a server recovers the transaction. */
  readonly timeoutMs: number
}

export interface Ledger {
  readonly intents: Table.Table<TransactionId, Intent>
  /** An index of `intents`: the transaction that has locked each key. */
  readonly owners: Table.Table<string, TransactionId>
  /** The transactions that were committed in this shard, each with the other shards that may still have its intents. */
  readonly records: Table.Table<TransactionId, ReadonlyArray<Shard>>
  /** The number of writes to each hash bucket of keys. */
  readonly versions: Table.Table<number, number>
  /** Sessions up to this id began before a restore or the conversion, and are barred from transactions. */
  readonly barrier: SessionId
}

export const EmptyLedger: Ledger = {
  intents: Table.empty,
  owners: Table.empty,
  records: Table.empty,
  versions: Table.empty,
  barrier: 0
}

/** The part of a converted shard that transactions read and change. */
export interface Store {
  readonly kv: KV
  readonly ledger: Ledger
}

/** The ledger with this intent, or without one (null). */
export const withIntent = (ledger: Ledger, id: TransactionId, intent: Intent | null): Ledger => {
  let { owners } = ledger
  for (const [key] of Table.get(ledger.intents, id)?.held ?? []) {
    // The chunks of a migration may bring a key's next intent before they remove this one.
    if (Table.get(owners, key) === id) owners = Table.remove(owners, key)
  }
  for (const [key] of intent?.held ?? []) owners = Table.set(owners, key, id)
  const intents = intent === null ? Table.remove(ledger.intents, id) : Table.set(ledger.intents, id, intent)
  return { ...ledger, intents, owners }
}

/** The ledger with this record, or without one (null). */
export const withRecord = (ledger: Ledger, id: TransactionId, participants: ReadonlyArray<Shard> | null): Ledger => ({
  ...ledger,
  records: participants === null ? Table.remove(ledger.records, id) : Table.set(ledger.records, id, participants)
})

/** The key's hash bucket, one of 4,096. */
export const bucketOf = (key: string): number => Table.placeOfKey(key) >>> 20

/** The bytes that an intent counts toward the quota: the keys and values that it will write. */
export const intentBytes = ({ to }: Intent): number =>
  to.reduce((sum, [key, value]) => sum + (value === null ? 0 : key.length + value.length), 0)

/** A part of the difference between two ledgers; null removes an intent or a record. */
export interface LedgerChange {
  readonly intents: Table.Table<TransactionId, Intent | null>
  readonly records: Table.Table<TransactionId, ReadonlyArray<Shard> | null>
  readonly versions: Ledger["versions"]
  readonly barrier: SessionId
}

/**
 * The ledger with an index that is built from its intents. Between the chunks of a migration two intents may hold one
 * key, and a snapshot does not say which came last.
 */
const reindexed = (ledger: Ledger): Ledger => {
  const held = [...Table.walk(ledger.intents)].flatMap(([id, { held }]) => held.map(([key]) => [key, id] as const))
  return { ...ledger, owners: Table.tableOf(held) }
}

export const withChange = (before: Ledger, { barrier, intents, records, versions }: LedgerChange): Ledger => {
  let ledger = before
  for (const [id, intent] of Table.walk(intents)) ledger = withIntent(ledger, id, intent)
  if (intents.size > 0) ledger = reindexed(ledger)
  for (const [id, participants] of Table.walk(records)) ledger = withRecord(ledger, id, participants)
  let counted = ledger.versions
  for (const [bucket, version] of Table.walk(versions)) counted = Table.set(counted, bucket, version)
  return { ...ledger, versions: counted, barrier }
}
