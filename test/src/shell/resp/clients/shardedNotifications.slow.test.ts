// Goal: ioredis gets the notifications of all shards, and loses its connection when it may have missed one.
// Method: real servers, in groups of one. The third group never starts.
import { expect, onTestFinished, test } from "vitest"
import { shardOf } from "../../../../../src/shards/shardOf.ts"
import { ServedCluster } from "../../../../support/ServedCluster.ts"
import { connect, eventually, expectHeard, record, undisturbed } from "./subscribers.ts"

test("a server reports the shards of another group, and disconnects after a migration and a failure", async () => {
  const groups = { 1: ["s1"], 2: ["s2"], 3: ["s3"] }
  const cluster = await ServedCluster.make({ shards: 2, groups, controller: ["s1"], commandTimeout: 600_000 })
  onTestFinished(() => cluster.remove())
  for (const server of cluster.processes.slice(0, 2)) server.start()
  const admin = async (path: string, request?: object) => {
    const headers = { "content-type": "application/json" }
    const options = request && { method: "POST", headers, body: JSON.stringify(request) }
    const reply = await fetch(`http://${cluster.ports.s1!.http}${path}`, options)
    return await reply.json() as { config: { num: number } }
  }
  /** On a busy machine the outcome of a request may be unknown, so the latest configuration decides. */
  const configure = (num: number, request: object) =>
    eventually(async () => {
      if ((await admin("/config")).config.num < num) await admin("/wish", request)
      expect((await admin("/config")).config.num).toBeGreaterThanOrEqual(num)
    })
  await configure(1, { type: "join", groups: [1, 2] })
  const keys = [1, 2].map((shard) => [..."abcd"].find((key) => shardOf(key, 2) === shard)!)
  const writer = connect(cluster, "s1")
  let writes = 0
  /** Subscribes, and hears of a transaction across both shards. */
  const follow = async (): Promise<Array<string>> => {
    const subscriber = connect(cluster, "s1")
    await subscriber.psubscribe("__keyspace*:?")
    const heard = record(subscriber)
    await writer.mset(keys.flatMap((key) => [key, `${writes++}`]))
    await expectHeard(heard, ...keys.map((key) => `set ${key}`))
    return heard
  }

  const beforeMigration = await undisturbed(follow)
  await configure(2, { type: "leave", groups: [1] })
  await eventually(() => expect(beforeMigration[0]).toBe("closed"))

  const beforeFailure = await undisturbed(follow)
  await cluster.processes[1]!.kill()
  await eventually(() => expect(beforeFailure[0]).toBe("closed"))
})
