// Goal: a cut is accepted only if it has every shard once. Method: the served group machine, stopped at each stage of a
// migration; cuts of all, some, and mismatched groups; and the coordinator over servers in memory.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { partsOf } from "../../../../src/shards/ShardDiff.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import { fromPieces } from "../../../../src/shards/Encoding.ts"
import { Forget, InitShard, Install, Reconfigure } from "../../../../src/shards/Group.ts"
import type { Group } from "../../../../src/shards/Group.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import { piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import { takeCut, vacantGroup, whyCutIsNotWhole } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { Cut, CutStep } from "../../../../src/shell/backup/BackupCoordinator.ts"
import type { Taken } from "../../../../src/shell/backup/ConsistentCut.ts"
import { placementOf } from "../../../../src/shell/backup/cutCompleteness.ts"

/** The only shard goes from group 1 to group 2, and on to group 3. */
const configs: ReadonlyArray<Config> = [1, 2, 3].map((g) => ({ num: g, groups: [g], holder: [g] }))

const { init } = groupMachine(1, 1)
const upTo = (g: number, num: number, from: Group = init): Group =>
  configs.slice(0, num).reduce((state, config) => Reconfigure(state, g, config).group, from)
const arrived = (g: number): Group => {
  const { change } = partsOf(InitShard, InitShard, 1).next().value!
  return Install(upTo(g, g), g, { shard: 1, num: g, copy: 1, offset: 0, done: true, change }).group
}

const source = { serves: upTo(1, 1), froze: upTo(1, 2), forgot: Forget(upTo(1, 2), 1, 2).group }
const target = { behind: upTo(2, 1), awaits: upTo(2, 2), has: arrived(2) }

const cutOf = (latest: number, groups: Readonly<Record<number, Group>>, reports = true): Cut => {
  const data = Table.tableOf(configs.slice(0, latest).map((config) => [`${config.num}`, JSON.stringify(config)]))
  const parts = Object.entries(groups).map(([g, state]): [string, Taken] => [g, {
    index: 1,
    term: 1,
    pieces: piecesOf(groupMachine(1, 1), { ...init, ...state }),
    ...reports ? { placement: placementOf(state, Number(g)) } : {}
  }])
  const controller = { index: 1, term: 1, pieces: piecesOf(mapMachine, { ...mapMachine.init, data }) }
  return new Map([...parts, ["controller", controller]])
}

const migration = (from: number, fault: string): string =>
  `shard 1, which migrates from group ${from} to group ${from + 1}, ${fault}`
const sourceIsMissing = "has not arrived, and its source is missing"

describe.each([true, false])("a cut is accepted only if it is complete (servers report placements: %s)", (reports) => {
  test.each<[string, number, Readonly<Record<number, Group>>, string | undefined]>([
    ["before the first configuration", 0, {}, undefined],
    ["a group that never joined is missing", 1, { 1: source.serves }, undefined],
    ["the migration has not begun", 2, { 1: source.serves, 2: target.behind }, undefined],
    ["the target waits for a served shard", 2, { 1: source.serves, 2: target.awaits }, undefined],
    ["the shard is frozen", 2, { 1: source.froze, 2: target.awaits }, undefined],
    ["the shard has arrived", 2, { 1: source.froze, 2: target.has }, undefined],
    ["the source has handed over and stopped", 2, { 2: target.has }, undefined],
    ["two sources have stopped", 3, { 3: arrived(3) }, undefined],
    ["the shard has moved on", 3, { 2: upTo(2, 3, target.has), 3: upTo(3, 3) }, undefined],
    ["the holder is missing", 2, { 1: source.froze }, "group 2 is missing, and configuration 2 needs it"],
    ["the source is missing, the target behind", 2, { 2: target.behind }, migration(1, sourceIsMissing)],
    ["the source is missing, the target waits", 2, { 2: target.awaits }, migration(1, sourceIsMissing)],
    ["a group on the way is missing", 3, { 1: source.forgot, 3: upTo(3, 3) }, migration(2, sourceIsMissing)],
    ["an earlier source is missing", 3, { 2: target.awaits, 3: upTo(3, 3) }, migration(1, sourceIsMissing)],
    ["lost", 2, { 1: source.forgot, 2: target.awaits }, migration(1, "has left its source, but has not arrived")],
    ["both serve it", 2, { 1: source.serves, 2: target.has }, migration(1, "has arrived, but has not left its source")],
    ["the controller is behind", 1, { 1: source.froze }, "group 1 is in configuration 2, which the controller lacks"]
  ])("%s", (_, latest, groups, reason) => {
    expect(whyCutIsNotWhole(cutOf(latest, groups, reports))).toBe(reason)
  })
})

test("a group that the cut lacks is restored without shards, in the latest configuration", () => {
  const state = fromPieces(vacantGroup(cutOf(2, { 2: target.has }), 1, 1).pieces())
  expect([state.config, state.shards.size]).toEqual([configs[1], 0])
})

describe("the coordinator", () => {
  /** Each attempt meets the next cut. Every group has a server of its own, on which the step `failing` fails. */
  const run = async (cuts: ReadonlyArray<Cut>, timeoutMs: number, failing?: CutStep) => {
    const calls: Array<string> = []
    let attempt = -1
    const result = await Effect.runPromise(takeCut({
      leaders: Effect.sync(() => new Map([...cuts[++attempt]!.keys()].map((name) => [name, name]))),
      tell: (server, step) =>
        Effect.sync(() => {
          calls.push(`${step} ${server}`)
          return step === failing && server === "2" ? `${step} failed` : undefined
        }),
      fetch: (server, _, group) =>
        Effect.sync(() => {
          calls.push(`fetch ${server}`)
          return cuts[attempt]!.get(group)!
        })
    }, timeoutMs))
    return { calls: calls.join(", "), result }
  }
  const whole = cutOf(2, { 2: target.has })

  test("holds all leaders before it takes any state, and fetches after the release", async () => {
    expect(await run([whole], 0)).toEqual({
      calls: "hold 2, hold controller, take 2, take controller, release 2, release controller, "
        + "fetch controller, fetch 2",
      result: whole
    })
  })

  test.each(["hold", "take", "release"] as const)("releases all, and fetches nothing, if %s fails", async (step) => {
    const { calls, result } = await run([whole], 0, step)
    expect(result).toBe(`${step} failed`)
    expect(calls).toMatch(/release 2, release controller$/)
  })

  test("refuses an incomplete cut, and retries until the timeout", async () => {
    const torn = cutOf(2, { 2: target.awaits })
    expect((await run([torn], 0)).result).toBe(migration(1, sourceIsMissing))
    expect((await run([cutOf(2, { 1: source.froze })], 0)).result).toMatch(/^group 2 is missing.*the cluster file/)
    expect((await run([new Map([["2", whole.get("2")!]])], 0)).result).toMatch(/^the controller has no leader/)
    expect((await run([torn, whole], Infinity)).result).toEqual(whole)
  })
})
