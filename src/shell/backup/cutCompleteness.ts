/**
 * Whether a cut of a sharded cluster has every shard exactly once. The controller's configurations decide which groups
 * a cut needs. A group may be missing only if it has left and all of its shards have arrived elsewhere.
 */
import { valueOf } from "../../kv/Map.ts"
import type { KV } from "../../kv/Sessions.ts"
import { holderOf } from "../../shards/Configs.ts"
import type { Config, GroupId, Shard } from "../../shards/Configs.ts"
import { awaited } from "../../shards/Group.ts"
import type { Arrival, Group } from "../../shards/Group.ts"

/** The progress of a group's migrations. */
export interface Placement {
  /** The number of the group's configuration. */
  readonly config: number
  /** The shards of that configuration that have not arrived. */
  readonly awaits: ReadonlyArray<Shard>
  /** The frozen shards that the group keeps until they have arrived elsewhere. */
  readonly leaving: ReadonlyArray<Arrival>
}

export const placementOf = (state: Group, group: GroupId): Placement => ({
  config: state.config.num,
  awaits: awaited(state, group),
  leaving: state.leaving.map(({ num, shard }) => ({ shard, num }))
})

/** The configurations in the controller's state, from number 1 on. */
export const configsIn = ({ data }: KV): ReadonlyArray<Config> => {
  const configs: Array<Config> = []
  for (let text; (text = valueOf(data, `${configs.length + 1}`)) !== null;) configs.push(JSON.parse(text) as Config)
  return configs
}

/** Why a cut of these groups is incomplete, whatever their states; `undefined` if it has all of the latest groups. */
export const whyMissing = (configs: ReadonlyArray<Config>, present: ReadonlyArray<GroupId>): string | undefined => {
  const latest = configs.at(-1)
  const missing = [...latest?.groups ?? [], ...latest?.holder ?? []].find((g) => g !== null && !present.includes(g))
  return missing === undefined ? undefined : `group ${missing} is missing, and configuration ${latest!.num} needs it`
}

/** What is wrong with the migration of a shard by configuration `num`. A missing group has no placement. */
const faultOf = ({ num, shard }: Arrival, source?: Placement, target?: Placement): string | undefined => {
  // If the target is missing, the shard's next migration shows whether the shard has passed through it.
  const hasArrived = target === undefined || num < target.config
    || (num === target.config && !target.awaits.includes(shard))
  if (source === undefined) return hasArrived ? undefined : "has not arrived, and its source is missing"
  if (source.config < num) return hasArrived ? "has arrived, but has not left its source" : undefined
  const isKept = source.leaving.some((kept) => kept.shard === shard && kept.num === num)
  return hasArrived || isKept ? undefined : "has left its source, but has not arrived"
}

/** Why the cut is incomplete; `undefined` if it is complete. */
export const whyNotWhole = (
  configs: ReadonlyArray<Config>,
  placements: ReadonlyMap<GroupId, Placement>
): string | undefined => {
  const missing = whyMissing(configs, [...placements.keys()])
  if (missing !== undefined) return missing
  for (const [group, { config }] of placements) {
    if (config > configs.length) return `group ${group} is in configuration ${config}, which the controller lacks`
  }
  // Latest first: a fault there explains those before it.
  for (let num = configs.length; num > 1; num--) {
    for (const [n, to] of configs[num - 1]!.holder.entries()) {
      const shard = n + 1
      const from = holderOf(configs[num - 2]!, shard)
      if (from === null || to === null || from === to) continue
      const fault = faultOf({ shard, num }, placements.get(from), placements.get(to))
      if (fault !== undefined) return `shard ${shard}, which migrates from group ${from} to group ${to}, ${fault}`
    }
  }
  return undefined
}
