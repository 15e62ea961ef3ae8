/**
 * Recovery from quorum loss: builds a complete cut (`cutCompleteness.ts`) from states of different points in time. A
 * survivor's log may be behind the other groups, so a shard may be duplicated or missing, and the controller may lack
 * configurations. The result has the latest configuration that any state knows, the newest copy of each shard at its
 * owner, and no migration in flight.
 */
import { mapMachine } from "../../kv/Machine.ts"
import * as Table from "../../kv/Table.ts"
import type { Index, Term } from "../../raft/Server.ts"
import { holderOf, InitConfig, shardsOf } from "../../shards/Configs.ts"
import type { Config, GroupId, Shard } from "../../shards/Configs.ts"
import { hasArrived, InitShard } from "../../shards/Group.ts"
import type { Content } from "../../shards/Group.ts"
import { EmptyLedger } from "../../shards/Ledger.ts"
import { groupMachine } from "../../shards/Machine.ts"
import type { GroupState } from "../../shards/Machine.ts"
import { controllerName } from "../GroupMembership.ts"
import type { GroupId as GroupName } from "../Transport.ts"
import { piecesOf } from "./BackupFile.ts"
import { controllerIn, groupsAmong } from "./BackupCoordinator.ts"
import type { Cut } from "./BackupCoordinator.ts"
import type { Taken } from "./ConsistentCut.ts"
import { configsIn, placementOf } from "./cutCompleteness.ts"

/** The term and the index of a log's last entry. */
export interface LogEnd {
  readonly lastTerm: Term
  readonly index: Index
}

/** Raft's election restriction: the most up-to-date log of a quorum has every committed entry. The longest may not. */
export const mostUpToDate = <Log extends LogEnd>(logs: ReadonlyArray<Log>): Log =>
  logs.reduce((best, log) => (log.lastTerm - best.lastTerm || log.index - best.index) > 0 ? log : best)

type States = ReadonlyMap<GroupId, GroupState>

interface Copy {
  readonly group: GroupId
  readonly content: Content
  /** The configuration in which the copy is served, or by which it was frozen. */
  readonly num: number
  readonly isFrozen: boolean
}

const newestCopy = (states: States, shard: Shard): Copy | undefined =>
  [...states].flatMap(([group, { config, leaving, shards }]): ReadonlyArray<Copy> => {
    const served = Table.get(shards, shard)
    if (served !== undefined) return [{ group, content: served, num: config.num, isFrozen: false }]
    return leaving.filter((l) => l.shard === shard).map(({ content, num }) => ({ group, content, num, isFrozen: true }))
  }).toSorted((a, b) => b.num - a.num || Number(a.isFrozen) - Number(b.isFrozen))[0]

/** The absent group that may have the shard's newest copy. `configs`: latest first. */
const absentHolder = (configs: ReadonlyArray<Config>, states: States, shard: Shard): GroupId | undefined => {
  for (const config of configs) {
    const holder = holderOf(config, shard)
    if (holder === null) return undefined
    const state = states.get(holder)
    if (state === undefined) return holder
    if (hasArrived(state, holder, shard, config.num)) return undefined
  }
  return undefined
}

/** Group `group` with exactly the shards that it holds in `config`. */
const settled = (state: GroupState, group: GroupId, config: Config, copyOf: (shard: Shard) => Copy): GroupState => {
  const copies = shardsOf(config.holder, group).map((shard) => [shard, copyOf(shard)] as const)
  const aheadOf = (shard: Shard, copy: Copy): number =>
    copy.group === group && !copy.isFrozen ? Table.get(state.ahead, shard) ?? 0 : copy.content.kv.time - state.time
  return {
    ...state,
    config,
    shards: Table.tableOf(copies.map(([shard, { content }]) => [shard, content])),
    ahead: Table.tableOf(copies.map(([shard, copy]) => [shard, aheadOf(shard, copy)])),
    arriving: Table.empty,
    leaving: []
  }
}

/** A restored group starts in the latest configuration, so the gaps in the history only need to be filled. */
const settledController = (cut: Cut, latest: Config): Taken => {
  const found = cut.get(controllerName)
  const state = found === undefined ? mapMachine.init : mapMachine.fromPieces([...found.pieces()])
  let { data } = state
  for (let num = Math.max(1, Math.min(configsIn(state).length + 1, latest.num)); num <= latest.num; num++) {
    data = Table.set(data, `${num}`, JSON.stringify({ ...latest, num }))
  }
  const { index = 1, term = 1 } = found ?? {}
  return { index, term, pieces: piecesOf(mapMachine, { ...state, data }) }
}

export interface Salvaged {
  readonly cut: Cut
  /** The controller and the groups that had no state, but may have had data that the result lacks. */
  readonly absent: ReadonlyArray<GroupName>
  /** The shards of which no state had a copy. */
  readonly emptyShards: ReadonlyArray<Shard>
  /** The number of shards. */
  readonly shards: number
}

/** `defaultShards`: the number of shards, if no state has a configuration. */
export const salvage = (found: Cut, defaultShards: number): Salvaged => {
  const states: States = new Map(
    groupsAmong(found.keys()).map((
      group
    ) => [group, groupMachine(group, defaultShards).fromPieces([...found.get(`${group}`)!.pieces()])])
  )
  // A group's configuration is committed, while the controller's last one may not be: the sort keeps groups first.
  const configs = [...states.values()].map(({ config }) => config).filter(({ num }) => num > 0)
    .concat(found.has(controllerName) ? configsIn(controllerIn(found)) : [])
    .toSorted((a, b) => b.num - a.num)
  const latest = configs[0] ?? InitConfig(defaultShards)
  const shards = latest.holder.length
  const held = latest.holder.flatMap((holder, n) => holder === null ? [] : [n + 1])
  const copies = new Map(held.map((shard) => [shard, newestCopy(states, shard)]))
  const isConverted = [...copies.values()].some((copy) => copy?.content.ledger !== undefined)
  const content = isConverted ? { ...InitShard, ledger: EmptyLedger } : InitShard
  const copyOf = (shard: Shard): Copy => copies.get(shard) ?? { group: 0, content, num: 0, isFrozen: true }

  const cut = new Map<GroupName, Taken>()
  for (const group of new Set([...states.keys(), ...latest.groups, ...latest.holder.filter((g) => g !== null)])) {
    const machine = groupMachine(group, shards)
    const state = settled(states.get(group) ?? machine.init, group, latest, copyOf)
    const { index = 1, term = 1 } = found.get(`${group}`) ?? {}
    cut.set(`${group}`, { index, term, pieces: piecesOf(machine, state), placement: placementOf(state, group) })
  }
  cut.set(controllerName, settledController(found, latest))
  const absent = new Set(held.flatMap((shard) => absentHolder(configs, states, shard) ?? []).map(String))
  if (!found.has(controllerName)) absent.add(controllerName)
  return { cut, shards, absent: [...absent], emptyShards: held.filter((shard) => copies.get(shard) === undefined) }
}
