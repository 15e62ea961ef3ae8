/**
 * The memory that a group's shards and requests need, and their checks against the limits on values
 * (`../kv/Demands.ts`).
 */
import {
  cachedBytes,
  demandOf,
  heapOf,
  heapOfOperation,
  isEncodable,
  storeGrowth,
  takesEffect,
  writes
} from "../kv/Demands.ts"
import { isNatural } from "../kv/Limits.ts"
import { keysOf, livesOf } from "../kv/Map.ts"
import type { Swap } from "../kv/Map.ts"
import type { KV, Request } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Demand, Demands, Footprint } from "../raft/Machine.ts"
import { obstacleTo, obstacleToClear } from "./Access.ts"
import type { GroupId, Shard } from "./Configs.ts"
import { hasArrived, serves } from "./Group.ts"
import type { Change, Content, Group } from "./Group.ts"
import { voteIn } from "./Intents.ts"
import type { DecideRequest, PrepareRequest } from "./Intents.ts"
import { EmptyLedger, slotOf } from "./Ledger.ts"
import type { Intent } from "./Ledger.ts"
import type { GroupCommand } from "./Machine.ts"

/** A locked key is in the intent and in the index of owners. `size.bytes` counts the writes. */
const heapOfIntent = (id: string, { held, lives, to }: Intent): number =>
  heapOf(
    2 + 2 * held.length + to.length + lives.length,
    [...held, ...lives].reduce((sum, [key]) => sum + key.length, id.length)
  )

const heapOfRecord = (id: string, participants: ReadonlyArray<Shard>): number =>
  heapOf(1, id.length + 8 * participants.length)

const contentGrowth = (before: Content | undefined, after: Content | undefined): Footprint => {
  const [old, now] = [before?.ledger ?? EmptyLedger, after?.ledger ?? EmptyLedger]
  const { keys, sessions } = storeGrowth(before?.kv, after?.kv)
  const entries = 2 * (Number(after !== undefined) - Number(before !== undefined)) + now.versions.size
    - old.versions.size
  const ledger = Table.growth(old.intents, now.intents, heapOfIntent)
    + Table.growth(old.records, now.records, heapOfRecord)
  return { keys: keys + ledger + heapOf(entries, 0), sessions }
}

/** A copy that only moves between the served, the incoming and the outgoing shards is not counted again. */
const growth = (before: Group, after: Group): Footprint => {
  const changed = new Map<Shard, { readonly old: Array<Content>; readonly now: Array<Content> }>()
  const addCopies = (shard: Shard, old: Content | undefined, now: Content | undefined): void => {
    const copies = changed.get(shard) ?? { old: [], now: [] }
    changed.set(shard, copies)
    if (old !== undefined) copies.old.push(old)
    if (now !== undefined) copies.now.push(now)
  }
  for (const [shard, content] of Table.changes(before.shards, after.shards))
    addCopies(shard, Table.get(before.shards, shard), content)
  for (const [shard, copy] of Table.changes(before.arriving, after.arriving)) {
    addCopies(shard, Table.get(before.arriving, shard)?.content, copy?.content)
  }
  if (before.leaving !== after.leaving) {
    for (const { content, shard } of before.leaving) addCopies(shard, content, undefined)
    for (const { content, shard } of after.leaving) addCopies(shard, undefined, content)
  }
  let [keys, sessions] = [0, 0]
  for (const { now, old } of changed.values()) {
    for (let n = 0; n < Math.max(old.length, now.length); n++) {
      const delta = contentGrowth(old[n], now[n])
      keys += delta.keys
      sessions += delta.sessions
    }
  }
  return { keys, sessions }
}

/** The shard's store, if the group would run the request in it now. */
const storeFor = (g: Group, i: GroupId, shard: Shard, request: Request): KV | undefined => {
  if (!serves(g, i, shard)) return undefined
  const content = Table.get(g.shards, shard)!
  if (request.type === "open") return content.kv
  const obstacle = obstacleTo(content, keysOf(request.operation)) ?? obstacleToClear(content, request.operation)
  return obstacle === undefined ? content.kv : undefined
}

/** The maximum encoding overhead of a key and its value or TTL. */
const bytesPerItem = 32

/** An upper bound on the size of the swap's intent in a migration. */
const intentSize = (swap: Swap): number =>
  keysOf(swap).reduce((sum, key) => sum + bytesPerItem + key.length, 0)
  + swap.to.reduce((sum, [key, value]) => sum + bytesPerItem + key.length + (value?.length ?? 0), 0)
  + livesOf(swap).reduce((sum, [key]) => sum + bytesPerItem + key.length, 0)

const transactionDemand = (request: PrepareRequest | DecideRequest): Demand => {
  const { swap } = request
  const kind = writes(swap) ? "write" : "release"
  const heap = kind === "write" ? heapOfOperation(swap) : 0
  if (request.type === "decide") return { kind, heap, isUnreadable: !isEncodable(swap) }
  const isUnreadable = !isEncodable(swap) || !isNatural(request.timeoutMs)
  return { kind, heap: 3 * heap, isUnreadable, item: intentSize(swap) }
}

const heapOfChange = ({ ends, sessions, values }: Change): number =>
  heapOf((ends?.size ?? 0) + sessions.size, 0)
  + Table.sum(values, (key, value) => value === null ? 0 : heapOf(1, key.length + value.length))

const release: Demand = { kind: "release", heap: 0 }

/** A transaction was charged when it locked its keys, and must be able to finish. */
export const groupDemands = (i: GroupId): Demands<Group, GroupCommand> => ({
  growth,
  of: (g, entry) => {
    // The first chunk of a copy replaces an earlier copy.
    if (entry.type === "install")
      return entry.piece.offset === 0
        ? release
        : { kind: "reserve", heap: heapOfChange(entry.piece.change) }
    if (entry.type === "transact") return "swap" in entry.request ? transactionDemand(entry.request) : release
    if (entry.type !== "serve") return release
    const { request, shard } = entry
    if (request.type === "open") return demandOf(undefined, request)
    const readsValue = request.operation.op === "get" || request.operation.op === "append"
    return demandOf(readsValue ? storeFor(g, i, shard, request) : undefined, request)
  },
  takesEffect: (g, entry) => {
    if (entry.type === "install") return !hasArrived(g, i, entry.piece.shard, entry.piece.num)
    if (entry.type === "serve") {
      const kv = storeFor(g, i, entry.shard, entry.request)
      return kv !== undefined && takesEffect(kv, entry.request)
    }
    if (entry.type !== "transact" || !("swap" in entry.request)) return true
    if (!serves(g, i, entry.shard)) return false
    const { kv, ledger } = Table.get(g.shards, entry.shard)!
    const slot = entry.request.type === "prepare" ? entry.request.slot : slotOf(entry.request.id)
    return ledger === undefined || voteIn({ kv, ledger }, slot) === undefined
  },
  cachedBytes: (g, entry) => {
    const content = entry.type === "serve" ? Table.get(g.shards, entry.shard) : undefined
    return entry.type === "serve" && content !== undefined ? cachedBytes(content.kv, entry.request) : 0
  }
})
