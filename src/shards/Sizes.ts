/**
 * The size in bytes of a group's keys and values: per shard, and for outgoing shards also per configuration. The sizes
 * are updated incrementally, because a full count takes as long as a snapshot.
 */
import { countBytes, grown, touched } from "../kv/Machine.ts"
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
  /** Their sum. */
  readonly bytes: number
}

/** `num`: of a shard that is handed on. */
const placeOf = ({ config }: Group, shard: Shard, num = 0): number => num * (config.holder.length + 1) + shard

const resized = ({ bytes, sizes }: Sizes, place: number, size: number): Sizes => ({
  sizes: size === 0 ? Table.remove(sizes, place) : Table.set(sizes, place, size),
  bytes: bytes - (Table.get(sizes, place) ?? 0) + size
})

const moved = (all: Sizes, from: number, to: number): Sizes => resized(resized(all, from, 0), to, Table.get(all.sizes, from) ?? 0)

/** By how much the writes that intents hold have grown. */
const intentsGrown = ({ ledger: old = EmptyLedger }: Content, { ledger: now = EmptyLedger }: Content): number => {
  let by = 0
  for (const [id, intent] of Table.changes(old.intents, now.intents)) {
    const before = Table.get(old.intents, id)
    by += (intent === undefined ? 0 : intentBytes(intent)) - (before === undefined ? 0 : intentBytes(before))
  }
  return by
}

/** Added up. */
export function* countSizes(g: Group): Sliced<Sizes> {
  const copies = [
    ...Table.entries(g.shards).map(([shard, content]) => ({ content, place: placeOf(g, shard) })),
    ...Table.entries(g.arriving).map(([shard, { content }]) => ({ content, place: placeOf(g, shard) })),
    ...g.leaving.map(({ content, num, shard }) => ({ content, place: placeOf(g, shard, num) }))
  ]
  let all: Sizes = { sizes: Table.empty, bytes: 0 }
  for (const { content, place } of copies) {
    all = resized(all, place, (yield* countBytes(content.kv.data)) + intentsGrown(InitShard, content))
  }
  return all
}

export const sizesOf = (g: Group): Sizes => completed(countSizes(g))

/** After an entry, which has made `after` of `before`: it takes as long as the entry is large. */
export const sizesAfter = (before: Group & Sizes, after: Group, request: GroupRequest): Sizes => {
  if (after === before) return before
  switch (request.type) {
    case "serve": {
      const { request: asked, shard } = request
      const [old, now] = [Table.get(before.shards, shard)!.kv, Table.get(after.shards, shard)!.kv]
      const by = grown(old.data, now.data, touched(old, now, asked))
      const place = placeOf(after, shard)
      return by === 0 ? before : resized(before, place, (Table.get(before.sizes, place) ?? 0) + by)
    }
    case "transact": {
      const [old, now] = [Table.get(before.shards, request.shard)!, Table.get(after.shards, request.shard)!]
      const keys = Array.from(Table.changes(old.kv.data, now.kv.data), ([key]) => key)
      const by = grown(old.kv.data, now.kv.data, keys) + intentsGrown(old, now)
      const place = placeOf(after, request.shard)
      return resized(before, place, (Table.get(before.sizes, place) ?? 0) + by)
    }
    case "install": {
      const { change, copy, shard } = request.piece
      const place = placeOf(after, shard)
      const known = Table.get(before.arriving, shard)
      // Another copy begins with nothing.
      const goesOn = known?.copy === copy
      const old = goesOn ? known.content : InitShard
      const now = Table.get(after.arriving, shard)?.content ?? Table.get(after.shards, shard)!
      const by = grown(old.kv.data, now.kv.data, Table.keys(change.values)) + intentsGrown(old, now)
      return resized(before, place, (goesOn ? Table.get(before.sizes, place) ?? 0 : 0) + by)
    }
    case "reconfigure":
      return after.leaving.filter(({ num }) => num === after.config.num)
        .reduce((all: Sizes, { num, shard }) => moved(all, placeOf(after, shard), placeOf(after, shard, num)), before)
    case "forget":
      return resized(before, placeOf(after, request.arrival.shard, request.arrival.num), 0)
  }
}
