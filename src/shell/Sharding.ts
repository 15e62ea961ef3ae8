/** The sharding section of the cluster file: the servers that make up each group. */
import type { ServerId } from "../raft/Server.ts"
import type { GroupId, Shard } from "../shards/Configs.ts"

export interface Sharding {
  /** The number of shards. */
  readonly shards: Shard
  /**
   * Whether keys with the same hash tag (`tagOf`) share a shard; default: false. The setting never changes, because
   * stored keys would not move.
   */
  readonly hashTags?: boolean
  /** The sorted server ids of each group, by number. The controller's configurations say which groups have joined. */
  readonly groups: ReadonlyMap<GroupId, ReadonlyArray<ServerId>>
  /** The servers that replicate the configurations. */
  readonly controller: ReadonlyArray<ServerId>
  /** The group whose list the controller has, if the file has no field `controller`. */
  readonly controllerDefaultsTo?: GroupId
}

/** The sharding fields as they appear in the cluster file. */
export interface ShardingFields {
  readonly shards?: number | undefined
  readonly hashTags?: boolean | undefined
  readonly groups?: Readonly<Record<string, ReadonlyArray<string>>> | undefined
  readonly controller?: ReadonlyArray<string> | undefined
}

const defaultShards = 10

/** The limit exists because each configuration lists every shard's owner, and every server keeps all configurations. */
const maxShards = 10_000

const problemOf = (members: ReadonlyArray<string>, servers: ReadonlyArray<ServerId>): string | undefined => {
  if (members.length === 0) return "expected at least one server"
  const unknown = members.find((id) => !servers.includes(id))
  if (unknown !== undefined) return `no server ${unknown} (there are ${servers.join(", ")})`
  const duplicate = members.find((id, n) => members.indexOf(id) !== n)
  return duplicate === undefined ? undefined : `${duplicate} is listed twice`
}

/** The first error in the fields, in one line; `undefined` if they are valid. */
export const shardingProblem = (
  { controller, groups, hashTags, shards }: ShardingFields,
  servers: ReadonlyArray<ServerId>
): string | undefined => {
  if (groups === undefined) {
    const [stray] = Object.entries({ shards, hashTags, controller }).filter(([, value]) => value !== undefined)
    return stray === undefined ? undefined : `${stray[0]}: this field requires groups`
  }
  if (shards !== undefined && !(Number.isInteger(shards) && shards >= 1 && shards <= maxShards))
    return `shards: expected 1 to ${maxShards}`
  const all = Object.entries(groups)
  if (all.length === 0) return "groups: expected at least one group"
  const invalid = all.find(([name]) => !/^[1-9][0-9]{0,8}$/.test(name))
  if (invalid !== undefined) return `groups: expected a number like 1, found ${JSON.stringify(invalid[0])}`
  for (
    const [field, members] of [
      ...all.map(([name, ids]) => [`groups.${name}`, ids] as const),
      ["controller", controller] as const
    ]
  ) {
    const problem = members === undefined ? undefined : problemOf(members, servers)
    if (problem !== undefined) return `${field}: ${problem}`
  }
  const idle = servers.find((id) => !all.some(([, ids]) => ids.includes(id)) && controller?.includes(id) !== true)
  return idle === undefined ? undefined : `servers.${idle}: the server is in no group`
}

/** The sharding that valid fields describe. */
export const shardingOf = (
  { controller, groups = {}, hashTags = false, shards = defaultShards }: ShardingFields
): Sharding => {
  const sorted = Object.entries(groups)
    .map(([name, ids]): [GroupId, ReadonlyArray<ServerId>] => [Number(name), [...ids].sort()])
    .sort(([g], [h]) => g - h)
  return {
    shards,
    ...hashTags ? { hashTags } : {},
    groups: new Map(sorted),
    ...controller === undefined
      ? { controller: sorted[0]![1], controllerDefaultsTo: sorted[0]![0] }
      : { controller: [...controller].sort() }
  }
}

/** The groups that a server has a replica of. */
export const groupsOf = ({ groups }: Sharding, id: ServerId): ReadonlyArray<GroupId> =>
  [...groups].flatMap(([g, members]) => members.includes(id) ? [g] : [])

/** The maximum number of groups that share the memory of one process. */
export const maxGroupsPerProcess = (sharding: Sharding | undefined): number =>
  sharding === undefined
    ? 1
    : Math.max(...[...sharding.groups.values()].flat().map((id) => groupsOf(sharding, id).length))
