// Goal: a request reaches the group that has its shard, also while groups are in different configurations. Method: the
// router of one process, with chosen configurations for its groups.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { isValues } from "../../../../src/client/Frontend.ts"
import { change } from "../../../../src/shards/Configs.ts"
import type { GroupId, Wish } from "../../../../src/shards/Configs.ts"
import { ConfigCache } from "../../../../src/shell/shards/ConfigCache.ts"
import { route, whereIs } from "../../../../src/shell/shards/Router.ts"
import { LogInMemory, shards } from "./InMemoryGroups.ts"

/** Shard 4 goes from group 1 to 3, to 2, and back to 3. */
const history: ReadonlyArray<Wish> = [
  { type: "join", groups: [1] },
  { type: "join", groups: [2, 3] },
  { type: "move", shard: 4, group: 2 },
  { type: "move", shard: 4, group: 3 }
]
const catalogue = new ConfigCache(shards)
for (const wish of history) catalogue.learn([change(catalogue.latest, wish)!])

/** Where shard 4 is, for a process with these groups, which are in these configurations and have got whatever they await. */
const where = (...here: ReadonlyArray<readonly [GroupId, num: number]>): GroupId | null =>
  whereIs({
    catalogue,
    groups: new Map(),
    here: new Map(here.map(([g, num]) => {
      const log = new LogInMemory(g, "s1")
      for (let n = 1; n <= num; n++) log.enter({ type: "reconfigure", config: catalogue.at(n)! })
      return [g, { replica: log.replicaOf("s1"), seen: () => ({ state: log.state, index: 0, term: 1, leader: "s1" }) }]
    }))
  }, 4)

test("the test's configurations assign shard 4 to groups 1, 3, 2 and 3 in turn", () => {
  expect(Array.from({ length: 5 }, (_, n) => catalogue.at(n)!.holder[3])).toEqual([null, 1, 3, 2, 3])
})

test.each<readonly [string, expected: GroupId, here: ReadonlyArray<readonly [GroupId, num: number]>]>([
  ["a process without groups routes by the latest configuration", 3, []],
  ["a lagging local group that still serves the shard gets the request", 1, [[1, 1]]],
  ["while a local group awaits the shard, the previous holder gets the request", 1, [[3, 2]]],
  ["a lagging local group that gets the shard later routes by its own configuration", 1, [[3, 1]]],
  ["a process whose group has given up the shard routes by the latest configuration", 3, [[1, 2]]]
])("%s", (_, expected, here) => {
  expect(where(...here)).toBe(expected)
})

test("a process reads directly only from a local group that it leads and that has the shard", () => {
  const log = new LogInMemory(1, "s1")
  log.enter({ type: "reconfigure", config: catalogue.at(1)! })
  const { session } = log.enter({ type: "serve", shard: 4, request: { type: "open", timeout: 1000 } }) as {
    readonly session: number
  }
  log.enter({
    type: "serve",
    shard: 4,
    request: { type: "command", session, seq: 1, first: 1, operation: { op: "put", key: "k", value: "v" } }
  })
  const read = (id: string, shard: number) => {
    const seen: Array<unknown> = []
    const here = new Map([[1, {
      replica: log.replicaOf(id),
      seen: () => ({ state: log.state, index: 0, term: 1, leader: "s1" })
    }]])
    Effect.runSync(route({ catalogue, groups: new Map(), here })).read(
      ["k", "none"],
      "linearizable",
      shard,
      (result) => seen.push(isValues(result) ? result : undefined)
    )
    return seen
  }
  expect(read("s1", 4)).toEqual([["v", null]])
  expect(read("s2", 4)).toEqual([undefined])
  expect(read("s1", 99)).toEqual([undefined])
})
