// Goal: DEL, EXISTS and FLUSHDB of several keys are one step, whatever the values are, and only for the roles that may
// send them. Method: three processes. Every server gets commands, so followers forward some.
import * as tls from "node:tls"
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { type Ask, askBy } from "../resp/redis/Redis.ts"
import { hasOpenssl } from "../transport/certificates.ts"
import { HowToCertificates } from "./howToCertificates.ts"
import { unpack } from "./recordedTransactions.ts"
import { changeShards, dial, joinGroups, layout, redisAt, shards } from "./sharded.ts"

const { commandTimeout } = layout
const ok = "+OK\r\n"
const range = (n: number, name: string): Array<string> => Array.from({ length: n }, (_, at) => `${name}${at}`)
const pairs = (keys: ReadonlyArray<string>, value = "v"): Array<string> => keys.flatMap((key) => [key, value])

/** The distinct results of `rounds` calls of `observe`, while `disturb` runs in a loop. */
const beside = async (disturb: () => Promise<unknown>, rounds: number, observe: () => Promise<string>) => {
  const results = new Set<string>()
  let left = rounds
  const disturbed = (async () => {
    while (left > 0) await disturb()
  })()
  for (; left > 0; left--) results.add(await observe())
  await disturbed
  return [...results]
}

// Group 2 has two servers, so that s3 reads its shards from another process.
const sharded = { ...layout, groups: { 1: ["s1", "s2", "s3"], 2: ["s1", "s2"] } }

describe.each([["without shards", false], ["with shards", true]])("%s", (_, isSharded) => {
  let cluster: ServedCluster
  let all: Array<Ask>

  beforeAll(async () => {
    cluster = await ServedCluster.make(isSharded ? sharded : { commandTimeout })
    cluster.start()
    if (isSharded) await joinGroups(cluster)
    all = await Promise.all(cluster.ids.map((id) => redisAt(cluster, id)))
  })

  afterAll(() => cluster.remove())

  test("EXISTS and DEL take values that exceed a log entry, and EXISTS is no write", async () => {
    // The first command of a new cluster finds shards without versions, and so must lock its keys.
    const keys = [...range(9, `{${keyInShard(4, shards, "big")}}`), keyInShard(1, shards, "big")]
    for (const key of keys) expect(await all[0]!(["SET", key, "x".repeat(8e6), "EX", "100000"])).toBe(ok)
    expect(await all[0]!(["WATCH", keys[0]!])).toBe(ok)
    for (const ask of all.toReversed()) expect(await ask(["EXISTS", ...keys, "absent"])).toBe(":10\r\n")
    for (const words of [["MULTI"], ["SET", "{big}", "v"]]) await all[0]!(words)
    expect(await all[0]!(["EXEC"])).toBe(`*1\r\n${ok}`)
    expect(await all[2]!(["TTL", keys[0]!])).toMatch(/^:\d{5,6}\r/)
    expect(await all[2]!(["DEL", ...keys])).toBe(":10\r\n")
  })

  test("EXISTS counts a repeated key each time, and DEL once, also in a transaction", async () => {
    for (const ask of all) {
      await ask(["MSET", "a", "", "b", "1"])
      expect(await ask(["TOUCH", "a", "b", "a", "c"])).toBe(":3\r\n")
      expect(await ask(["UNLINK", "a", "b", "a", "c"])).toBe(":2\r\n")
      for (const words of [["MULTI"], ["SET", "a", "1"], ["DEL", "a", "b", "a"], ["EXISTS", "a", "b"]]) await ask(words)
      expect(await ask(["EXEC"])).toBe(`*3\r\n${ok}:1\r\n:0\r\n`)
    }
  })

  test("a reader sees all or none of the keys that a DEL deletes in one shard", async () => {
    const [keys, [writer, reader]] = [range(300, "{half}"), all]
    const cycle = async () => [await writer!(["MSET", ...pairs(keys)]), await writer!(["DEL", ...keys])]
    const counts = await beside(cycle, 200, () => reader!(["EXISTS", ...keys]))
    expect([":0\r\n", ":300\r\n"]).toEqual(expect.arrayContaining(counts))
  })

  test("EXISTS counts a key once while it is renamed", async () => {
    const [a, b] = [keyInShard(1, shards, "moved"), keyInShard(4, shards, "moved")]
    const [writer, , reader] = all
    await writer!(["SET", a, "v"])
    const cycle = async () => [await writer!(["RENAME", a, b]), await writer!(["RENAME", b, a])]
    expect(await beside(cycle, 100, () => reader!(["EXISTS", a, ...range(300, "absent"), b]))).toEqual([":1\r\n"])
  })

  test("FLUSHDB leaves no key and no TTL", async () => {
    for (const ask of all) {
      await ask(["MSET", ...pairs(range(50, "flushed"))])
      await ask(["SET", "timed", "v", "EX", "100000"])
      expect([await ask(["FLUSHDB"]), await ask(["DBSIZE"])]).toEqual([ok, ":0\r\n"])
      expect([await ask(["APPEND", "timed", "v"]), await ask(["TTL", "timed"])]).toEqual([":1\r\n", ":-1\r\n"])
    }
  })

  test("FLUSHDB deletes a key that is being renamed within a shard", async () => {
    const [a, b] = range(2, "{renamed}") as [string, string]
    const [writer, , flusher] = all
    await flusher!(["FLUSHDB"])
    const cycle = async () => [await writer!(["RENAME", a, b]), await writer!(["RENAME", b, a])]
    const flush = async () => {
      for (const words of [["SET", a, "v"], ["FLUSHDB"]]) await flusher!(words)
      return flusher!(["DBSIZE"])
    }
    expect(await beside(cycle, 40, flush)).toEqual([":0\r\n"])
  })

  test("FLUSHDB fails the EXEC of a watched key that it has deleted, and no other", async () => {
    const [watcher, , flusher] = all
    for (const [key, reply] of [["present", "*-1\r\n"], ["absent", "*0\r\n"]] as const) {
      for (const words of [["SET", "present", "v"], ["WATCH", key], ["MULTI"]]) await watcher!(words)
      await flusher!(["FLUSHDB"])
      expect(await watcher!(["EXEC"])).toBe(reply)
    }
  })

  test("a clear names a shard if the cluster has shards", async () => {
    const clear = (...words: Array<string>) => all[0]!(["LOCKSTEP.DO", "1", "1", "1", "clear", ...words])
    if (isSharded) expect(await clear()).toMatch(/^-TAGGED 4 shards/)
    expect(await clear("5")).toMatch(
      isSharded ? /^-ERR shard is not a number from 1 to 4/ : /^-ERR there are no shards/
    )
    expect(await clear("1", "2")).toMatch(/^-ERR syntax/)
  })

  if (isSharded) {
    test("a remove across shards is refused", async () => {
      const keys = [1, 4].map((shard) => keyInShard(shard, shards, "k"))
      expect(await all[0]!(["LOCKSTEP.DO", "1", "1", "1", "remove", ...keys])).toMatch(/^-CROSSSLOT/)
    })

    test("FLUSHDB ends, and empties a shard at once, beside a stream of transactions across shards", async () => {
      const [first, last] = [1, 4].map((shard) => `{${keyInShard(shard, shards, "tag")}}`) as [string, string]
      const writers = await Promise.all(range(8, "").map((_, n) => redisAt(cluster, cluster.ids[n % 3]!)))
      let isOver = false
      const streams = writers.map(async (ask, n) => {
        while (!isOver)
          expect(await ask(["MSET", ...pairs([`${first}a${n}`, `${first}b${n}`, `${last}${n}`])])).toBe(ok)
      })
      const [old, [, reader, flusher]] = [range(12_000, `${first}old`), all]
      const cycle = async () =>
        expect([await flusher!(["MSET", ...pairs(old)]), await flusher!(["FLUSHDB"])])
          .toEqual([ok, ok])
      const counts = new Set<string>()
      const reading = (async () => {
        while (!isOver) counts.add(await reader!(["EXISTS", ...old.slice(0, 300)]))
      })()
      for (let round = 0; round < 5; round++) await cycle()
      isOver = true
      await Promise.all([...streams, reading])
      expect([":0\r\n", ":300\r\n"]).toEqual(expect.arrayContaining([...counts]))
      expect(await reader!(["EXISTS", ...old])).toBe(":0\r\n")
    })

    test("FLUSHDB deletes a key that is being renamed while its shard migrates", async () => {
      const [a, b] = range(2, `{${keyInShard(1, shards, "tag")}}`) as [string, string]
      const [writer, , flusher] = all
      let hasMoved = false
      const moves = (async () => {
        for (const group of [2, 1]) await changeShards(cluster, { type: "move", shard: 1, group })
      })().finally(() => hasMoved = true)
      const cycle = async () => [await writer!(["RENAME", a, b]), await writer!(["RENAME", b, a])]
      const flush = async () => {
        await flusher!(["MSET", a, "v", ...pairs(range(200, "moved"))])
        expect(await flusher!(["FLUSHDB"])).toBe(ok)
        return flusher!(["DBSIZE"])
      }
      do expect(await beside(cycle, 5, flush)).toEqual([":0\r\n"])
      while (!hasMoved)
      await moves
      expect(await flusher!(["DBSIZE"])).toBe(":0\r\n")
    })
    return
  }

  test("fencing tokens stay above the epoch after FLUSHDB", async () => {
    const [ask] = all
    const first = await ask!(["LOCKSTEP.LOCK", "job", "100000"])
    await ask!(["FLUSHDB"])
    const second = await ask!(["LOCKSTEP.LOCK", "job", "100000"])
    expect(first).toMatch(/^:\d{15}\r/)
    expect(Number(second.slice(1))).toBeGreaterThan(Number(first.slice(1)))
  })
})

test("FLUSHDB empties shards that have the half-done transactions of the lock protocol", async () => {
  const cluster = await ServedCluster.make(layout)
  onTestFinished(() => cluster.remove())
  unpack(cluster, "file")
  cluster.start()
  const ask = await redisAt(cluster, "s1")
  expect([await ask(["FLUSHDB"]), await ask(["KEYS", "*"])]).toEqual([ok, "*0\r\n"])
})

test.skipIf(!hasOpenssl)("any server takes FLUSHDB from an administrator only (needs OpenSSL)", async () => {
  const [made, cluster] = [new HowToCertificates(), await ServedCluster.make()]
  onTestFinished(async () => {
    await cluster.remove()
    made.remove()
  })
  for (const id of cluster.ids) cluster.configure(id, { commandTimeout, tls: { ...made.pathsOf(id), roles: true } })
  cluster.start()
  const connect = async (id: string, name: string): Promise<Ask> =>
    askBy(tls.connect({ socket: await dial(cluster, id), ...made.of(name), servername: id }).on("error", () => {}))
  for (const id of cluster.ids) {
    const [app, admin] = [await connect(id, "app"), await connect(id, "admin")]
    expect(await app(["SET", "k", "v"])).toBe(ok)
    for (const words of [["FLUSHDB"], ["LOCKSTEP.DO", "1", "1", "1", "clear"]])
      expect(await app(words)).toMatch(/^-NOPERM/)
    expect([await admin(["FLUSHDB"]), await app(["EXISTS", "k"])]).toEqual([ok, ":0\r\n"])
  }
})
