/** The conversion of a shard from the lock protocol (LegacyLocks.ts) to intents, with its unfinished transactions. */
import { withEnds } from "../kv/expiringKeys.ts"
import { valueOf } from "../kv/Map.ts"
import type { KV, SessionId } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Shard } from "./Configs.ts"
import { EmptyLedger, firstHoldMs, homeOf, withIntent, withRecord } from "./Ledger.ts"
import type { Intent, Ledger, Store, TransactionId } from "./Ledger.ts"
import { Finish, isReserved, locksIn, recordsIn } from "./LegacyLocks.ts"
import type { StoredLock } from "./LegacyLocks.ts"

/** The intent whose commit has the same effect as `Finish` on each of these locks. */
const intentOf = ({ data, ends }: KV, locks: ReadonlyArray<StoredLock>): Intent => {
  const finishes = locks.map(({ key, text }) => Finish(key, valueOf(data, key), text, true))
  const to = finishes.flatMap((swap) => swap.to).filter(([key]) => !isReserved(key))
  const deleted = new Set(to.filter(([, value]) => value === null).map(([key]) => key))
  return {
    held: locks.map(({ key }) => [key, Table.get<string, number>(ends ?? Table.empty, key) ?? null]),
    to,
    lives: finishes.flatMap(({ lives = [] }) => lives).filter(([key]) => !deleted.has(key)),
    timeoutMs: firstHoldMs
  }
}

/**
 * Converts shard `shard` of `shards`. Locks become intents, and records move to the ledger. A lock in its transaction's
 * home is dropped: that transaction is undecided, and the conversion aborts it. Malformed values stay as they are.
 */
export const Convert = (kv: KV, opened: SessionId, shard: Shard, shards: number): Store => {
  const hasHome = (id: TransactionId): boolean => homeOf(id) >= 1 && homeOf(id) <= shards
  const locks = locksIn(kv.data).filter(({ lock }) => hasHome(lock.id))
  const records = recordsIn(kv.data)
  const prepared = locks.filter(({ lock }) => homeOf(lock.id) !== shard)
  let ledger: Ledger = { ...EmptyLedger, barrier: opened }
  for (const [id, transactionLocks] of Map.groupBy(prepared, ({ lock }) => lock.id)) {
    ledger = withIntent(ledger, id, intentOf(kv, transactionLocks))
  }
  // An old record names keys, whose shards depend on a setting that the log does not have.
  const others = Array.from({ length: shards }, (_, n) => n + 1).filter((s) => s !== shard)
  for (const { id } of records) ledger = withRecord(ledger, id, others)
  const names = [...locks, ...records].map(({ name }) => name)
  const data = names.reduce((rest, name) => Table.remove(rest, name), kv.data)
  const ends = [...names, ...prepared.map(({ key }) => key)]
    .reduce((rest, key) => Table.remove(rest, key), kv.ends ?? Table.empty)
  return { kv: withEnds({ ...kv, data }, ends), ledger }
}
