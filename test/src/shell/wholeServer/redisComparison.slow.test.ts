// Goal: a sharded cluster replies as Redis does, with transactions and TTLs on keys of several shards. Method: three
// processes with four shards in two groups get recorded commands, and new ones if a Redis is installed.
import { afterAll, beforeAll, expect, test } from "vitest"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { Random } from "../../../../check/tools/support/Random.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { joinGroups, layout, redisAt, shards } from "./sharded.ts"
import { differencesFrom, exchangesWith, recordedIn } from "../resp/redis/compare.ts"
import { allKeys, briefly } from "../resp/redis/randomCommands.ts"
import { Redis } from "../resp/redis/Redis.ts"

let cluster: ServedCluster

beforeAll(async () => {
  cluster = await ServedCluster.make(layout)
  cluster.start()
  await joinGroups(cluster)
})

afterAll(() => cluster.remove())

const recorded = recordedIn("transactions.jsonl")

test("the recording has transactions on several shards, some with a TTL that runs out", () => {
  const executed = recorded.flatMap(([[name], reply], n) => {
    if (name !== "EXEC" || !reply.startsWith("*")) return []
    const begin = recorded.findLastIndex(([[other]], at) => at < n && other === "MULTI")
    return [recorded.slice(begin + 1, n).map(([words]) => words)]
  })
  const acrossShards = executed.filter((commands) =>
    new Set(commands.flatMap(([, key]) => allKeys.includes(key!) ? shardOf(key!, shards, true) : [])).size > 1
  )
  expect(acrossShards.length).toBeGreaterThanOrEqual(5)
  expect(acrossShards.some((commands) => commands.flat().includes(briefly))).toBe(true)
})

test("recorded commands get the replies of Redis 8.8", async () => {
  expect(await differencesFrom(recorded, await redisAt(cluster, "s1"))).toEqual([])
})

test.skipIf(!Redis.isInstalled("redis-server"))("new commands get the same replies (needs redis-server)", async () => {
  const redis = await Redis.start("redis-server")
  const exchanges = await exchangesWith(redis, new Random(3), 200).finally(() => redis.stop())
  expect(await differencesFrom(exchanges, await redisAt(cluster, "s2"))).toEqual([])
})
