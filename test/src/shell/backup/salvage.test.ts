// Goal: states of different moments become a whole cut with the newest copy of each shard. Method: the history of a
// shard that migrates twice and is written at each stop, and every combination of moments of its groups and controller.
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { partsOf } from "../../../../src/shards/ShardDiff.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import { Forget, InitShard, Install, Reconfigure } from "../../../../src/shards/Group.ts"
import type { Group } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import { controllerIn, groupsAmong, whyCutIsNotWhole } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { Cut } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { Taken } from "../../../../src/shell/backup/ConsistentCut.ts"
import { mostUpToDate, salvage } from "../../../../src/shell/backup/salvage.ts"
import { configsIn } from "../../../../src/shell/backup/cutCompleteness.ts"

/** The only shard goes from group 1 to group 2, and back. */
const configs: ReadonlyArray<Config> = [1, 2, 1].map((g, n) => ({ num: n + 1, groups: [1, 2], holder: [g] }))
const machine = groupMachine(1, 1)

const next = (state: Group, g: number): Group => Reconfigure(state, g, configs[state.config.num]!).group
const written = (state: Group, value: number): Group => {
  const content = { ...InitShard, kv: { ...InitShard.kv, data: Table.tableOf([["k", `${value}`]]) } }
  return { ...state, shards: Table.set(state.shards, 1, content) }
}
const installed = (state: Group, g: number, source: Group): Group => {
  const { change } = partsOf(InitShard, source.leaving[0]!.content, 1000).next().value!
  return Install(state, g, { shard: 1, num: state.config.num, copy: 1, offset: 0, done: true, change }).group
}

const serves1 = written(next(machine.init, 1), 1)
const froze1 = next(written(serves1, 2), 1)
const awaits2 = next(next(machine.init, 2), 2)
const serves2 = written(installed(awaits2, 2, froze1), 3)
const froze2 = next(written(serves2, 4), 2)
const forgot1 = Forget(froze1, 1, 2).group

/** Each group's states, with the value of its copy; 0: it has none. */
type History = ReadonlyArray<readonly [Group | undefined, number]>
const first: History = [
  [undefined, 0],
  [serves1, 1],
  [froze1, 2],
  [forgot1, 0],
  [next(froze1, 1), 2],
  [next(forgot1, 1), 0],
  [written(installed(next(froze1, 1), 1, froze2), 5), 5]
]
const second: History = [
  [undefined, 0],
  [next(machine.init, 2), 0],
  [awaits2, 0],
  [serves2, 3],
  [froze2, 4],
  [Forget(froze2, 1, 3).group, 0]
]

const cutOf = (known: number | undefined, ...groups: ReadonlyArray<Group | undefined>): Cut => {
  const cut = new Map<string, Taken>()
  for (const [n, state] of groups.entries()) {
    if (state) cut.set(`${n + 1}`, { index: 1, term: 1, pieces: piecesOf(machine, { ...machine.init, ...state }) })
  }
  const data = Table.tableOf(configs.slice(0, known).map((config) => [`${config.num}`, JSON.stringify(config)]))
  const pieces = piecesOf(mapMachine, { ...mapMachine.init, data })
  return known === undefined ? cut : cut.set("controller", { index: 1, term: 1, pieces })
}

test.each([undefined, 1, 2, 3])("the newest copy is served once, if the controller knows %s configs", (known) => {
  for (const [one, a] of first) {
    for (const [two, b] of second) {
      const latest = Math.max(known ?? 0, one?.config.num ?? 0, two?.config.num ?? 0)
      if (latest === 0) continue
      const { cut, emptyShards } = salvage(cutOf(known, one, two), 1)
      expect(whyCutIsNotWhole(cut)).toBeUndefined()
      expect(configsIn(controllerIn(cut)).at(-1)).toEqual(configs[latest - 1])
      const served = groupsAmong(cut.keys()).flatMap((g) =>
        Table.entries(machine.fromPieces([...cut.get(`${g}`)!.pieces()]).shards)
          .map(([, { kv }]) => [g, Number(Table.get(kv.data, "k") ?? 0)])
      )
      expect(served).toEqual([[configs[latest - 1]!.holder[0], Math.max(a, b)]])
      expect(emptyShards).toEqual(a + b === 0 ? [1] : [])
    }
  }
})

test.each<[string, Cut, ReadonlyArray<string>]>([
  ["the holder", cutOf(2, froze1, undefined), ["2"]],
  ["the source of a shard in flight", cutOf(2, undefined, awaits2), ["1"]],
  ["not a source that has handed over", cutOf(2, undefined, serves2), []],
  ["the controller", cutOf(undefined, froze1, serves2), ["controller"]]
])("a missing state is reported if it may have had newer data: %s", (_, cut, absent) => {
  expect(salvage(cut, 1).absent).toEqual(absent)
})

test("a log with a later last term is preferred to a longer log", () => {
  const logs = [{ lastTerm: 2, index: 9 }, { lastTerm: 3, index: 4 }, { lastTerm: 3, index: 5 }]
  expect(mostUpToDate(logs)).toBe(logs[2])
})
