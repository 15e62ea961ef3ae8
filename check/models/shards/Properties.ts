/**
 * The invariants of groups and shards, and the refinement mapping to the key-value store that clients see.
 * Twin of the second half of spec/ShardedKV.tla, whose comments explain each invariant.
 */
import { isDeepStrictEqual } from "node:util"
import type { Call, Promised } from "../kv/KV.ts"
import { actionBetween } from "../kv/KV.ts"
import { callsOf, mortalIn } from "../kv/Properties.ts"
import { keysOf, valueOf } from "../../../src/kv/Map.ts"
import type { Data } from "../../../src/kv/Map.ts"
import { commandOf, outstanding } from "../../../src/kv/Client.ts"
import * as Table from "../../../src/kv/Table.ts"
import { holderOf, InitConfig } from "../../../src/shards/Configs.ts"
import type { GroupId, Shard } from "../../../src/shards/Configs.ts"
import { obstacleTo } from "../../../src/shards/Access.ts"
import { awaited, InitShard, Look } from "../../../src/shards/Group.ts"
import type { Content, Group } from "../../../src/shards/Group.ts"
import { isNamed } from "../../../src/shards/GroupIdentity.ts"
import { lockedBy } from "../../../src/shards/LegacyLocks.ts"
import type { Predicate } from "../../tools/explorer/Model.ts"
import { Actions } from "./ShardedKV.ts"
import type { Bounds, ClientId, Log, ShardedWorld } from "./ShardedKV.ts"

type Property = Predicate<ShardedWorld, never, null>

/** Every log that has had number `i`, by its identity. */
export const LogsOf = (
  { groups, logs }: ShardedWorld,
  i: GroupId
): ReadonlyArray<Log> => [...logs[i - 1]!.former, { group: groups[i - 1]!, since: logs[i - 1]!.since }]

const AllLogs = (world: ShardedWorld): ReadonlyArray<Group> =>
  world.groups.flatMap((_, n) => LogsOf(world, n + 1).map(({ group }) => group))

export const HasOnlyItsOwn: Property = {
  name: "HasOnlyItsOwn",
  reads: "actors",
  holds: ([world]) => {
    const { configs, groups } = world!
    return groups.every((g, n) => {
      const i = n + 1
      const { config } = g
      return isDeepStrictEqual(config, config.num === 0 ? InitConfig(config.holder.length) : configs[config.num - 1])
        && Table.keys(g.shards).every((s) => holderOf(config, s) === i)
        && Table.keys(g.arriving).every((s) =>
          awaited(g, i).includes(s) || configs.slice(config.num).some((next) => holderOf(next, s) === i)
        )
        && g.leaving.every((l) =>
          l.num <= config.num && l.dest === holderOf(configs[l.num - 1]!, l.shard) && l.dest !== i
        )
    })
  }
}

export const OneServes: Property = {
  name: "OneServes",
  reads: "actors",
  holds: ([world]) => {
    const served = AllLogs(world!).flatMap(({ shards }) => Table.keys(shards))
    return new Set(served).size === served.length
  }
}

export const DeletedAfterArrival: Property = {
  name: "DeletedAfterArrival",
  reads: "step",
  holds: ({ after, before }) =>
    before.groups.every(({ leaving }, n) =>
      leaving.every(({ dest, num, shard }) => {
        if (after.groups[n]!.leaving.some((l) => l.shard === shard && l.num === num)) return true
        if (after.logs[n]!.former.length !== before.logs[n]!.former.length) return true
        return LogsOf(before, dest).some(({ group: { config, shards }, since }) =>
          num > since && (config.num > num || (config.num === num && Table.get(shards, shard) !== undefined))
        )
      })
    )
}

/** What a shard amounts to: where it is served, or what was frozen last. */
export const ContentOf = (world: ShardedWorld, s: Shard): Content => {
  const groups = AllLogs(world)
  const served = groups.map(({ shards }) => Table.get(shards, s)).find((content) => content !== undefined)
  const frozen = groups.flatMap(({ leaving }) => leaving.filter(({ shard }) => shard === s)).sort((a, b) =>
    b.num - a.num
  )
  return served ?? frozen[0]?.content ?? InitShard
}

/** This property tests only old data: a shard with a ledger has no locks of the old lock protocol. */
const LockedStays: Property = {
  name: "LockedStays",
  reads: "step",
  holds: ({ after, before }) =>
    before.groups[0]!.config.holder.every((_, n) => {
      const [was, is] = [before, after].map((world) => ContentOf(world, n + 1).kv.data) as [Data, Data]
      return was === is || Table.entries(was).every(([name, lock]) => {
        const key = lockedBy(name)
        return key === undefined || valueOf(is, name) !== lock || valueOf(is, key) === valueOf(was, key)
      })
    })
}

const LooksAreFresh: Property = {
  name: "LooksAreFresh",
  reads: "actors",
  holds: ([world]) =>
    world!.groups.every((g, n) =>
      g.config.holder.every((_, at) => {
        const seen = Look(g, n + 1, at + 1)?.data
        const { data } = ContentOf(world!, at + 1).kv
        return seen === undefined || seen === data || isDeepStrictEqual(seen, data)
      })
    )
}

const ExpireOnlyByTime: Property = {
  name: "ExpireOnlyByTime",
  reads: "actors",
  holds: ([world]) =>
    world!.messages.every((m) =>
      m.type !== "Reply" || m.reply.status !== "SESSION_EXPIRED" || ContentOf(world!, m.shard).kv.time > 0
    )
}

/** The answer that was given to command `seq` of the client's session with the shard, if any. */
export const AnswerGiven = (
  { clients, messages }: ShardedWorld,
  c: ClientId,
  s: Shard,
  seq: number
): Call["answer"] => {
  const { session } = clients[c]![s - 1]!
  for (const m of messages) {
    if (
      m.type === "Reply" && m.dest === c && m.shard === s && m.reply.status === "OK" && m.reply.session === session
      && m.reply.seq === seq
    ) {
      return [m.reply.response]
    }
  }
  return []
}

/** The map as the specification has it; a client's session with a shard is a client of it. */
export const promised = (world: ShardedWorld): Promised => {
  const shards = world.groups[0]!.config.holder.map((_, n) => n + 1)
  const sessions = Object.entries(world.clients).flatMap(([c, all]) =>
    all.map((client, n) => ({ name: `${c} ${n + 1}`, c, s: n + 1, client }))
  )
  return {
    data: Table.tableOf(shards.flatMap((s) => Table.entries(ContentOf(world, s).kv.data))),
    mortal: shards.flatMap((s) => mortalIn(ContentOf(world, s).kv)).sort(),
    calls: Object.fromEntries(
      sessions.map(({ c, client, name, s }) => [name, callsOf(client, (_, seq) => AnswerGiven(world, c, s, seq))])
    ),
    heard: Object.fromEntries(sessions.map(({ client, name }) => [name, client.heard]))
  }
}

const RefinesKV: Property = {
  name: "RefinesKV",
  reads: "step",
  holds: ({ after, before }) => actionBetween(promised(before), promised(after)) !== undefined
}

/** Every group has what it is to have, and every call has returned, but for what needs a group that is down, or a key that is locked. */
const Settled = ({ down, plan }: Bounds, world: ShardedWorld): boolean => {
  const { clients, configs, groups } = world
  return groups.every((g, n) =>
    down.includes(n + 1)
    || (g.config.num === plan.length && awaited(g, n + 1).length === 0
      && g.leaving.every(({ dest }) => down.includes(dest)))
  ) && Object.values(clients).every((all) =>
    all.every((client, n) =>
      down.includes(holderOf(configs.at(-1)!, n + 1)!)
      || outstanding(client).every((seq) =>
        obstacleTo(ContentOf(world, n + 1), keysOf(commandOf(client, seq).operation)) !== undefined
      )
    )
  )
}

/** Whether a log has ended before it was removed by the manual. */
export const IsLost = ({ logs }: ShardedWorld): boolean =>
  logs.some(({ former }, n) => former.some(({ group }) => isNamed(group.config, n + 1) || group.leaving.length > 0))

/** Whether something can happen, besides what need not. */
const goesOn = (bounds: Bounds, world: ShardedWorld): boolean =>
  Actions.some((action) =>
    action.of === "group"
      ? action.spends === undefined && world.groups.some((_, n) => action.outcomes(bounds, world, n + 1).length > 0)
      : action.name === "HearAction"
        && Object.keys(world.clients).some((c) => action.outcomes(bounds, world, c).length > 0)
  )

const EndsSettled = (bounds: Bounds): Property => ({
  name: "EndsSettled",
  reads: "actors",
  holds: ([world]) => Settled(bounds, world!) || IsLost(world!) || goesOn(bounds, world!)
})

export const properties = (bounds: Bounds): ReadonlyArray<Property> => [
  HasOnlyItsOwn,
  OneServes,
  DeletedAfterArrival,
  LockedStays,
  LooksAreFresh,
  ExpireOnlyByTime,
  RefinesKV,
  EndsSettled(bounds)
]
