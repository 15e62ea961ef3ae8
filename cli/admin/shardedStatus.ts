/** The status table of a sharded cluster: each group's leader and shards, and the changes in flight. */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { table } from "../../check/tools/pages/text.ts"
import { Configuration, Members } from "../../src/raft/Server.ts"
import type { ServerId } from "../../src/raft/Server.ts"
import type { Config, GroupId, Shard } from "../../src/shards/Configs.ts"
import { shardsOf } from "../../src/shards/Configs.ts"
import type { ClusterFile } from "../../src/shell/ClusterFile.ts"
import type { GroupStatus, ShardedStatus } from "../../src/shell/admin/ShardedHttp.ts"
import { whatIsLost } from "../../src/shell/admin/AwaitingAdmission.ts"
import type { ReplicaStatus } from "../../src/shell/replica/Replica.ts"
import { controllerName } from "../../src/shell/GroupMembership.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import type { GroupId as GroupName } from "../../src/shell/Transport.ts"
import { serverNameOf } from "../../src/wire/ServerAddresses.ts"
import type { Ending } from "../common/Ending.ts"
import { configurationsIn, findShardedServers, nameOf, pause, splitsIn } from "./discovery.ts"
import type { Asked } from "./adminHttp.ts"
import {
  awaitingText,
  leaderOf,
  outageIn,
  problemsIn,
  recoveryHint,
  summaryOf,
  unaskedIn,
  unreachableIn,
  versionsIn
} from "./status.ts"
import type { Shown } from "./status.ts"

/** `1-3, 7`. */
const ranges = (shards: ReadonlyArray<Shard>): string => {
  const found: Array<[Shard, Shard]> = []
  for (const s of shards) {
    const last = found.at(-1)
    if (last !== undefined && last[1] === s - 1) last[1] = s
    else found.push([s, s])
  }
  return found.map(([from, to]) => from === to ? `${from}` : `${from}-${to}`).join(", ")
}

const byTarget = (verb: string, outgoing: GroupStatus["hands"]): ReadonlyArray<string> =>
  [...Map.groupBy(outgoing, ({ to }) => to)].map(([to, shards]) =>
    `${verb} ${ranges(shards.map(({ shard }) => shard))} to group ${to}`
  )

const underWay = ({ awaits, copies = [], hands, waitsForGroups = [] }: GroupStatus): string =>
  [
    ...awaits.length === 0 ? [] : [`awaits ${ranges(awaits)}`],
    ...byTarget("copies", copies),
    ...byTarget("sends", hands),
    ...waitsForGroups.map((group) => `waits for group ${group}`)
  ].join(", ")

const waitingText = ({ directories, directory, id, lost = [], waitsFor }: ShardedStatus): ReadonlyArray<string> => [
  ...waitsFor === undefined ? [] : [awaitingText(id, waitsFor, directory)],
  ...[...Map.groupBy(lost, (name) => directories?.[name])].map(([verdict, names]) =>
    `${whatIsLost(id, names, verdict)}. Run lockstep admin replace ${serverNameOf(id)}`
  )
]

type Servers = ReadonlyArray<Asked<ShardedStatus>>

/** One that still runs with a file of before has no groups. */
const answersIn = (servers: Servers): ReadonlyArray<ShardedStatus> =>
  servers.flatMap((one) => "answer" in one && one.answer.groups !== undefined ? [one.answer] : [])

const latestIn = (servers: Servers): Config | undefined =>
  answersIn(servers).map(({ config }) => config).sort((a, b) => b.num - a.num)[0]

const replicasIn = (servers: Servers, g: GroupId): ReadonlyArray<GroupStatus> =>
  answersIn(servers).flatMap(({ groups }) => groups[g] ?? [])

/** The groups that have a leader, each with that leader's status. */
export const leadersByGroup = (servers: Servers): ReadonlyMap<GroupId, GroupStatus> =>
  new Map([...new Set(answersIn(servers).flatMap(({ groups }) => Object.keys(groups).map(Number)))].flatMap((g) => {
    const leader = leaderOf(replicasIn(servers, g))
    return leader === undefined ? [] : [[g, leader] as const]
  }))

const leadersIn = (servers: Servers): ReadonlyArray<GroupStatus> => [...leadersByGroup(servers).values()]

const sentShards = (servers: Servers): ReadonlySet<Shard> =>
  new Set(leadersIn(servers).flatMap(({ hands }) => hands.map(({ shard }) => shard)))

/** The shards that belong to a group, and that no leader serves. */
const unservedShards = (servers: Servers): ReadonlyArray<Shard> => {
  const served = new Set(leadersIn(servers).flatMap(({ has }) => has))
  const { groups = [], holder = [] } = latestIn(servers) ?? {}
  return groups.length === 0 ? [] : holder.map((_, n) => n + 1).filter((shard) => !served.has(shard))
}

/** The shards that more than one leader serves. */
const duplicatedShards = (servers: Servers): ReadonlyArray<Shard> => {
  const served = leadersIn(servers).flatMap(({ has }) => has).toSorted((a, b) => a - b)
  return [...new Set(served.filter((shard, n) => shard === served[n + 1]))]
}

const duplicatedText = (shards: ReadonlyArray<Shard>): string =>
  `more than one group serves ${shards.length === 1 ? "shard" : "shards"} ${ranges(shards)}: `
  + "an earlier version let a group start empty under a used number. Stop that group's servers"

/** The groups whose leader knows no configuration, although other servers know one. */
const isolatedGroups = (servers: Servers): ReadonlyArray<string> =>
  (latestIn(servers)?.num ?? 0) === 0
    ? []
    : answersIn(servers).flatMap(({ config, groups }) =>
      config.num > 0
        ? []
        : Object.entries(groups).flatMap(([g, one]) => one.role === "leader" && one.config === 0 ? [g] : [])
    )

const isolatedText = (group: string): string =>
  `group ${group} does not reach the controller. If its servers have started empty under names that were used before, `
  + "the others refuse them: give them new names"

/** The unserved shards that one of `groups` waits for, although no leader has them to send. */
export const lostShards = (servers: Servers, groups: ReadonlyArray<GroupId>): ReadonlyArray<Shard> => {
  const sent = sentShards(servers)
  const awaited = new Set(groups.flatMap((g) => {
    const leader = leaderOf(replicasIn(servers, g))
    // A group that has come back with empty disks is refused by the others, and never learns a configuration.
    return leader?.config === 0 ? shardsOf(latestIn(servers)!.holder, g) : leader?.awaits ?? []
  }))
  return unservedShards(servers).filter((shard) => awaited.has(shard) && !sent.has(shard))
}

const unservedText = (shards: ReadonlyArray<Shard>): string =>
  `${shards.length === 1 ? `shard ${shards[0]} is` : `shards ${ranges(shards)} are`} not served`

export const lossText = (shards: ReadonlyArray<Shard>): string =>
  `${unservedText(shards)}: no running group has the data. `
  + "If a group has lost all of its disks, restore a backup: lockstep restore"

/**
 * The servers' status. It is read again for two seconds while a group is isolated, or a shard is not served by exactly
 * one group: the replies are not simultaneous, and a migration leaves a shard unserved briefly.
 */
export const lookAtShards = Effect.fnUntraced(function*(
  addresses: ClusterFile["addresses"]
): Effect.fn.Return<Servers, Ending> {
  const deadline = (yield* Clock.currentTimeMillis) + 2000
  for (;;) {
    const servers = yield* findShardedServers(addresses)
    const isSettled = [unservedShards, duplicatedShards, isolatedGroups].every((find) => find(servers).length === 0)
    if (isSettled || (yield* Clock.currentTimeMillis) > deadline) return servers
    yield* Effect.sleep(pause)
  }
})

/** Whether the controller's leader has no configuration, although a group is in one. */
export const isControllerEmpty = (servers: Servers): boolean =>
  leadersIn(servers).some(({ config }) => config > 0)
  && answersIn(servers).some(({ config, controller: one }) =>
    config.num === 0 && one?.role === "leader" && one.keys === 0 && one.lastApplied === one.lastIndex
  )

export const emptyControllerText = "the controller has no configurations, so no shard can move. "
  + "If it has lost all of its disks, restore a backup: lockstep restore"

const shardTroubles = (servers: Servers, groups: ReadonlyArray<GroupId>): ReadonlyArray<string> => {
  const lost = lostShards(servers, groups)
  const sent = sentShards(servers)
  const others = unservedShards(servers).filter((shard) => !lost.includes(shard))
  const byCause = Map.groupBy(
    others,
    (shard) => sent.has(shard) ? "a migration is in flight" : "the owning group is down or behind"
  )
  const duplicated = duplicatedShards(servers)
  return [
    ...leadersIn(servers).flatMap(({ refusal }) => refusal ?? []),
    ...duplicated.length === 0 ? [] : [duplicatedText(duplicated)],
    ...isControllerEmpty(servers) ? [emptyControllerText] : isolatedGroups(servers).map(isolatedText),
    ...lost.length === 0 ? [] : [lossText(lost)],
    ...[...byCause].map(([cause, shards]) => `${unservedText(shards)}: ${cause}`)
  ]
}

export const sharedStatusOf = (servers: Servers, { controller, groups }: Sharding): Shown => {
  const answers = answersIn(servers)
  const latest = latestIn(servers)
  const troubles = [...splitsIn(answers), ...shardTroubles(servers, [...groups.keys()])]
  const configurations = configurationsIn(answers)
  /** Who takes part, as text. `first`: by the cluster file. */
  const judge = (
    name: GroupName,
    replicas: ReadonlyArray<ReplicaStatus>,
    first: ReadonlyArray<ServerId>,
    isNeeded: boolean
  ) => {
    const known = configurations.get(name)
    const configuration = known === undefined || Members(known).length === 0 ? Configuration([first], []) : known
    const { line, works } = summaryOf(replicas, configuration.voters)
    if (isNeeded && !works) troubles.push(`${nameOf(name)}${line}`)
    const { learners, voters } = configuration
    return [voters.map((ids) => ids.join(" ")).join(" to "), ...learners.map((id) => `${id} (no vote)`)].join(" ")
  }
  const controls = answers.flatMap((one) => one.controller === undefined ? [] : [one.controller])
  const controllers = judge(controllerName, controls, controller, true)
  const handed = sentShards(servers)
  // Whoever had such a shard is down, and may take no part any more.
  const isMissed = leadersIn(servers).some(({ awaits }) => awaits.some((shard) => !handed.has(shard)))
  const rows = [...groups].map(([g, members]) => {
    const replicas = replicasIn(servers, g)
    const leader = leaderOf(replicas)
    const voters = judge(String(g), replicas, members, isMissed || latest?.groups.includes(g) === true)
    const found = leader === undefined
      ? ["-"]
      : [
        leader.id,
        String(leader.term),
        String(leader.config),
        String(leader.keys),
        ranges(leader.has),
        underWay(leader)
      ]
    return [String(g), voters, ...found]
  })
  if (troubles.length === 0) troubles.push(...outageIn(answers))
  const members = new Set([...configurations.values()].flatMap(Members).map(serverNameOf))
  // The cluster file may name some that have gone, or have moved.
  const awaited = members.size === 0
    ? servers
    : servers.filter(({ id }) =>
      members.has(serverNameOf(id)) && !answers.some((one) => serverNameOf(one.id) === serverNameOf(id))
    )
  const first = leaderOf(controls)
  const head = ["group", "servers", "leader", "term", "configuration", "keys", "shards", "migrations"]
  const verdict = latest?.groups.length === 0
    ? "no group has joined, so no client is served: lockstep admin join"
    : "all groups that have joined are available"
  const text = table(head, [[
    "controller",
    controllers,
    ...first === undefined ? ["-"] : [first.id, String(first.term), String(latest!.num)]
  ], ...rows])
  return {
    works: troubles.length === 0,
    text: [
      text,
      "",
      ...versionsIn(answers),
      ...unreachableIn(awaited),
      ...answers.flatMap(waitingText),
      ...recoveryHint(answers),
      ...problemsIn(answers),
      ...troubles,
      ...troubles.length === 0 ? [verdict] : unaskedIn(awaited)
    ].join("\n")
  }
}

/** A configuration: which group has which shards. */
export const configText = ({ groups, holder, num }: Config): string => {
  const takesPart = groups.length === 0
    ? "no group has joined"
    : table(["group", "shards"], groups.map((g) => [String(g), ranges(shardsOf(holder, g))]))
  return `configuration ${num}\n${takesPart}`
}
