import type { Shard } from "../shards/Configs.ts"
import type { Servers } from "./Servers.ts"

/** A client's resource for each shard, or for the whole unsharded store, created on first use. */
export const perShard = <A>(make: (shard: Shard | undefined) => A): (shard: Shard | undefined) => A => {
  const all = new Map<Shard | undefined, A>()
  return (shard) => {
    const there = all.get(shard)
    if (there !== undefined) return there
    const made = make(shard)
    all.set(shard, made)
    return made
  }
}

/** Whose requests those on these keys are; `undefined`: the whole map's, `null`: those of several shards. */
export const shardOfAll = (keys: ReadonlyArray<string>, { shardOf }: Pick<Servers["Service"], "shardOf">): Shard | undefined | null => {
  const shard = shardOf?.(keys[0]!)
  return shard === undefined || keys.every((key) => shardOf!(key) === shard) ? shard : null
}
