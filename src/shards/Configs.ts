/**
 * Shard configurations: the assignment of shards to groups. Configurations are numbered and immutable; an admin request
 * produces the next configuration, or none. All functions are deterministic, so every caller computes the same result.
 * Twin of spec/Configs.tla, which defines with sets what this file computes by counting.
 */

/** Any positive number. */
export type GroupId = number

/** 1, 2, … up to how many there are. */
export type Shard = number

export interface Config {
  readonly num: number
  /** Those that take part, in their order. */
  readonly groups: ReadonlyArray<GroupId>
  /** By shard, from 1: the group that is to have it (`holderOf`); when that group takes no part, nobody serves the shard. */
  readonly holder: ReadonlyArray<GroupId | null>
}

export const InitConfig = (shards: number): Config => ({ num: 0, groups: [], holder: Array.from({ length: shards }, () => null) })

/** The group that is to have the shard, if any was ever to. */
export const holderOf = (config: Config, s: Shard): GroupId | null => config.holder[s - 1] ?? null

/** The shards of group `g`, in their order. */
export const shardsOf = (holder: Config["holder"], g: GroupId): ReadonlyArray<Shard> =>
  holder.flatMap((h, n) => h === g ? [n + 1] : [])

/** By group: the shards that it has, in their order. */
const shardsByGroup = (holder: Config["holder"], groups: ReadonlyArray<GroupId>): ReadonlyMap<GroupId, Array<Shard>> => {
  const all = new Map(groups.map((g): [GroupId, Array<Shard>] => [g, []]))
  for (const [n, g] of holder.entries()) if (g !== null) all.get(g)?.push(n + 1)
  return all
}

/** The next holders: as even as can be, with as few moves as can be. */
export const Rebalance = (holder: Config["holder"], groups: ReadonlyArray<GroupId>): Config["holder"] => {
  // SC.LastHolder: when the last group has left, the next one to join gets the content from where it was.
  if (groups.length === 0) return holder
  const had = shardsByGroup(holder, groups)
  const share = Math.floor(holder.length / groups.length)
  // SC.Minimal: what is left over after an even share goes to groups that have most already, so that it needn't move.
  const fullest = [...groups].sort((g, h) => had.get(h)!.length - had.get(g)!.length || g - h)
  const larger = new Set(fullest.slice(0, holder.length % groups.length))
  const next: Array<GroupId | null> = holder.map(() => null)
  const free: Array<GroupId> = []
  for (const g of groups) {
    const quota = share + (larger.has(g) ? 1 : 0)
    const kept = had.get(g)!.slice(0, quota)
    for (const s of kept) next[s - 1] = g
    for (let n = kept.length; n < quota; n++) free.push(g)
  }
  // The other shards, in their order, go to the free places, in theirs.
  let place = 0
  return next.map((g) => g ?? free[place++]!)
}

const following = ({ num }: Config, groups: ReadonlyArray<GroupId>, holder: Config["holder"]): Config => ({ num: num + 1, groups, holder })

/** The next configuration, with these groups, too; `undefined` when one of them takes part already, or there are none. */
export const Join = (config: Config, groups: ReadonlyArray<GroupId>): Config | undefined => {
  const all = [...new Set([...config.groups, ...groups])].sort((g, h) => g - h)
  if (groups.length === 0 || groups.some((g) => config.groups.includes(g))) return undefined
  return following(config, all, Rebalance(config.holder, all))
}

/** The next configuration, without these groups; `undefined` when one of them takes no part, or there are none. */
export const Leave = (config: Config, groups: ReadonlyArray<GroupId>): Config | undefined => {
  const rest = config.groups.filter((g) => !groups.includes(g))
  if (groups.length === 0 || groups.some((g) => !config.groups.includes(g))) return undefined
  return following(config, rest, Rebalance(config.holder, rest))
}

/** The next configuration, in which group `g` has shard `s`; `undefined` when it has it already, or takes no part. */
export const Move = (config: Config, s: Shard, g: GroupId): Config | undefined =>
  config.holder[s - 1] === undefined || !config.groups.includes(g) || holderOf(config, s) === g
    ? undefined
    : following(config, config.groups, config.holder.with(s - 1, g))

/** What an administrator may ask for. */
export type Wish =
  | { readonly type: "join" | "leave"; readonly groups: ReadonlyArray<GroupId> }
  | { readonly type: "move"; readonly shard: Shard; readonly group: GroupId }

/** The next configuration, as it is wished; `undefined`: it can't be had, or is so already. */
export const change = (config: Config, wish: Wish): Config | undefined => {
  switch (wish.type) {
    case "join":
      return Join(config, wish.groups)
    case "leave":
      return Leave(config, wish.groups)
    case "move":
      return Move(config, wish.shard, wish.group)
  }
}
