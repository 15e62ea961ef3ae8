/** What `admin status` shows on request: the size of each shard, and the shards of some keys. */
import { grouped, table } from "../../check/tools/pages/text.ts"
import type { GroupId, Shard } from "../../src/shards/Configs.ts"
import { shardOf } from "../../src/shards/shardOf.ts"
import type { ShardedStatus } from "../../src/shell/admin/ShardedHttp.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import type { Asked } from "./adminHttp.ts"
import { leadersByGroup } from "./shardedStatus.ts"

/** `group` is null if no leader serves the shard. The size is null then too. */
export interface ShardDetails {
  readonly shard: Shard
  readonly group: GroupId | null
  readonly keys: number | null
  readonly bytes: number | null
}

export interface KeyDetails extends Pick<ShardDetails, "group" | "shard"> {
  readonly key: string
}

export const shardDetails = (
  servers: ReadonlyArray<Asked<ShardedStatus>>,
  { shards }: Sharding
): ReadonlyArray<ShardDetails> => {
  const leaders = [...leadersByGroup(servers)]
  return Array.from({ length: shards }, (_, n) => {
    const shard = n + 1
    const [group = null, leader] = leaders.find(([, { has }]) => has.includes(shard)) ?? []
    const { bytes = null, keys = null } = leader?.sizes?.find((size) => size.shard === shard) ?? {}
    return { shard, group, keys, bytes }
  })
}

export const keyDetails = (key: string, shards: ReadonlyArray<ShardDetails>, { hashTags }: Sharding): KeyDetails => {
  const { group, shard } = shards[shardOf(key, shards.length, hashTags) - 1]!
  return { key, shard, group }
}

export const shardsText = (shards: ReadonlyArray<ShardDetails>): string =>
  table(
    ["shard", "group", "keys", "bytes"],
    shards.map(({ bytes, group, keys, shard }) => [
      String(shard),
      String(group ?? "-"),
      ...[keys, bytes].map((count) => count === null ? "-" : grouped(count))
    ])
  )

export const keyText = ({ group, key, shard }: KeyDetails): string =>
  `${JSON.stringify(key)} is in shard ${shard}, which ${group === null ? "no group" : `group ${group}`} serves`
