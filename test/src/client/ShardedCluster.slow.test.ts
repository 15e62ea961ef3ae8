// Goal: every kind of client finds every key in a sharded cluster. Method: real ports, connections and clerks, over
// groups in memory.
import * as Effect from "effect/Effect"
import { afterEach, beforeEach, expect, test } from "vitest"
import { connect } from "../../../entries/client.ts"
import { connect as connectPlain } from "../../../src/client/RespConnection.ts"
import type { Bytes, RespValue } from "../../../src/wire/Resp.ts"
import * as Table from "../../../src/kv/Table.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { startSharded } from "./ShardedCluster.ts"
import type { ShardedCluster } from "./ShardedCluster.ts"

let cluster: ShardedCluster
beforeEach(async () => {
  cluster = await startSharded()
})
afterEach(() => cluster.stop())

const address = (id: string) => `127.0.0.1:${cluster.ports.get(id)}`
const bytes = (text: string): Bytes => Buffer.from(text).toString("latin1")

/** As a Redis client would, one after the other, on one connection. */
const plainly = (id: string, ...commands: ReadonlyArray<ReadonlyArray<string>>) => plainlyAt(cluster, id, ...commands)

const plainlyAt = (
  { ports }: ShardedCluster,
  id: string,
  ...commands: ReadonlyArray<ReadonlyArray<string>>
): Promise<ReadonlyArray<RespValue>> =>
  Effect.runPromise(Effect.scoped(Effect.flatMap(
    connectPlain({ host: "127.0.0.1", port: ports.get(id)!, connectTimeout: 60_000 }),
    ({ command }) => Effect.forEach(commands, (words) => command(words.map(bytes)))
  )))

const keys = ["k", "é", "€", "👩‍🚀", "ключ", "", "a", "b"]

test("the library, given one server, and Redis clients at any server read each other's writes", async () => {
  expect(new Set(keys.map((key) => shardOf(key, 4))).size).toBe(4)
  const client = connect({ servers: [address("s5")] })
  for (const key of keys) await client.put(key, `${key}!`)
  for (const id of ["s1", "s6"]) {
    expect(await plainly(id, ...keys.map((key) => ["GET", key]))).toEqual(
      keys.map((key) => ({ type: "bulk", value: bytes(`${key}!`) }))
    )
  }
  await plainly("s2", ...keys.map((key) => ["SET", key, `${key}?`]))
  expect(await Promise.all(keys.map((key) => client.get(key)))).toEqual(keys.map((key) => `${key}?`))
  await client.close()
})

test("commands with several keys reply as in an unsharded cluster", async () => {
  await plainly("s1", ...keys.map((key) => ["SET", key, "v"]))
  expect(
    await plainly(
      "s3",
      ["EXISTS", "none", ...keys],
      ["DEL", "k", "none", "ключ"],
      ["EXISTS", ...keys],
      ["MGET", "é", "é"]
    )
  ).toEqual([
    { type: "integer", value: 8 },
    { type: "integer", value: 2 },
    { type: "integer", value: 6 },
    { type: "array", items: [{ type: "bulk", value: "v" }, { type: "bulk", value: "v" }] }
  ])
})

test("clients follow a shard through several migrations, and each write takes effect once", async () => {
  const client = connect({ servers: [address("s1")] })
  for (const group of [1, 0, 1]) {
    await Promise.all([
      Effect.runPromise(cluster.groups.move(shardOf("k", 4), group, 100)),
      client.append("k", "a"),
      plainly("s2", ["APPEND", "k", "b"])
    ])
  }
  expect([...await client.get("k") ?? ""].sort().join("")).toBe("aaabbb")
  await client.close()
})

test("keys with the same hash tag are in one shard, whoever writes them", async () => {
  const tagged = await startSharded(true)
  try {
    const client = connect({ servers: [`127.0.0.1:${tagged.ports.get("s1")}`] })
    await client.put("{é}.name", "a")
    await client.swap([["{é}.name", "a"]], [["{é}.cart", "b"]])
    expect(Table.keys(tagged.groups.content(shardOf("é", 4)).kv.data)).toEqual(["{é}.cart", "{é}.name"].map(bytes))
    await client.close()
  } finally {
    await tagged.stop()
  }
})

test("commands on all keys see those of every shard, each once, while shards move", async () => {
  const shared = await startSharded()
  const at = (...commands: ReadonlyArray<ReadonlyArray<string>>) => plainlyAt(shared, "s6", ...commands)
  try {
    const names = Array.from({ length: 50 }, (_, n) => `key ${n}`)
    await at(...names.map((name) => ["SET", name, "v"]))
    const found: Array<string> = []
    let cursor = "0"
    do {
      const [answer] = await at(["SCAN", cursor, "COUNT", "7", "MATCH", "key *"])
      const { items: [next, keys] } = answer as unknown as {
        readonly items: readonly [
          { readonly value: string },
          { readonly items: ReadonlyArray<{ readonly value: string }> }
        ]
      }
      found.push(...keys.items.map(({ value }) => value))
      cursor = next.value
      await Effect.runPromise(shared.groups.move(found.length % 4 + 1, found.length % 2, 5))
    } while (cursor !== "0")
    expect(found.sort()).toEqual(names.sort())
    const [all, size, random] = await at(["KEYS", "key 1*"], ["DBSIZE"], ["RANDOMKEY"])
    expect([(all as { readonly items: ReadonlyArray<unknown> }).items.length, size]).toEqual([11, {
      type: "integer",
      value: 50
    }])
    expect(names).toContain((random as { readonly value: string }).value)
    expect(await at(["SCAN", `${4 * 2 ** 32}`], ["FLUSHDB"], ["DBSIZE"], ["RANDOMKEY"], ["SCAN", "0"])).toEqual([
      { type: "error", text: "ERR invalid cursor" },
      { type: "simple", text: "OK" },
      { type: "integer", value: 0 },
      { type: "null" },
      { type: "array", items: [{ type: "bulk", value: "0" }, { type: "array", items: [] }] }
    ])
    // What was answered counts at once, though its transaction isn't finished in all shards.
    expect(await at(["MSET", ...names.flatMap((name) => [name, "w"])], ["DBSIZE"])).toEqual([
      { type: "simple", text: "OK" },
      { type: "integer", value: 50 }
    ])
  } finally {
    await shared.stop()
  }
})
