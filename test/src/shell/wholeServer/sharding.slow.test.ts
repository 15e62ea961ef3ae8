// Goal: shards migrate while clients write and servers crash, and no write is lost or applied twice, also in
// cross-shard transactions. Method: three processes, each with replicas of two groups and of the controller, and the
// `admin` commands that users run.
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("through a join, a move, a crash and a leave, every write is applied once and no cross-shard transfer is torn", async () => {
  const all = ["s1", "s2", "s3"]
  const cluster = await ServedCluster.make({ shards: 4, hashTags: true, groups: { 1: all, 2: all } })
  onTestFinished(() => cluster.remove())
  const admin = (...args: ReadonlyArray<string>) => cluster.admin(...args)
  /** Makes configuration `num`. On a busy machine an answer may be late: then the latest configuration tells. */
  const make = async (num: number, ...args: ReadonlyArray<string>): Promise<void> => {
    const { code, stderr } = await admin(...args)
    if (code === 0) return
    expect(stderr).toMatch(/^(outcome unknown|not done): /)
    const { stdout } = await admin("config")
    if (!stdout.startsWith(`configuration ${num}\n`)) await make(num, ...args)
  }
  cluster.start()
  await until(
    "servers that answer",
    async () => (await Promise.all(all.map((id) => cluster.statusOf(id)))).every((status) => status !== undefined)
  )

  await make(1, "join", "1")
  // What can't be had makes no configuration.
  expect(await admin("join", "1")).toEqual({ code: 2, stdout: "", stderr: "group 1 has joined already\n" })
  for (const num of ["-1", "2"]) {
    const stderr = `there is no configuration ${num} (the latest is 1)\n`
    expect(await admin("config", num)).toEqual({ code: 2, stdout: "", stderr })
  }
  expect((await admin("config")).stdout).toMatch(/^configuration 1\n/)

  const client = cluster.client()
  let written = 0
  let isOver = false
  const keys = ["a", "b", "c", "d", "e", "f", "g", "h"]
  const writing = Promise.all(keys.map(async (key) => {
    let own = 0
    // (Not at full speed: the others need the machine, too.)
    for (; !isOver; own++, await sleep(10)) {
      await client.append(key, `${own},`)
      written++
    }
    return own
  }))
  // One in each shard.
  const accounts = ["a0", "a1", "a2", "a3"]
  expect(new Set(accounts.map((account) => shardOf(account, 4))).size).toBe(4)
  for (const account of accounts) await client.put(account, "10")
  let transferred = 0
  const transferring = Promise.all([0, 1, 2].map(async (n) => {
    for (; !isOver; await sleep(10)) {
      const [from, to] = [accounts[n++ % 4]!, accounts[n % 4]!]
      const [a, b] = await Promise.all([client.get(from), client.get(to)])
      if (await client.swap([[from, a], [to, b]], [[from, `${Number(a) - 1}`], [to, `${Number(b) + 1}`]])) transferred++
    }
  }))
  const more = async () => {
    const before = written
    const transfers = transferred
    await until("writes", () => written > before + 20 && transferred > transfers + 5)
  }
  await more()
  await make(2, "join", "2")
  await more()
  await make(3, "move", "1", "2")
  await cluster.processes[0]!.kill()
  await more()
  await make(4, "leave", "1")
  cluster.processes[0]!.start()
  await more()
  isOver = true
  const counts = await writing
  for (const [n, key] of keys.entries()) {
    expect(await client.get(key)).toBe(Array.from({ length: counts[n]! }, (_, own) => `${own},`).join(""))
  }
  await transferring
  const amounts = await Promise.all(accounts.map((account) => client.get(account)))
  expect(amounts.reduce((sum, amount) => sum + Number(amount), 0)).toBe(40)
  await client.close()

  await until("all servers to have moved on", async () => {
    const found = await Promise.all(all.map((id) => cluster.statusOf(id))) as ReadonlyArray<unknown> as ReadonlyArray<
      ShardedStatus | undefined
    >
    return found.every((status) =>
      status?.groups[1]!.config === 4 && status.groups[1].hands.length === 0 && status.groups[2]!.has.length === 4
    )
  })
  expect(await admin("status")).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("all groups that have joined are available")
  })
})
