// Goal: the library of 0.9.3, which begins with the lock protocol, switches to two-phase commit without harm, also in
// shards that are not converted. Method: that library from the git history, and the recorded data of dcf1bf7.
import { describe, expect, onTestFinished, test } from "vitest"
import { keyInShard } from "../../../../check/runs/nemesis/keyInShard.ts"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { hasRelease, lastReleaseFile } from "./OlderRelease.ts"
import { isCommitted, transactions, unpack } from "./recordedTransactions.ts"
import { convertedShards, layout, redisAt, shards, valuesIn } from "./sharded.ts"

const release = "6d6ce88d"

const unconvertedCluster = async (): Promise<ServedCluster> => {
  const cluster = await ServedCluster.make(layout)
  onTestFinished(() => cluster.remove())
  unpack(cluster, "file")
  return cluster
}

const oldClientOf = async (cluster: ServedCluster) => {
  const { connect } = await import(lastReleaseFile(release, "src/client/index.ts"))
  const client = connect({ servers: cluster.ids.map((id) => cluster.ports[id]!.clients), patience: 600_000 })
  onTestFinished(() => client.close())
  return client
}

const pair = (name: string): ReadonlyArray<string> => [1, 4].map((shard) => keyInShard(shard, shards, name))

const withValue = (keys: ReadonlyArray<string>, value: string | null) => keys.map((key) => [key, value])

describe.skipIf(!hasRelease(release))("The library of 0.9.3 (needs the git history)", () => {
  test("converts old shards with its first swap, and finds their half-done transactions whole", async () => {
    const cluster = await unconvertedCluster()
    cluster.start()
    expect(await convertedShards(cluster)).toEqual([])
    const keys = pair("fresh")
    expect(await (await oldClientOf(cluster)).swap(withValue(keys, null), withValue(keys, "1"))).toBe(true)
    expect(await convertedShards(cluster)).toEqual(expect.arrayContaining([1, 4]))
    expect(valuesIn(await (await redisAt(cluster, "s1"))(["MGET", ...keys]))).toEqual(["1", "1"])
    for (const transaction of transactions.first) {
      // Each new client begins with the lock protocol again.
      const client = await oldClientOf(cluster)
      const before = withValue(transaction.keys, isCommitted(transaction) ? "new" : "old")
      expect(await client.swap(before, withValue(transaction.keys, "later")), `${transaction.keys}`).toBe(true)
    }
  })

  test("loses and tears no swap when its servers are killed under it, and upgraded", async () => {
    const cluster = await unconvertedCluster()
    const oldServers = cluster.ids.map((id) => {
      const data = cluster.folderOf(id)
      const serve = ["serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
      const command = [process.execPath, lastReleaseFile(release, "joined/main.js"), ...serve]
      return new ServerProcess(id, command, `${data}.log`)
    })
    const killOldServers = () => Promise.all(oldServers.map((server) => server.kill()))
    onTestFinished(async () => void await killOldServers())
    for (const server of oldServers) server.start()
    const client = await oldClientOf(cluster)

    // Each counter has two keys, which every swap must find equal.
    const counters = Array.from({ length: 16 }, (_, n) => ({ keys: pair(`counter${n}.`), count: 0 }))
    let isOver = false
    const counting = Promise.all(counters.map(async (counter) => {
      while (!isOver) {
        const { count, keys } = counter
        const [before, after] = [count === 0 ? null : `${count}`, `${count + 1}`]
        const isDone = await client.swap(withValue(keys, before), withValue(keys, after)).catch(async (error) => {
          expect(error._tag).toBe("OutcomeUnknown")
          return await client.swap(withValue(keys, before), withValue(keys, after))
            || await client.swap(withValue(keys, after), [])
        })
        expect(isDone, `${keys} at ${count}`).toBe(true)
        counter.count++
      }
    }))
    const progress = (): Promise<unknown> => {
      const goals = counters.map(({ count }) => count + 3)
      return Promise.race([counting, until("swaps", () => counters.every(({ count }, n) => count >= goals[n]!))])
    }

    await progress()
    expect(await convertedShards(cluster)).toEqual([])
    await killOldServers()
    cluster.start()
    await progress()
    isOver = true
    await counting
    expect(await convertedShards(cluster)).toEqual(expect.arrayContaining([1, 4]))
    const ask = await redisAt(cluster, "s1")
    for (const { count, keys } of counters)
      expect(valuesIn(await ask(["MGET", ...keys]))).toEqual([`${count}`, `${count}`])
  })
})
