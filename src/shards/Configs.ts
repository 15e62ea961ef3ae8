/**
 * Shard configurations: the assignment of shards to groups. Configurations are numbered and immutable; an admin request
 * produces the next configuration, or none. All functions are deterministic, so every caller computes the same result.
 * Twin of spec/Configs.tla, which defines with sets what this file computes by counting.
 */

/** Any positive number. */
export type GroupId = number

/** A number from 1 to the number of shards. */
export type Shard = number

export interface Config {
  readonly num: number
  /** The member groups, ascending. */
  readonly groups: ReadonlyArray<GroupId>
  /** The group assigned to each shard, from shard 1 (`holderOf`). A shard whose group is no member is unavailable. */
  readonly holder: ReadonlyArray<GroupId | null>
}

export const InitConfig = (shards: number): Config => ({
  num: 0,
  groups: [],
  holder: Array.from({ length: shards }, () => null)
})

/** The group that the shard is assigned to; null if the shard was never assigned. */
export const holderOf = (config: Config, s: Shard): GroupId | null => config.holder[s - 1] ?? null

/** The shards of group `g`, ascending. */
export const shardsOf = (holder: Config["holder"], g: GroupId): ReadonlyArray<Shard> =>
  holder.flatMap((h, n) => h === g ? [n + 1] : [])

/** The shards of each group, ascending. */
const shardsByGroup = (
  holder: Config["holder"],
  groups: ReadonlyArray<GroupId>
): ReadonlyMap<GroupId, Array<Shard>> => {
  const all = new Map(groups.map((g): [GroupId, Array<Shard>] => [g, []]))
  for (const [n, g] of holder.entries()) if (g !== null) all.get(g)?.push(n + 1)
  return all
}

/** The next assignment: as balanced as possible, with the fewest migrations. */
export const Rebalance = (holder: Config["holder"], groups: ReadonlyArray<GroupId>): Config["holder"] => {
  // SC.LastHolder: after the last group has left, the next group to join gets each shard from its last holder.
  if (groups.length === 0) return holder
  const had = shardsByGroup(holder, groups)
  const share = Math.floor(holder.length / groups.length)
  // SC.Minimal: the remainder of an even split goes to the groups with the most shards, which saves migrations.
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
  // The remaining shards fill the free slots, both in ascending order.
  let slot = 0
  return next.map((g) => g ?? free[slot++]!)
}

const following = ({ num }: Config, groups: ReadonlyArray<GroupId>, holder: Config["holder"]): Config => ({
  num: num + 1,
  groups,
  holder
})

/** The next configuration, with these groups added; `undefined` if one is already a member, or the list is empty. */
export const Join = (config: Config, groups: ReadonlyArray<GroupId>): Config | undefined => {
  const all = [...new Set([...config.groups, ...groups])].sort((g, h) => g - h)
  if (groups.length === 0 || groups.some((g) => config.groups.includes(g))) return undefined
  return following(config, all, Rebalance(config.holder, all))
}

/** The next configuration, without these groups; `undefined` if one is not a member, or the list is empty. */
export const Leave = (config: Config, groups: ReadonlyArray<GroupId>): Config | undefined => {
  const rest = config.groups.filter((g) => !groups.includes(g))
  if (groups.length === 0 || groups.some((g) => !config.groups.includes(g))) return undefined
  return following(config, rest, Rebalance(config.holder, rest))
}

/**
 * The next configuration, which assigns shard `s` to group `g`; `undefined` if the group already has the shard, or is
 * not a member.
 */
export const Move = (config: Config, s: Shard, g: GroupId): Config | undefined =>
  config.holder[s - 1] === undefined || !config.groups.includes(g) || holderOf(config, s) === g
    ? undefined
    : following(config, config.groups, config.holder.with(s - 1, g))

/** An admin request that changes the shard configuration. */
export type Wish =
  | { readonly type: "join" | "leave"; readonly groups: ReadonlyArray<GroupId> }
  | { readonly type: "move"; readonly shard: Shard; readonly group: GroupId }

/** The configuration after the admin request; `undefined` if the request is invalid or would change nothing. */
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
