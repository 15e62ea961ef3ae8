/**
 * One shard's side of two-phase commit. Twin of spec/Intents.tla. Coordinator.ts decides which request is sent next,
 * and docs/learn/9-transactions.md explains the protocol.
 */
import { epochOf } from "../kv/Epochs.ts"
import { withEnds } from "../kv/expiringKeys.ts"
import { executeAt, keysOf, livesOf, valueOf } from "../kv/Map.ts"
import type { Swap } from "../kv/Map.ts"
import { Advance, deadline } from "../kv/Sessions.ts"
import type { KV, SessionId, Time } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Shard } from "./Configs.ts"
import { bucketOf, EmptyLedger, slotOf, withIntent, withRecord } from "./Ledger.ts"
import type { Ledger, Slot, Store, TransactionId } from "./Ledger.ts"
import { withRenamedLocks } from "./LegacyLocks.ts"

export interface PrepareRequest {
  readonly type: "prepare"
  readonly id: TransactionId
  /** In a session with this shard. */
  readonly slot: Slot
  /** The transaction's part in this shard. */
  readonly swap: Swap
  readonly timeoutMs: number
}

export interface DecideRequest {
  readonly type: "decide"
  readonly id: TransactionId
  readonly swap: Swap
  /** The shards that have prepared. */
  readonly participants: ReadonlyArray<Shard>
}

export type TransactionRequest =
  | PrepareRequest
  | DecideRequest
  | { readonly type: "settle" | "commit" | "abort" | "forget"; readonly id: TransactionId }
  /** The request only converts the shard, as every request of this type does first (Conversion.ts). */
  | { readonly type: "convert" }

/**
 * A shard's reply. `no`: a comparison failed. `fenced`: `settle` came first, so `decide` never takes effect. `unknown`:
 * the session has expired or moved on, so the request takes no effect from now on, but may have taken effect earlier.
 */
export type Vote = (typeof votes)[number]

export const votes = ["yes", "no", "fenced", "unknown"] as const

/** The transaction whose intent blocks a request. */
export interface Blocker {
  readonly id: TransactionId
  readonly timeoutMs: number
}

export interface Voted {
  readonly store: Store
  /** A blocked request leaves no trace, and can be retried. */
  readonly reply: Vote | Blocker
}

/** Txn.Locked: no request reads or writes a key that has an intent. */
export const blockerOf = (ledger: Ledger, keys: ReadonlyArray<string>): Blocker | undefined => {
  if (ledger.owners.size === 0) return undefined
  for (const key of keys) {
    const id = Table.get(ledger.owners, key)
    if (id !== undefined) return { id, timeoutMs: Table.get(ledger.intents, id)!.timeoutMs }
  }
  return undefined
}

/** One of the transactions that have an intent. */
export const anyBlocker = (ledger: Ledger): Blocker | undefined => {
  const ids = Table.entries(ledger.intents).map(([id]) => id)
  for (const id of ids) return { id, timeoutMs: Table.get(ledger.intents, id)!.timeoutMs }
  return undefined
}

/** Txn.Version: every write to a key raises the version of its bucket. A clear raises none: it acts like an expiry. */
export const withWrites = (ledger: Ledger, keys: ReadonlyArray<string>): Ledger => {
  let { versions } = ledger
  for (const bucket of new Set(keys.map(bucketOf))) {
    versions = Table.set(versions, bucket, (Table.get(versions, bucket) ?? 0) + 1)
  }
  return { ...ledger, versions }
}

/**
 * The same version at two moments means that none of these keys was written or has expired in between.
 * Txn.Epoch: a restored or rebuilt cluster counts the same writes again, but in another epoch.
 */
export const versionOf = (store: Store, keys: ReadonlyArray<string>): string => {
  const { kv, ledger } = store
  const writes = keys.reduce((sum, key) => sum + (Table.get(ledger.versions, bucketOf(key)) ?? 0), 0)
  const present = keys.filter((key) => valueOf(kv.data, key) !== null).length
  return `${epochOf(kv)}.${writes}.${present}`
}

/** The vote of a slot that is used up; `undefined`: the slot is still open. */
export const voteIn = (store: Store, slot: Slot): Vote | undefined => {
  const session = Table.get(store.kv.sessions, slot.session)
  // Txn.Barrier: a restore may have lost the intents that this session's transaction has prepared elsewhere.
  if (session === undefined || slot.session <= store.ledger.barrier || slot.seq < session.first) return "unknown"
  const response = Table.get(session.replies, slot.seq)
  return response === undefined ? undefined : response === true ? "yes" : response === false ? "no" : "fenced"
}

/**
 * Txn.Once: the session caches the vote. A session has one transaction request at a time, so earlier votes are dropped.
 */
export const Cast = (store: Store, slot: Slot, vote: Vote): Voted => {
  const { kv } = store
  const replies = Table.tableOf([[slot.seq, vote === "fenced" ? null : vote === "yes"]], Table.byNumber)
  const session = { ...Table.get(kv.sessions, slot.session)!, used: kv.time, first: slot.seq, replies }
  const sessions = Table.set(kv.sessions, slot.session, session, deadline(session))
  return { store: { ...store, kv: { ...kv, sessions } }, reply: vote }
}

/** The store after the swap; `undefined`: a comparison fails. */
export const swapped = (store: Store, swap: Swap): Store | undefined => {
  const { kv, ledger } = store
  const { data, ends, response } = executeAt(kv.time, kv.ends ?? Table.empty, kv.data, swap)
  if (response !== true) return undefined
  const written = [...swap.to, ...livesOf(swap)].map(([key]) => key)
  return { kv: withEnds({ ...kv, data }, ends), ledger: withWrites(ledger, written) }
}

/** Compares the values, and locks the keys with an intent. */
export const Prepare = (store: Store, request: PrepareRequest): Voted => {
  const { id, slot, swap, timeoutMs } = request
  const keys = keysOf(swap)
  const refusal = voteIn(store, slot) ?? blockerOf(store.ledger, keys)
  if (refusal !== undefined) return { store, reply: refusal }
  if (swapped(store, swap) === undefined) return Cast(store, slot, "no")
  // Txn.NoExpiry: the intent takes the expiry of its keys, so a key that was compared stays until the decision.
  const ends = store.kv.ends ?? Table.empty
  const held = keys.toSorted().map((key) => [key, Table.get<string, Time>(ends, key) ?? null] as const)
  const kv = withEnds(store.kv, keys.reduce((rest, key) => Table.remove(rest, key), ends))
  const ledger = withIntent(store.ledger, id, { held, to: swap.to, lives: livesOf(swap), timeoutMs })
  return Cast({ kv, ledger }, slot, "yes")
}

/** The commit point, at the home: compares and writes the home's keys, and adds the record. */
export const Decide = (store: Store, request: DecideRequest): Voted => {
  const { id, participants, swap } = request
  const slot = slotOf(id)
  const refusal = voteIn(store, slot) ?? blockerOf(store.ledger, keysOf(swap))
  if (refusal !== undefined) return { store, reply: refusal }
  const after = swapped(store, swap)
  if (after === undefined) return Cast(store, slot, "no")
  return Cast({ ...after, ledger: withRecord(after.ledger, id, participants) }, slot, "yes")
}

/** Asks the home for the decision. */
export const Settle = (store: Store, id: TransactionId): Voted => {
  if (Table.get(store.ledger.records, id) !== undefined) return { store, reply: "yes" }
  const vote = voteIn(store, slotOf(id))
  // Txn.Fence: an undecided transaction loses the slot of its `decide`, and so is aborted permanently.
  return vote === undefined ? Cast(store, slotOf(id), "fenced") : { store, reply: vote }
}

/** Drops the transaction's intent, if it is there, and gives its keys their expiry back. */
export const Abort = (store: Store, id: TransactionId): Store => {
  const intent = Table.get(store.ledger.intents, id)
  if (intent === undefined) return store
  let ends = store.kv.ends ?? Table.empty
  for (const [key, end] of intent.held) if (end !== null) ends = Table.set<string, Time>(ends, key, end, end)
  return { kv: withEnds(store.kv, ends), ledger: withIntent(store.ledger, id, null) }
}

/** Applies the transaction's intent, if it is there. Txn.Unconditional: `Prepare` has made every comparison. */
export const Commit = (store: Store, id: TransactionId): Store => {
  const intent = Table.get(store.ledger.intents, id)
  if (intent === undefined) return store
  return swapped(Abort(store, id), { op: "swap", from: [], to: intent.to, lives: intent.lives })!
}

/** Applies the request of a log entry at this log time. */
export const Transact = (before: Store, time: Time, request: TransactionRequest): Voted => {
  const store = { ledger: before.ledger, kv: Advance(before.kv, time) }
  switch (request.type) {
    case "prepare":
      return Prepare(store, request)
    case "decide":
      return Decide(store, request)
    case "settle":
      return Settle(store, request.id)
    case "commit":
      return { store: Commit(store, request.id), reply: "yes" }
    case "abort":
      return { store: Abort(store, request.id), reply: "yes" }
    case "forget":
      return { store: { ...store, ledger: withRecord(store.ledger, request.id, null) }, reply: "yes" }
    case "convert":
      return { store, reply: "yes" }
  }
}

interface Restorable {
  readonly opened: SessionId
  readonly kv: KV
  readonly ledger?: Ledger
}

/**
 * A shard after a restore. Txn.Rename: its transactions get new ids, the same in every shard, so a coordinator that has
 * outlived the restore finds none of them. Recovery commits those whose record is in the backup, and aborts the others.
 */
export const Restored = <Content extends Restorable>(content: Content): Content => {
  if (content.ledger === undefined) return { ...content, kv: withRenamedLocks(content.kv) }
  const { intents, records, versions } = content.ledger
  let ledger: Ledger = { ...EmptyLedger, versions, barrier: content.opened }
  for (const [id, intent] of Table.walk(intents)) ledger = withIntent(ledger, `${id}r`, intent)
  for (const [id, participants] of Table.walk(records)) ledger = withRecord(ledger, `${id}r`, participants)
  return { ...content, ledger }
}
