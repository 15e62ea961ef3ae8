// Goal: a salvaged cut serves the newest copy of each shard once, with its clock, and names every loss. Method: states
// from random moments of random histories, in which each write has a version that salvage does not know.
import { expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import { InitShard } from "../../../../src/shards/Group.ts"
import { EmptyLedger } from "../../../../src/shards/Ledger.ts"
import { controllerIn, groupsAmong, whyCutIsNotWhole } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { Cut } from "../../../../src/shell/backup/BackupCoordinator.ts"
import { configsIn } from "../../../../src/shell/backup/cutCompleteness.ts"
import { mostUpToDate, salvage } from "../../../../src/shell/backup/salvage.ts"
import {
  copiesIn,
  cutOf,
  machineOf,
  mixedStates,
  randomHistory,
  reconfigured,
  shards,
  versionOf,
  withSomeLost
} from "./shardHistory.ts"
import type { States } from "./shardHistory.ts"

const statesIn = (cut: Cut): States =>
  new Map(groupsAmong(cut.keys()).map((g) => [g, machineOf(g).fromPieces([...cut.get(`${g}`)!.pieces()])]))

/** -1: no state has a copy. */
const newestVersion = (states: States, shard: number): number =>
  Math.max(-1, ...[...states.values()].flatMap((state) => copiesIn(state, shard)).map(versionOf))

test("states from any moments give a complete cut: the latest configuration, and the newest copy of each shard", () => {
  const random = new Random(1)
  const met = new Set<string>()
  for (let run = 0; run < 400; run++) {
    const history = randomHistory(random, 60)
    const found = withSomeLost(random, mixedStates(random, history))
    const known = random.percent(80) ? random.of(history).configs : undefined
    const num = Math.max(known?.length ?? 0, ...[...found.values()].map(({ config }) => config.num))
    if (num === 0) continue
    const latest = history.at(-1)!.configs[num - 1]!
    const { absent, cut, emptyShards } = salvage(cutOf(found, known), shards.length)
    const states = statesIn(cut)

    expect(whyCutIsNotWhole(cut)).toBeUndefined()
    const configs = configsIn(controllerIn(cut))
    expect([configs.slice(0, known?.length ?? 0), configs.at(-1)]).toEqual([known ?? [], latest])
    expect(configs.map((config) => config.num)).toEqual(Array.from({ length: num }, (_, n) => n + 1))
    expect(new Set(states.keys())).toEqual(new Set([...found.keys(), ...latest.groups, ...latest.holder]))
    expect(cut.get("controller")).toMatchObject(known === undefined ? { index: 1, term: 1 } : { index: 99, term: 9 })
    expect(absent.includes("controller")).toBe(known === undefined)
    for (const [group, { arriving, config, leaving }] of states) {
      expect([config, arriving.size, leaving]).toEqual([latest, 0, []])
      expect(cut.get(`${group}`)).toMatchObject({
        ...found.has(group) ? { index: 10 * group, term: group + 1 } : { index: 1, term: 1 },
        placement: { config: num, awaits: [], leaving: [] }
      })
    }
    expect(emptyShards).toEqual(shards.filter((shard) => newestVersion(found, shard) === -1))
    for (const shard of shards) {
      const [holder, version] = [latest.holder[shard - 1]!, Math.max(0, newestVersion(found, shard))]
      expect([...states].flatMap(([group, state]) => copiesIn(state, shard).map((copy) => [group, versionOf(copy)])))
        .toEqual([[holder, version]])
      // TTLs resume from the shard's clock: the running clock of a copy that stays, else the time of its last entry.
      const [before, after] = [found.get(holder), states.get(holder)!]
      const served = before && Table.get(before.shards, shard)
      const stays = served !== undefined && versionOf(served) === version
      expect(after.time + (Table.get(after.ahead, shard) ?? 0))
        .toBe(stays ? before!.time + Table.get(before!.ahead, shard)! : 7 * version)
      met.add(stays ? "stays" : version === 0 ? "empty" : served === undefined ? "moves" : "replaces an older copy")
    }
  }
  expect(met).toEqual(new Set(["stays", "empty", "moves", "replaces an older copy"]))
})

test("a lost group is named exactly if the controller's history lets it have a shard's newest copy", () => {
  const random = new Random(2)
  const met = new Set<number>()
  for (let run = 0; run < 400; run++) {
    const { configs, states } = randomHistory(random, 1 + random.below(60)).at(-1)!
    const found = withSomeLost(random, states)
    // Follows each shard from the start. The trail is lost in a lost group, and found again where the shard has been.
    const suspects = shards.flatMap((shard) =>
      configs.reduce<ReadonlyArray<string>>((suspect, { holder, num }) => {
        const state = found.get(holder[shard - 1]!)
        if (state === undefined) return [`${holder[shard - 1]}`]
        return state.config.num > num || (state.config.num === num && Table.get(state.shards, shard)) ? [] : suspect
      }, [])
    )
    const { absent } = salvage(cutOf(found, configs), shards.length)
    expect(absent.toSorted()).toEqual([...new Set(suspects)].toSorted())
    if (absent.length === 0) { for (const s of shards) expect(newestVersion(found, s)).toBe(newestVersion(states, s)) }
    if (found.size < states.size) met.add(absent.length)
  }
  expect(met).toEqual(new Set([0, 1, 2, 3]))
})

const first: Config = { num: 1, groups: [1, 2], holder: [1, 1, 2] }
const serving = reconfigured(machineOf(1).init, 1, [first])

test("a group's configuration is preferred to the controller's uncommitted one of the same number", () => {
  const { cut } = salvage(cutOf(new Map([[1, serving]]), [{ ...first, holder: [2, 2, 1] }]), 3)
  expect([configsIn(controllerIn(cut)), statesIn(cut).get(2)!.config]).toEqual([[first], first])
})

test("of two frozen copies that one group has kept, the later one is taken", () => {
  const configs = [1, 2, 1, 2].map((holder, n): Config => ({ ...first, num: n + 1, holder: [holder, 1, 1] }))
  const leaving = [2, 4].map((num) => {
    const content = { ...InitShard, kv: { ...InitShard.kv, data: Table.tableOf([["version", `${num}`]]) } }
    return { shard: 1, num, dest: 2, content }
  })
  const source = { ...serving, config: configs[3]!, shards: Table.remove(serving.shards, 1), leaving }
  expect(newestVersion(statesIn(salvage(cutOf(new Map([[1, source]]), configs), 3).cut), 1)).toBe(4)
})

test("the data decides the number of shards, and the cluster file only before the first configuration", () => {
  expect(salvage(cutOf(new Map([[1, serving]])), 8).shards).toBe(3)
  const { absent, cut, emptyShards, shards: count } = salvage(cutOf(new Map(), []), 8)
  expect([count, absent, emptyShards, [...cut.keys()], configsIn(controllerIn(cut))]).toEqual([
    8,
    [],
    [],
    ["controller"],
    []
  ])
})

test.each([true, false])(
  "a shard without a copy starts converted to intents if another shard is: %s",
  (isConverted) => {
    const content = isConverted ? { ...InitShard, ledger: EmptyLedger } : InitShard
    const { cut } = salvage(
      cutOf(new Map([[1, { ...serving, shards: Table.set(serving.shards, 2, content) }]]), [first]),
      3
    )
    expect(Table.get(statesIn(cut).get(2)!.shards, 3)!.ledger !== undefined).toBe(isConverted)
  }
)

test("of any three logs, the first with the latest last term and then the highest index is chosen", () => {
  const ends = [1, 2, 3].flatMap((lastTerm) => [1, 5, 10].map((index) => ({ lastTerm, index })))
  for (const logs of ends.flatMap((a) => ends.flatMap((b) => ends.map((c) => [{ ...a }, { ...b }, { ...c }])))) {
    const ranks = logs.map(({ index, lastTerm }) => 100 * lastTerm + index)
    expect(logs.indexOf(mostUpToDate(logs))).toBe(ranks.indexOf(Math.max(...ranks)))
  }
})
