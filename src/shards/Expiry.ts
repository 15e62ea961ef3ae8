/**
 * Key expiry in a group's shards: the entries that advance log time, the batched removal of expired keys, and the log
 * time that a migrating shard carries.
 */
import { withEnds } from "../kv/expiringKeys.ts"
import { pulse, slicesOf } from "../kv/Expiry.ts"
import { Carried } from "../kv/LogTime.ts"
import type { KV, Time } from "../kv/Sessions.ts"
import * as Table from "../kv/Table.ts"
import type { Expiry } from "../raft/Machine.ts"
import { holderOf } from "./Configs.ts"
import type { Shard } from "./Configs.ts"
import { decodeRequest } from "./Encoding.ts"
import { InitShard, serves } from "./Group.ts"
import type { GroupRequest, GroupState } from "./Machine.ts"
import type { Departure } from "./Group.ts"

const aheadOf = (state: GroupState, shard: Shard): Time => Table.get(state.ahead, shard) ?? 0

/** T3: a frozen shard leaves with its group's time. The time of its own last entry may be long past. */
export const withCarriedTime = (state: GroupState, departure: Departure): Departure => {
  if (!departure.frozen) return departure
  const { content, shard } = departure
  const time = Math.max(content.kv.time, Carried(state.time, aheadOf(state, shard)))
  return { ...departure, content: { ...content, kv: { ...content.kv, time } } }
}

/** The group with a new store in one of its shards. The new store is `freed` bytes smaller. */
const withStore = (state: GroupState, shard: Shard, kv: KV, freed: number): GroupState => {
  const size = (Table.get(state.sizes, shard) ?? 0) - freed
  return {
    ...state,
    shards: Table.set(state.shards, shard, { ...Table.get(state.shards, shard)!, kv }),
    sizes: size === 0 ? Table.remove(state.sizes, shard) : Table.set(state.sizes, shard, size),
    bytes: state.bytes - freed
  }
}

/**
 * The shard that the value of an entry names, or -1 if the entry is not a request. This is far cheaper than decoding
 * the entry.
 */
const shardIn = (value: string): Shard => Number(/^\**(?:txn \d+ )?(\d+) /.exec(value)?.[1] ?? -1)

export const groupExpiry: Expiry<GroupState, GroupRequest> = {
  // The last group to leave keeps shards that it does not serve, and would refuse their pulses forever.
  earliest: (state) =>
    Table.entries(state.shards).flatMap(([shard, { kv: { ends } }]) =>
      ends === undefined || !serves(state, holderOf(state.config, shard)!, shard)
        ? []
        : [{ expiry: ends.least - aheadOf(state, shard), pulse: { type: "serve", shard, request: pulse } }]
    ),

  *sweep(state, entry, size, apply) {
    const shard = shardIn(entry.value)
    const { kv, ledger } = Table.get(state.shards, shard) ?? InitShard
    const stamped = kv.ends === undefined ? undefined : decodeRequest(entry.value)
    // The entry that converts a shard gives locked keys to intents first, and those keys do not expire.
    if (stamped === undefined || (stamped.request.type === "transact" && ledger === undefined)) return
    const time = Math.max(state.time, stamped.time) + aheadOf(state, shard)
    let swept = state
    for (const slice of slicesOf(kv, time, size)) {
      if (swept === state && !expiresKeys(state, shard, kv, apply)) return
      swept = withStore(swept, shard, slice.kv, slice.bytes)
      yield { state: swept, keys: slice.keys }
    }
  }
}

/** A key that no request names. */
const probe = "\0probe"

/**
 * Whether an entry expires keys in the shard: a refused request (`LOCKED`, for one) leaves the shard as it is. `apply`
 * alone has that rule, so the entry is tried on a copy of the shard in which only one key is overdue.
 */
const expiresKeys = (state: GroupState, shard: Shard, kv: KV, apply: (state: GroupState) => GroupState): boolean => {
  const ends = Table.set<string, Time>(Table.empty, probe, -1, -1)
  const after = Table.get(apply(withStore(state, shard, withEnds(kv, ends), 0)).shards, shard)!
  return Table.get(after.kv.ends ?? Table.empty, probe) !== -1
}
