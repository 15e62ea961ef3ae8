/** Random histories of a sharded cluster, made with the served rules, and cuts of their moments. */
import type { Random } from "../../../../check/tools/support/Random.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { change, InitConfig } from "../../../../src/shards/Configs.ts"
import type { Config, GroupId, Shard } from "../../../../src/shards/Configs.ts"
import { Forget, hasArrived, InitShard, Install, Reconfigure } from "../../../../src/shards/Group.ts"
import type { Content, Leaving } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupState } from "../../../../src/shards/Machine.ts"
import { partsOf } from "../../../../src/shards/ShardDiff.ts"
import type { Cut } from "../../../../src/shell/backup/BackupCoordinator.ts"
import { piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import type { Taken } from "../../../../src/shell/backup/ConsistentCut.ts"

export const groups: ReadonlyArray<GroupId> = [1, 2, 3]
export const shards: ReadonlyArray<Shard> = [1, 2, 3]
export const machineOf = (group: GroupId) => groupMachine(group, shards.length)

export type States = ReadonlyMap<GroupId, GroupState>

export interface Moment {
  readonly configs: ReadonlyArray<Config>
  readonly states: States
}

/** Each write stores a higher number, so the number tells which copy of a shard is newer. */
export const versionOf = ({ kv }: Content): number => Number(Table.get(kv.data, "version") ?? 0)

/** The shard copies in a state, served or frozen. */
export const copiesIn = (state: GroupState, shard: Shard): ReadonlyArray<Content> =>
  [Table.get(state.shards, shard) ?? [], state.leaving.filter((l) => l.shard === shard).map((l) => l.content)].flat()

export const reconfigured = (state: GroupState, group: GroupId, configs: ReadonlyArray<Config>): GroupState => {
  const next = configs[state.config.num]
  return next === undefined ? state : { ...state, ...Reconfigure(state, group, next).group }
}

/** The target after a chunk that has the whole shard. `done`: whether the chunk is the last one. */
export const received = (target: GroupState, { content, dest, num, shard }: Leaving, done = true): GroupState => {
  const part = partsOf(InitShard, content, 1000).next().value!
  const piece = { shard, num, copy: done ? 2 : 1, offset: 0, done, change: part.change }
  return { ...target, ...Install(target, dest, piece).group }
}

/** Writes to each served shard, and gives the group and each shard a clock of its own. */
const written = (state: GroupState, version: number, random: Random): GroupState => {
  const data = Table.tableOf([["version", `${version}`]])
  const served = Table.entries(state.shards)
  return {
    ...state,
    time: state.time + random.below(50),
    shards: Table.tableOf(
      served.map(([s, content]) => [s, { ...content, kv: { ...content.kv, data, time: 7 * version } }])
    ),
    ahead: Table.tableOf(served.map(([s]) => [s, 1 + random.below(50)]))
  }
}

export const randomHistory = (random: Random, steps: number): ReadonlyArray<Moment> => {
  let configs: ReadonlyArray<Config> = []
  const states = new Map(groups.map((group) => [group, machineOf(group).init]))
  return Array.from({ length: steps }, (_, step) => {
    const group = random.of(groups)
    const state = states.get(group)!
    const leaving: Leaving | undefined = random.of(state.leaving)
    if (random.percent(15)) {
      const type = random.of(["join", "join", "leave", "move"] as const)
      const wish = type === "move" ? { type, group, shard: random.of(shards) } : { type, groups: [group] }
      configs = configs.concat(change(configs.at(-1) ?? InitConfig(shards.length), wish) ?? [])
    } else if (leaving === undefined || random.percent(30)) {
      states.set(group, written(reconfigured(state, group, configs), 2 * step + 1, random))
    } else if (hasArrived(states.get(leaving.dest)!, leaving.dest, leaving.shard, leaving.num)) {
      states.set(group, { ...state, ...Forget(state, leaving.shard, leaving.num).group })
    } else {
      states.set(
        leaving.dest,
        written(received(states.get(leaving.dest)!, leaving, random.percent(80)), 2 * step + 1, random)
      )
    }
    return { configs, states: new Map(states) }
  })
}

/** Each group's state at a moment of its own. */
export const mixedStates = (random: Random, history: ReadonlyArray<Moment>): States =>
  new Map(groups.map((group) => [group, random.of(history).states.get(group)!]))

export const withSomeLost = (random: Random, states: States): States =>
  new Map([...states].filter(() => random.percent(70)))

/** Group `n` ends at index `10 * n` in term `n + 1`. Without `configs`, the cut has no controller. */
export const cutOf = (states: States, configs?: ReadonlyArray<Config>): Cut => {
  const cut = new Map(
    [...states].map(
      ([group, state]): [string, Taken] => [`${group}`, {
        index: 10 * group,
        term: group + 1,
        pieces: piecesOf(machineOf(group), state)
      }]
    )
  )
  if (configs === undefined) return cut
  const data = Table.tableOf(configs.map((config) => [`${config.num}`, JSON.stringify(config)]))
  return cut.set("controller", { index: 99, term: 9, pieces: piecesOf(mapMachine, { ...mapMachine.init, data }) })
}
