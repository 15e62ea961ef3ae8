/**
 * The size in bytes of a group's keys and values: per shard, and for outgoing shards also per configuration. The sizes
 * are updated incrementally, because a full count takes as long as a snapshot.
 */
import { countBytes, grown, grownBy } from "../kv/Machine.ts"
import * as Table from "../kv/Table.ts"
import { completed } from "../raft/Machine.ts"
import type { Sliced } from "../raft/Machine.ts"
import type { Shard } from "./Configs.ts"
import { InitShard } from "./Group.ts"
import type { Content, Group } from "./Group.ts"
import { EmptyLedger, intentBytes } from "./Ledger.ts"
import type { GroupRequest } from "./Machine.ts"

export interface Sizes {
  readonly sizes: Table.Table<number, number>
  /** The sum of `sizes`. */
  readonly bytes: number
}

/** The key of a copy in `sizes`. `num` is the configuration that migrates an outgoing shard. */
const sizeKeyOf = ({ config }: Group, shard: Shard, num = 0): number => num * (config.holder.length + 1) + shard

/** The bytes of a shard that the group serves, or with `num` of the outgoing copy that this configuration migrates. */
export const bytesOfShard = (g: Group & Sizes, shard: Shard, num = 0): number =>
  Table.get(g.sizes, sizeKeyOf(g, shard, num)) ?? 0

const resized = ({ bytes, sizes }: Sizes, sizeKey: number, size: number): Sizes => ({
  sizes: size === 0 ? Table.remove(sizes, sizeKey) : Table.set(sizes, sizeKey, size),
  bytes: bytes - (Table.get(sizes, sizeKey) ?? 0) + size
})

const moved = (all: Sizes, from: number, to: number): Sizes =>
  resized(resized(all, from, 0), to, Table.get(all.sizes, from) ?? 0)

/** The growth in bytes of the writes that intents hold. */
const intentGrowth = ({ ledger: old = EmptyLedger }: Content, { ledger: now = EmptyLedger }: Content): number => {
  let delta = 0
  for (const [id, intent] of Table.changes(old.intents, now.intents)) {
    const before = Table.get(old.intents, id)
    delta += (intent === undefined ? 0 : intentBytes(intent)) - (before === undefined ? 0 : intentBytes(before))
  }
  return delta
}

/** Counts all sizes from scratch. */
export function* countSizes(g: Group): Sliced<Sizes> {
  const copies = [
    ...Table.entries(g.shards).map(([shard, content]) => ({ content, sizeKey: sizeKeyOf(g, shard) })),
    ...Table.entries(g.arriving).map(([shard, { content }]) => ({ content, sizeKey: sizeKeyOf(g, shard) })),
    ...g.leaving.map(({ content, num, shard }) => ({ content, sizeKey: sizeKeyOf(g, shard, num) }))
  ]
  let all: Sizes = { sizes: Table.empty, bytes: 0 }
  for (const { content, sizeKey } of copies) {
    all = resized(all, sizeKey, (yield* countBytes(content.kv.data)) + intentGrowth(InitShard, content))
  }
  return all
}

export const sizesOf = (g: Group): Sizes => completed(countSizes(g))

/** The sizes after an entry that turned `before` into `after`. The cost is proportional to the size of the entry. */
export const sizesAfter = (before: Group & Sizes, after: Group, request: GroupRequest): Sizes => {
  if (after === before) return before
  switch (request.type) {
    case "serve": {
      const { request: asked, shard } = request
      const [old, now] = [Table.get(before.shards, shard)!, Table.get(after.shards, shard)!]
      const sizeKey = sizeKeyOf(after, shard)
      // A clear names none of the keys that it deletes, and leaves an empty store.
      if (now.kv.data.size === 0) return resized(before, sizeKey, intentGrowth(InitShard, now))
      const delta = grownBy(old.kv, now.kv, asked)
      return delta === 0 ? before : resized(before, sizeKey, (Table.get(before.sizes, sizeKey) ?? 0) + delta)
    }
    case "transact": {
      const [old, now] = [Table.get(before.shards, request.shard)!, Table.get(after.shards, request.shard)!]
      const keys = Array.from(Table.changes(old.kv.data, now.kv.data), ([key]) => key)
      const delta = grown(old.kv.data, now.kv.data, keys) + intentGrowth(old, now)
      const sizeKey = sizeKeyOf(after, request.shard)
      return resized(before, sizeKey, (Table.get(before.sizes, sizeKey) ?? 0) + delta)
    }
    case "install": {
      const { change, copy, shard } = request.piece
      const sizeKey = sizeKeyOf(after, shard)
      const known = Table.get(before.arriving, shard)
      // A new copy starts empty.
      const isSameCopy = known?.copy === copy
      const old = isSameCopy ? known.content : InitShard
      const now = Table.get(after.arriving, shard)?.content ?? Table.get(after.shards, shard)!
      const delta = grown(old.kv.data, now.kv.data, Table.keys(change.values)) + intentGrowth(old, now)
      return resized(before, sizeKey, (isSameCopy ? Table.get(before.sizes, sizeKey) ?? 0 : 0) + delta)
    }
    case "reconfigure":
      return after.leaving.filter(({ num }) => num === after.config.num)
        .reduce(
          (all: Sizes, { num, shard }) => moved(all, sizeKeyOf(after, shard), sizeKeyOf(after, shard, num)),
          before
        )
    case "forget":
      return resized(before, sizeKeyOf(after, request.arrival.shard, request.arrival.num), 0)
  }
}
