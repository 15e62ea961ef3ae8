// Goal: cross-shard transactions stay whole when clients vanish, keys expire and the quota is reached, also in shards
// that were converted from the lock protocol. Method: three processes, on new data and on the data of dcf1bf7.
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Ask } from "../resp/redis/Redis.ts"
import { malformedLock, unpack } from "./recordedTransactions.ts"
import { interruptMsets } from "./interruptedMsets.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { convertedShards, joinGroups, layout, redisAt, shards, valuesIn } from "./sharded.ts"

const maxStateBytes = 200_000
const ok = "+OK\r\n"

/** A key of group 1 and a key of group 2. */
const pair = (
  name: string
): readonly [low: string, high: string] => [keyInShard(1, shards, name), keyInShard(4, shards, name)]

/** The higher shard decides and the lower one prepares, so a key is tried in both places. */
const places = [["the lower shard", 0], ["the higher shard", 1]] as const

describe.each([["a new cluster", true], ["an old cluster", false]])("%s", (_, isNew) => {
  let cluster: ServedCluster
  let ask: Ask

  const exec = async (...commands: ReadonlyArray<ReadonlyArray<string>>): Promise<string> => {
    for (const words of [["MULTI"], ...commands]) await ask(words)
    return ask(["EXEC"])
  }

  beforeAll(async () => {
    cluster = await ServedCluster.make({ ...layout, maxStateBytes })
    if (!isNew) unpack(cluster, "file")
    cluster.start()
    if (isNew) await joinGroups(cluster)
    ask = await redisAt(cluster, "s1")
    expect(await ask(["MSET", ...pair("ready").flatMap((key) => [key, ""])])).toBe(ok)
    expect(await convertedShards(cluster)).toEqual(expect.arrayContaining(isNew ? [1, 2, 3, 4] : [1, 4]))
  })

  afterAll(() => cluster.remove())

  test("an MSET whose client resets the connection is not torn", async () => {
    expect(await interruptMsets(cluster, 40)).toMatchObject({ torn: 0 })
  })

  test.each(places)("SET with KEEPTTL creates an absent key in %s", async (_, place) => {
    const keys = pair(`keep${place}`)
    const [key, other] = [keys[place], keys[1 - place]!]
    expect(await exec(["SET", other, "1"], ["SET", key, "2", "KEEPTTL"])).toBe(`*2\r\n${ok}${ok}`)
    expect(valuesIn(await ask(["MGET", other, key]))).toEqual(["1", "2"])
    expect(await ask(["PTTL", key])).toBe(":-1\r\n")
  })

  test.each(places)("PEXPIRE replies 1 only if it saves a key in %s whose TTL is running out", async (_, place) => {
    const keys = pair(`expire${place}`)
    const [key, other] = [keys[place], keys[1 - place]!]
    const outcomes = { saved: 0, late: 0 }
    // The TTL hunts for the moment at which the transaction is just in time, however fast the machine is.
    for (let ttl = 5; outcomes.saved < 8 || outcomes.late < 8;) {
      expect(await ask(["SET", key, "v", "PX", `${ttl}`])).toBe(ok)
      const reply = await exec(["SET", other, "1"], ["PEXPIRE", key, "10000000"])
      expect(reply).toBe(`*2\r\n${ok}${await ask(["EXISTS", key])}`)
      const isSaved = reply.endsWith(":1\r\n")
      outcomes[isSaved ? "saved" : "late"]++
      ttl = isSaved ? Math.max(1, Math.floor(0.8 * ttl)) : Math.ceil(1.25 * ttl)
      // Even the least TTL is long enough on this machine.
      if (isSaved && ttl === 1 && outcomes.saved >= 100) break
    }
  })

  test("DBSIZE does not count expired keys", async () => {
    const before = await ask(["DBSIZE"])
    // Log time may lag behind any clock, so a younger key in each group's other shard shows that the TTL has passed.
    // A read of the keys themselves would remove them.
    const younger = [keyInShard(2, shards, "brief"), keyInShard(3, shards, "brief")]
    for (const key of [...pair("brief"), ...younger]) expect(await ask(["SET", key, "v", "PX", "50"])).toBe(ok)
    await until("the younger keys to expire", async () => await ask(["EXISTS", ...younger]) === ":0\r\n", 1)
    expect(await ask(["DBSIZE"])).toBe(before)
  })

  test("a value under the name of a lock stops no server", async () => {
    const before = await ask(["DBSIZE"])
    const client = cluster.client()
    await expect(client.put(malformedLock.name, malformedLock.value)).rejects.toMatchObject({ _tag: "Unavailable" })
    await client.close()
    for (const id of cluster.ids) expect(await (await redisAt(cluster, id))(["DBSIZE"])).toBe(before)
    expect(before).toMatch(/^:\d+\r\n$/)
    expect(cluster.processes.flatMap(({ ended }) => ended ?? [])).toEqual([])
  })

  test("an MSET that fills the quota leaves its keys readable and deletable", async () => {
    const [low, high] = pair("full")
    const large = "x".repeat(maxStateBytes)
    expect(await ask(["MSET", low, "1", high, large])).toBe(ok)
    expect(valuesIn(await ask(["GET", high]))).toEqual([large])
    expect(await ask(["SET", `{${high}}`, "more"])).toMatch(/^-OOM /)
    expect(valuesIn(await ask(["MGET", low, high]))).toEqual(["1", large])
    expect(await ask(["MSET", low, "2", high, "2"])).toMatch(/^-OOM /)
    expect(await exec(["DEL", low], ["DEL", high])).toBe("*2\r\n:1\r\n:1\r\n")
    expect(valuesIn(await ask(["MGET", low, high]))).toEqual([null, null])
  })

  test("an MSET that fills the quota of the lower shard's group is whole or refused", async () => {
    const [low, high] = pair("low")
    const large = "x".repeat(maxStateBytes)
    const reply = await ask(["MSET", low, large, high, "1"])
    expect(reply).toMatch(/^(\+OK|-OOM )/)
    expect(valuesIn(await ask(["MGET", low, high]))).toEqual(reply === ok ? [large, "1"] : [null, null])
    expect(await ask(["DEL", low, high])).toBe(reply === ok ? ":2\r\n" : ":0\r\n")
  })

  test("an expired key makes room under the quota without being read", async () => {
    const [expiring, other] = [keyInShard(3, shards, "room"), keyInShard(4, shards, "room")]
    expect(await ask(["SET", expiring, "x".repeat(maxStateBytes), "PX", "200"])).toBe(ok)
    await until("room", async () => await ask(["SET", other, "1"]) === ok, 50)
  })
})
