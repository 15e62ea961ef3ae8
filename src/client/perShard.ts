import type { Shard } from "../shards/Configs.ts"
import type { Servers } from "./Servers.ts"

/** A client's resource for each shard, or for the whole unsharded store, created on first use. */
export const perShard = <A>(make: (shard: Shard | undefined) => A): (shard: Shard | undefined) => A => {
  const cache = new Map<Shard | undefined, A>()
  return (shard) => {
    const existing = cache.get(shard)
    if (existing !== undefined) return existing
    const created = make(shard)
    cache.set(shard, created)
    return created
  }
}

/** The shard of these keys; `undefined`: the cluster is not sharded; `null`: the keys span several shards. */
export const shardOfAll = (
  keys: ReadonlyArray<string>,
  { shardOf }: Pick<Servers["Service"], "shardOf">
): Shard | undefined | null => {
  const shard = shardOf?.(keys[0] ?? "")
  return shard === undefined || keys.every((key) => shardOf!(key) === shard) ? shard : null
}
