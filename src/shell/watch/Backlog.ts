/**
 * What a state still lacks, although a client may have been told of it: the writes of a transaction that was committed
 * in another shard, and the expiry of overdue keys. The first view of a watch waits for the backlog of its opening
 * read, and for nothing that comes later.
 */
import { valueOf } from "../../kv/Map.ts"
import type { Time } from "../../kv/Sessions.ts"
import * as Table from "../../kv/Table.ts"
import type { TransactionId } from "../../shards/Ledger.ts"
import { lockOf, locksIn } from "../../shards/LegacyLocks.ts"
import type { KeyIndex } from "./KeyIndex.ts"
import type { Store } from "./WatchSource.ts"
import { inSteps } from "./Worker.ts"
import type { Task } from "./Worker.ts"

export interface Backlog {
  /** The server's reading of log time at the read. */
  readonly reading: Time
  /** The transactions that are about to write under the prefix. */
  readonly intents: Array<TransactionId>
  /** The same in a shard that is not converted. */
  readonly locks: Array<{ readonly key: string; readonly text: string }>
}

/** `keys`: the index of a store that has the lock protocol. */
export function* backlogOf({ kv, ledger }: Store, reading: Time, prefix: string, keys?: KeyIndex): Task<Backlog> {
  const backlog: Backlog = { reading, intents: [], locks: [] }
  if (ledger !== undefined) {
    yield* inSteps(Table.walk(ledger.intents), ([id, { to }]) => {
      if (to.some(([key]) => key.startsWith(prefix))) backlog.intents.push(id)
      return 1 + to.length
    })
  } else if (keys !== undefined) {
    const name = lockOf(prefix)
    yield* inSteps(Table.walk(yield* keys.select(kv.data, [name])), (entry) => {
      if (entry[0].startsWith(name)) backlog.locks.push(...locksIn(Table.tableOf([entry])))
      return 1
    })
  }
  return backlog
}

/** Drops the leading items that are over, and returns whether none is left. */
const areOver = <A>(items: Array<A>, isOver: (item: A) => boolean): boolean => {
  while (items.length > 0 && isOver(items.at(-1)!)) items.pop()
  return items.length === 0
}

/** Whether this later state has caught up with the backlog. A conversion turns a lock into an intent. */
export const isSettled = ({ intents, locks, reading }: Backlog, { kv, ledger }: Store): boolean =>
  areOver(intents, (id) => Table.get(ledger!.intents, id) === undefined)
  && areOver(
    locks,
    ({ key, text }) =>
      ledger === undefined ? valueOf(kv.data, lockOf(key)) !== text : Table.get(ledger.owners, key) === undefined
  )
  && (kv.ends?.least ?? Infinity) >= reading
