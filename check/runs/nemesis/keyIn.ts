/** Finds a key that belongs to a given shard. */
import type { Shard } from "../../../src/shards/Configs.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"

/** A key of this shard, of so many. */
export const keyIn = (shard: Shard, shards: Shard, prefix = "key"): string => {
  let n = 0
  while (shardOf(`${prefix}${n}`, shards) !== shard) n++
  return `${prefix}${n}`
}
