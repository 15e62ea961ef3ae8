// Goal: shards migrate with all their data, despite lost messages and leader changes, with few chunks in flight; and a
// group that is down blocks no other. Method: the production migration code between logs in memory, on virtual time
// (InMemoryGroups.ts).
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import type { Request } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { GroupRequest } from "../../../../src/shards/Machine.ts"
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

test("a group that is down blocks no migration between other groups, and catches up when it is back", () => {
  const groups = new InMemoryGroups(3)
  const [one, two, three] = [1, 2, 3].map((g) => groups.logs.get(g)!) as [LogInMemory, LogInMemory, LogInMemory]
  three.leader = null
  groups.run(Effect.gen(function*() {
    groups.wish({ type: "join", groups: [1] })
    yield* until(() => one.state.shards.size === shards)
    fill(one, 1)
    groups.wish({ type: "join", groups: [2, 3] })
    yield* until(() => two.state.shards.size === 1)
    const [moved] = two.state.config.holder.flatMap((g, n) => g === 1 ? [n + 1] : [])
    groups.wish({ type: "move", shard: moved!, group: 2 })
    yield* until(() => two.state.shards.size === 2)
    expect(three.state.config.num).toBe(0)
    three.lead("s32")
    yield* until(() => three.state.shards.size === 1 && one.state.leaving.length === 0)
  }))
  const configs = three.entries.flatMap((entry: GroupRequest) => entry.type === "reconfigure" ? [entry.config.num] : [])
  expect(configs).toEqual([1, 2, 3])
  expect([one, two, three].map(({ state }) => state.shards.size)).toEqual([1, 2, 1])
})
