// Goal: shards migrate with all their data, despite lost messages and leader changes, with few chunks in flight; and a
// group that is down makes no other shard unavailable. Method: the production migration code between logs in memory,
// on virtual time (InMemoryGroups.ts).
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { Request } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"
import { InMemoryGroups, shards } from "./InMemoryGroups.ts"
import type { LogInMemory } from "./InMemoryGroups.ts"

const all = Array.from({ length: shards }, (_, n) => n + 1)

/** Gives each shard of the group so many values of 100,000 characters. */
const fill = (log: LogInMemory, values: number): void => {
  for (const shard of all) {
    const serve = (request: Request) => log.enter({ type: "serve", shard, request })
    const opened = serve({ type: "open", timeout: 1e9 })
    for (let seq = 1; opened.status === "OPENED" && seq <= values; seq++) {
      const operation = { op: "put", key: `${shard} ${seq}`, value: String(seq).repeat(100_000) } as const
      serve({ type: "command", session: opened.session, seq, first: seq, operation })
    }
  }
}

const keysOf = ({ state }: LogInMemory, shard: number): number | undefined =>
  Table.get(state.shards, shard)?.kv.data.size

const installs = ({ entries }: LogInMemory) => entries.filter(({ type }) => type === "install").length

/** Waits for it, for minutes of virtual time. */
const until = (holds: () => boolean): Effect.Effect<void> =>
  Effect.gen(function*() {
    for (let n = 0; !holds(); n++) {
      if (n > 10_000) throw new Error(`it never came: ${holds}`)
      yield* Effect.sleep(10)
    }
  })

test("shards arrive complete although messages are lost and leaders change on both sides", () => {
  const groups = new InMemoryGroups(2)
  const [one, two] = [groups.logs.get(1)!, groups.logs.get(2)!]
  groups.run(Effect.gen(function*() {
    groups.wish({ type: "join", groups: [1] })
    yield* until(() => one.state.shards.size === shards)
    fill(one, 12)
    const chance = new Chance(1)
    groups.loses = () => chance.below(4) === 0
    groups.wish({ type: "join", groups: [2] })
    yield* until(() => installs(two) > 2)
    one.lead("s12")
    yield* until(() => installs(two) > 5)
    two.lead("s22")
    groups.wish({ type: "leave", groups: [1] })
    yield* until(() => two.state.shards.size === shards && one.state.leaving.length === 0)
  }))
  expect(all.map((shard) => keysOf(two, shard))).toEqual(all.map(() => 12))
  expect([one, two].map(({ state }) => [state.config.num, state.arriving.size])).toEqual([[3, 0], [3, 0]])
})

test("a shard is served while it is copied in chunks", () => {
  const groups = new InMemoryGroups(2)
  const [one, two] = [groups.logs.get(1)!, groups.logs.get(2)!]
  let sent = 0
  let most = 0
  let before = 0
  let pause = Infinity
  groups.run(Effect.gen(function*() {
    groups.wish({ type: "join", groups: [1] })
    yield* until(() => one.state.shards.size === shards)
    fill(one, 30)
    groups.loses = (word) => {
      if (word.type === "piece") sent++
      if (one.state.config.num === 2) return false
      before = installs(two)
      most = Math.max(most, sent - before)
      return false
    }
    groups.wish({ type: "join", groups: [2] })
    yield* until(() => one.state.config.num === 2)
    const frozen = yield* Clock.currentTimeMillis
    yield* until(() => two.state.shards.size === 2)
    pause = (yield* Clock.currentTimeMillis) - frozen
  }))
  // The window of an idle cluster, 1 MiB, and the small end of a shard.
  expect(most).toBeLessThanOrEqual(5)
  // 2 shards of 3 MB, in pieces of some 256 KiB; then only what is left.
  expect(before).toBeGreaterThan(20)
  expect(installs(two) - before).toBeLessThan(6)
  expect(pause).toBeLessThan(50)
})

/** Runs the story with three groups, once these have joined and filled their shards. */
const withThree = (joined: ReadonlyArray<number>, values: number, story) => {
  const groups = new InMemoryGroups(3)
  const logs = [...groups.logs.values()]
  groups.run(Effect.gen(function*() {
    groups.wish({ type: "join", groups: joined })
    yield* until(() => logs.every(({ state }) => state.config.num === 1))
    for (const log of logs) fill(log, values)
    yield* Effect.gen(() => story(groups, ...logs))
  }))
}

const served = (...logs: ReadonlyArray<LogInMemory>) => logs.map(({ state }) => Table.keys(state.shards))

test.each([10, 300])("a group that gets its identity during a copy of %i keys continues that copy", (keys) => {
  for (let identityAtMs = 0; identityAtMs <= 60; identityAtMs += 10) {
    withThree([1, 2], 0, function*(groups, one, two) {
      let acknowledged = 0
      const put = (value: string) => {
        const seq = acknowledged + 1
        const request = { type: "command", session: 1, seq, first: seq, operation: { op: "put", key: `${seq}`, value } }
        if (one.enter({ type: "serve", shard: 1, request }).status === "OK") acknowledged++
      }
      for (let n = 0; n < keys; n++) put("x".repeat(10_000))
      groups.wish({ type: "move", shard: 1, group: 2 })
      for (let ms = 0; ms < 200; ms++) {
        if (ms === identityAtMs) one.enter({ type: "identify", id: 1, inherited: true })
        put("y")
        yield* Effect.sleep(1)
      }
      yield* until(() => keysOf(two, 1) !== undefined)
      expect([one.state.identity === undefined, keysOf(two, 1)]).toEqual([false, acknowledged])
    })
  }
})

test("a source serves its shards while one of its targets is down, and migrates them when the target is back", () => {
  withThree([1], 1, function*(groups, one, two, three) {
    three.leader = null
    groups.wish({ type: "join", groups: [2, 3] })
    yield* Effect.sleep(30_000)
    expect(served(one, two, three)).toEqual([all, [], []])
    expect(groups.handovers.get("s11").progress()).toEqual({
      copies: [{ shard: 3, to: 2 }, { shard: 4, to: 3 }],
      waitsForGroups: [3]
    })
    expect(groups.handovers.get("s21").progress()).toEqual({ copies: [], waitsForGroups: [1] })
    three.lead("s32")
    yield* until(() => keysOf(two, 3) === 1 && keysOf(three, 4) === 1 && one.state.leaving.length === 0)
    yield* Effect.sleep(100)
    for (const driver of groups.handovers.values())
      expect(driver.progress()).toEqual({ copies: [], waitsForGroups: [] })
  })
})

test("a source freezes no shard for a target that goes down during the copy", () => {
  withThree([1], 30, function*(groups, one, two) {
    groups.wish({ type: "join", groups: [2] })
    yield* until(() => installs(two) > 0)
    two.leader = null
    groups.wish({ type: "leave", groups: [2] })
    yield* Effect.sleep(30_000)
    expect(served(one)).toEqual([all])
    two.lead("s22")
    yield* until(() => one.state.config.num === 3 && one.state.shards.size === shards)
    expect(all.map((shard) => keysOf(one, shard))).toEqual(all.map(() => 30))
  })
})

test("a source freezes no shard for a target that was ready, and has gone down since", () => {
  withThree([1], 1, function*(groups, one, two, three) {
    three.leader = null
    groups.wish({ type: "join", groups: [2, 3] })
    yield* Effect.sleep(5000)
    two.leader = null
    yield* Effect.sleep(2000)
    three.lead("s32")
    yield* Effect.sleep(30_000)
    expect(served(one)).toEqual([all])
  })
})

test("a source freezes no shard for a target that runs, but waits for a group that is down", () => {
  withThree([1, 2, 3], 1, function*(groups, one, two, three) {
    three.leader = null
    groups.wish({ type: "move", shard: 1, group: 3 })
    groups.wish({ type: "move", shard: 3, group: 1 })
    yield* Effect.sleep(30_000)
    expect(served(one, two)).toEqual([[1, 2], [3]])
    expect(groups.handovers.get("s21").progress().waitsForGroups).toEqual([1])
  })
})

test("a source freezes no shard for a target that its cluster file lacks", () => {
  withThree([1], 1, function*(groups, one) {
    groups.servers.delete(2)
    groups.wish({ type: "join", groups: [2] })
    yield* Effect.sleep(30_000)
    expect(served(one)).toEqual([all])
    expect(groups.handovers.get("s11").progress().waitsForGroups).toEqual([2])
  })
})

test("a group that is down blocks no migration of a source that sends it nothing", () => {
  withThree([1, 2, 3], 1, function*(groups, one, two, three) {
    three.leader = null
    groups.wish({ type: "move", shard: 1, group: 2 })
    yield* until(() => keysOf(two, 1) === 1 && one.state.leaving.length === 0)
    expect(served(one, two)).toEqual([[2], [1, 3]])
  })
})

test.each([
  ["in one configuration", [[2, 1, 1, 3]]],
  ["in a ring", [[2, 1, 3, 1]]],
  ["in successive configurations", [[2, 1, 2, 3], [2, 1, 1, 3], [1, 1, 1, 3], [1, 1, 2, 3]]]
])("groups that exchange shards %s do not wait for each other", (_, assignments) => {
  withThree([1, 2, 3], 12, function*(groups, ...logs) {
    const start = yield* Clock.currentTimeMillis
    for (const holder of assignments) groups.assign(holder)
    yield* until(() =>
      assignments.at(-1).every((g, n) => keysOf(logs[g - 1], n + 1) === 12)
      && logs.every(({ state }) => state.config.num === 1 + assignments.length && state.leaving.length === 0)
    )
    expect((yield* Clock.currentTimeMillis) - start).toBeLessThan(300 * assignments.length)
  })
})
