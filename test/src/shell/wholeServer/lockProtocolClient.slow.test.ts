// Goal: the library of 0.9.3, which begins with the lock protocol, is refused without harm, also in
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

const refusal = { _tag: "Unavailable", message: expect.stringContaining("the protocol differs") }

describe.skipIf(!hasRelease(release))("The library of 0.9.3 (needs the git history)", () => {
  test("is refused with the cause, and changes neither new keys nor half-done transactions", async () => {
    const cluster = await unconvertedCluster()
    cluster.start()
    expect(await convertedShards(cluster)).toEqual([])
    const [client, ask] = [await oldClientOf(cluster), await redisAt(cluster, "s1")]
    const cases = transactions.first.map((one) => [one.keys, isCommitted(one) ? "new" : "old"])
    for (const [keys, value] of [[pair("fresh"), null], ...cases]) {
      await expect(client.swap(withValue(keys, value), withValue(keys, "later"))).rejects.toMatchObject(refusal)
      expect(valuesIn(await ask(["MGET", ...keys]))).toEqual(keys.map(() => value))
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
    const counting = Promise.all(counters.map(async (counter) => {
      for (;; counter.count++) {
        const { count, keys } = counter
        const swap = client.swap(withValue(keys, count === 0 ? null : `${count}`), withValue(keys, `${count + 1}`))
        const result = await swap.catch((error) => error)
        if (result !== true) return result
      }
    }))

    await Promise.race([counting, until("swaps", () => counters.every(({ count }) => count >= 3))])
    expect(await convertedShards(cluster)).toEqual([])
    await killOldServers()
    cluster.start()
    const errors = await counting
    const ask = await redisAt(cluster, "s1")
    for (const [n, { count, keys }] of counters.entries()) {
      expect(errors[n].message).toContain("the protocol differs")
      const counts = errors[n]._tag === "Unavailable" ? [count] : [count, count + 1]
      expect(counts.map((one) => [`${one}`, `${one}`])).toContainEqual(valuesIn(await ask(["MGET", ...keys])))
    }
  })
})
