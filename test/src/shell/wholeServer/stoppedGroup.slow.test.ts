// Goal: no shard is given to a group that does not run or has no room, unless that is forced, and `admin status` shows
// what a migration waits for. Method: processes, a group each.
import { expect, onTestFinished, test } from "vitest"
import type { Outcome } from "../../../../src/shell/shards/ControllerRequests.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { redisAt } from "./sharded.ts"

test("a running group joins, and a stopped one only by force", async () => {
  const cluster = await ServedCluster.make({ shards: 4, groups: { 1: ["s1"], 2: ["s2", "s3"] } })
  onTestFinished(() => cluster.remove())
  cluster.processes[0]!.start()
  const ask = (path: string, wish?: object): Promise<Outcome | undefined> =>
    fetch(
      `http://${cluster.ports.s1!.http}${path}`,
      wish && {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(wish)
      }
    ).then((reply) => reply.json() as Promise<Outcome>, () => undefined)
  const reaches = (num: number, wish: object) =>
    until(`configuration ${num}`, async () => {
      await ask("/wish", wish)
      const latest = await ask("/config")
      return latest?.type === "done" && latest.config.num === num
    })

  await reaches(1, { type: "join", groups: [1] })
  await until("a refusal", async () => {
    const outcome = await ask("/wish", { type: "join", groups: [2] })
    expect(outcome?.type).not.toBe("done")
    return outcome?.type === "notDone" && outcome.reason.startsWith("no leader of group 2 responds")
  })
  await reaches(2, { type: "join", groups: [2], force: true })
})

test("admin refuses shards that do not fit, and its status shows sizes, a key's shard and a stopped target", async () => {
  const fields = {
    shards: 2,
    groups: { 1: ["s1"], 2: ["s2"], 3: ["s3"] },
    maxStateBytes: 10_000,
    commandTimeout: 600_000
  }
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  for (const process of cluster.processes) process.start()
  await until("the join", async () => (await cluster.admin("join", "1", "2")).code === 0)
  const redis = await redisAt(cluster, "s1")
  for (const key of ["a", "b"]) expect(await redis(["SET", key, "x".repeat(6000)])).toBe("+OK\r\n")

  const { stdout } = await cluster.admin("status", "--shards", "--key", "a", "--key", "b")
  expect(stdout).toMatch(/^ +1 +1 +1 +6,001\n +2 +2 +1 +6,001$/m)
  expect(stdout).toContain('"a" is in shard 1, which group 1 serves\n"b" is in shard 2, which group 2 serves')
  expect(JSON.parse((await cluster.admin("status", "--json", "--shards", "--key", "b")).stdout)).toMatchObject({
    shards: [{ shard: 1, group: 1, keys: 1, bytes: 6001 }, { shard: 2, group: 2, keys: 1, bytes: 6001 }],
    keys: [{ key: "b", shard: 2, group: 2 }]
  })

  for (const words of [["leave", "2"], ["move", "2", "1"]]) {
    const { code, stderr } = await cluster.admin(...words)
    expect([code, stderr]).toEqual([
      2,
      expect.stringContaining("group 1 has no room: its shards would have 12002 bytes")
    ])
  }

  await cluster.processes[1]!.kill()
  expect((await cluster.admin("leave", "1", "--force")).code).toBe(0)
  await until(
    "the wait",
    async () => (await cluster.admin("status")).stdout.includes("copies 1 to group 2, waits for group 2")
  )
  expect(await redis(["STRLEN", "a"])).toBe(":6000\r\n")
})
