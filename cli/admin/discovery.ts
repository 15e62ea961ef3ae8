/**
 * Server discovery. The servers that reply name the other members, so discovery finds all servers even if the
 * membership has changed since the cluster file was written.
 */
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { Members } from "../../src/raft/Server.ts"
import type { Configuration, ServerId } from "../../src/raft/Server.ts"
import { textOf } from "../../src/wire/Address.ts"
import { ofAnotherCluster } from "../../src/wire/clusterName.ts"
import { placeOf, serverNameOf } from "../../src/wire/ServerAddresses.ts"
import type { Place } from "../../src/wire/ServerAddresses.ts"
import type { Addresses, ClusterFile } from "../../src/shell/ClusterFile.ts"
import type { ShardedStatus } from "../../src/shell/admin/ShardedHttp.ts"
import { blank } from "../../src/shell/admin/AwaitingAdmission.ts"
import type { ServerStatus } from "../../src/shell/admin/AwaitingAdmission.ts"
import type { ReplicaStatus } from "../../src/shell/replica/Replica.ts"
import { controllerName } from "../../src/shell/GroupMembership.ts"
import type { GroupId as GroupName } from "../../src/shell/Transport.ts"
import { badInput } from "../common/Ending.ts"
import type { Ending } from "../common/Ending.ts"
import { askAll } from "./adminHttp.ts"
import type { Asked } from "./adminHttp.ts"
import { shardedStatusReply, statusReply } from "./adminReplies.ts"
import type { ReplyDecoder } from "./adminReplies.ts"
import { leaderOf } from "./status.ts"

export interface Found {
  /** Those of the configuration, and then others that answer. */
  readonly servers: ReadonlyArray<Asked<ServerStatus>>
  /** Of whoever knows most; absent: nobody answers, or only programs that have none. */
  readonly configuration?: Configuration
  readonly leader?: ServerStatus
}

/** Where a member is reached: as the log says, else the cluster file. */
export const placeIn = (
  id: ServerId,
  configuration: Configuration | undefined,
  addresses: ClusterFile["addresses"]
): Place | undefined =>
  placeOf(configuration?.places?.[id] ?? "") ?? addresses.get(id) ?? addresses.get(serverNameOf(id))

/** Of whoever knows most. */
const latestIn = (answers: ReadonlyArray<ReplicaStatus>): Configuration | undefined =>
  (leaderOf(answers) ?? answers.toSorted((a, b) => b.lastIndex - a.lastIndex)[0])?.configuration

/** Why nobody says who takes part. */
export const silenceIn = ({ servers }: Pick<Found, "servers">): string => {
  const older = servers.filter((one) => "answer" in one && one.answer.configuration === undefined).map(({ id }) => id)
  return older.length === 0
    ? "no server responds"
    : `an older version runs on ${older.join(", ")}: upgrade all servers first`
}

/** Milliseconds: for so long somebody is looked for, and so long it rests between two looks. */
export const discoveryTimeoutMs = 10_000
export const pause = 250

/** Looks again until it has found enough: a busy machine answers late. */
export const discoverUntil = Effect.fnUntraced(
  function*<A, E>(look: Effect.Effect<A, E>, suffices: (found: A) => boolean): Effect.fn.Return<A, E> {
    const deadline = (yield* Clock.currentTimeMillis) + discoveryTimeoutMs
    for (;;) {
      const found = yield* look
      if (suffices(found) || (yield* Clock.currentTimeMillis) > deadline) return found
      yield* Effect.sleep(pause)
    }
  }
)

/** Asks the servers of the file, and then all whom these name. Fails if only another cluster replies. */
const askEverybody = Effect.fnUntraced(function*<A>(
  addresses: ClusterFile["addresses"],
  decode: ReplyDecoder<A>,
  latest: (answers: ReadonlyArray<A>) => ReadonlyArray<Configuration | undefined>
): Effect.fn.Return<ReadonlyArray<Asked<A>>, Ending> {
  const asked = new Set<string>()
  let answers: ReadonlyArray<Asked<A>> = []
  for (let next = new Map<ServerId, Addresses>(addresses); next.size > 0;) {
    for (const { http } of next.values()) if (http !== undefined) asked.add(textOf(http))
    answers = [...answers, ...yield* askAll(next, { method: "GET", path: "/status" }, decode)]
    next = new Map()
    for (const configuration of latest(answers.flatMap((one) => "answer" in one ? [one.answer] : []))) {
      for (const id of configuration === undefined ? [] : Members(configuration)) {
        const place = placeIn(id, configuration, addresses)
        if (place?.http !== undefined && !asked.has(textOf(place.http))) next.set(id, place)
      }
    }
  }
  const silent = answers.filter((one) => "unreachable" in one)
  const foreign = silent.find(({ unreachable }) => unreachable.startsWith(ofAnotherCluster))
  if (foreign === undefined || silent.length < answers.length) return answers
  return yield* badInput(`${foreign.id}: ${foreign.unreachable}`)
})

const groupIn = ({ controller, groups }: ShardedStatus, name: GroupName): ReplicaStatus | undefined =>
  name === controllerName ? controller : groups?.[Number(name)]

/** The latest of each group, by its name. */
export const configurationsIn = (answers: ReadonlyArray<ShardedStatus>): ReadonlyMap<GroupName, Configuration> => {
  const names = new Set(
    answers.flatMap(
      ({ controller, groups = {} }) => [...Object.keys(groups), ...controller === undefined ? [] : [controllerName]]
    )
  )
  return new Map([...names].flatMap((name) => {
    const configuration = latestIn(answers.flatMap((one) => groupIn(one, name) ?? []))
    return configuration === undefined ? [] : [[name, configuration] as const]
  }))
}

/** Discovers all servers of a sharded cluster. */
export const findShardedServers = (
  addresses: ClusterFile["addresses"]
): Effect.Effect<ReadonlyArray<Asked<ShardedStatus>>, Ending> =>
  askEverybody(addresses, shardedStatusReply, (answers) => [...configurationsIn(answers).values()])

/** Who leads each group, and where it is reached. */
export const leadersIn = (
  answers: ReadonlyArray<ShardedStatus>,
  addresses: ClusterFile["addresses"]
): ReadonlyMap<GroupName, Place | undefined> =>
  new Map([...configurationsIn(answers)].flatMap(([name, configuration]) => {
    const leader = leaderOf(answers.flatMap((one) => groupIn(one, name) ?? []))
    return leader === undefined ? [] : [[name, placeIn(leader.id, configuration, addresses)] as const]
  }))

/** What a server says, as one that has only this group: if it isn't in it, it has no log. Who has lost that waits for a new disk. */
const asOf = (status: ShardedStatus, name: GroupName): ServerStatus => {
  const waitsFor = status.waitsFor ?? (status.lost?.includes(name) === true ? [] : undefined)
  return { ...blank, ...groupIn(status, name), id: status.id, ...waitsFor === undefined ? {} : { waitsFor } }
}

/** Discovers the servers. In a sharded cluster, `group` selects the group. */
export const findServers = Effect.fnUntraced(
  function*(addresses: ClusterFile["addresses"], group?: GroupName): Effect.fn.Return<Found, Ending> {
    const answers: ReadonlyArray<Asked<ServerStatus>> = group === undefined
      ? yield* askEverybody(addresses, statusReply, (answers) => [latestIn(answers)])
      : (yield* findShardedServers(addresses)).map((one) =>
        "answer" in one ? { id: one.id, answer: asOf(one.answer, group) } : one
      )
    const told = answers.filter((one) => "answer" in one)
    const configuration = latestIn(told.map(({ answer }) => answer))
    const members = configuration === undefined || Members(configuration).length === 0
      ? [...addresses.keys()]
      : Members(configuration)
    const leader = leaderOf(told.map(({ answer }) => answer))
    return {
      servers: [
        ...members.map((id) => {
          const own = told.find(({ answer }) => answer.id === id)
          if (own !== undefined) return { id, answer: own.answer }
          const silent = answers.find((one) => "unreachable" in one && serverNameOf(one.id) === serverNameOf(id))
          const other = told.find((one) => one.id === id)?.answer.id ?? "another disk"
          return {
            id,
            unreachable: silent !== undefined && "unreachable" in silent
              ? silent.unreachable
              : `${other} answers there`
          }
        }),
        ...told.filter(({ answer }) => !members.includes(answer.id)).map(({ answer }) => ({ id: answer.id, answer }))
      ],
      ...configuration === undefined ? {} : { configuration },
      ...leader === undefined ? {} : { leader }
    }
  }
)

/** Where everybody is who takes part. `shared`: in any group. */
export const findPlaces = (
  addresses: ClusterFile["addresses"],
  shared = false
): Effect.Effect<ReadonlyMap<ServerId, Pick<Place, "http">>, Ending> =>
  Effect.map(
    shared
      ? Effect.map(findShardedServers(addresses), (all) => [
        ...configurationsIn(all.flatMap((one) => "answer" in one ? [one.answer] : [])).values()
      ])
      : Effect.map(findServers(addresses), ({ configuration }) => configuration === undefined ? [] : [configuration]),
    (configurations) => {
      const members = configurations.flatMap((one) =>
        Members(one).map((id) => [id, placeIn(id, one, addresses) ?? {}] as const)
      )
      return members.length === 0 ? addresses : new Map(members)
    }
  )
