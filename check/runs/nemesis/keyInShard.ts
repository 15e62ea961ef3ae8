/** Finds a key that belongs to a given shard. */
import type { Shard } from "../../../src/shards/Configs.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"

/** A key of the given shard, for the given number of shards. */
export const keyInShard = (shard: Shard, shards: Shard, prefix = "key"): string => {
  let n = 0
  while (shardOf(`${prefix}${n}`, shards) !== shard) n++
  return `${prefix}${n}`
}
