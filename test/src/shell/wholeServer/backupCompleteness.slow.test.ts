// Goal: a backup has every acknowledged write, or is refused. Method: processes, with cluster files that are out of
// date, a group that has left, and the last survivor of a cluster.
import { expect, onTestFinished, test } from "vitest"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { administer, backupFileOf, restoreEach } from "./restoreSteps.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

const fields = { shards: 6, groups: { 1: ["s1"], 2: ["s2"], 3: ["s1", "s3"] }, controller: ["s1"] }
const keys = Array.from({ length: 24 }, (_, n) => `key ${n}`)

const filled = async () => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  cluster.start()
  await administer(cluster, "join", "1", "2", "3")
  const client = cluster.client()
  onTestFinished(() => client.close())
  for (const key of keys) await client.put(key, key)
  return { cluster, file: backupFileOf(cluster), values: () => Promise.all(keys.map((key) => client.get(key))) }
}

test("a backup is complete although the cluster file lacks a group and has another number of shards", async () => {
  const { cluster, file, values } = await filled()
  cluster.configure("s1", { ...fields, shards: 5, groups: { 1: ["s1", "s3"], 2: ["s2"] } })
  expect(await administer(cluster, "backup", file)).toMatch(/\(1\), \d+ \(2\), \d+ \(3\), \d+ \(controller\)/)
  cluster.configure("s1", fields)
  await restoreEach(cluster, file)
  expect(await values()).toEqual(keys)
})

test("a backup omits a group that has left and stopped, and that group can join the restored cluster", async () => {
  const { cluster, file, values } = await filled()
  await administer(cluster, "leave", "2")
  await until("group 2 to hand everything over", async () => {
    const group = (await cluster.statusOf("s2") as ShardedStatus | undefined)?.groups[2]
    return group?.config === 2 && group.has.length + group.hands.length === 0
  })
  await cluster.processes[1]!.kill()
  expect(await administer(cluster, "backup", file)).not.toContain("(2)")
  await restoreEach(cluster, file)
  expect(await values()).toEqual(keys)
  await administer(cluster, "join", "2")
  await until(
    "group 2 to serve again",
    async () => (await cluster.statusOf("s2") as ShardedStatus | undefined)?.groups[2]?.has.length === 2
  )
  expect(await values()).toEqual(keys)
})

test("--from a survivor that was not restarted has the last acknowledged write", async () => {
  // With rare heartbeats, the survivor does not learn that the last entry is committed.
  const cluster = await ServedCluster.make({ heartbeatInterval: 300 })
  onTestFinished(() => cluster.remove())
  cluster.start()
  const client = cluster.client()
  onTestFinished(() => client.close())
  await client.put("key", "first")
  const leader = await cluster.leader()
  const [survivor, other] = cluster.ids.filter((id) => id !== leader) as [string, string]
  const processOf = (id: string) => cluster.processes[cluster.ids.indexOf(id)]!
  await processOf(other).kill()
  await client.put("key", "last")
  await processOf(leader).kill()
  const file = backupFileOf(cluster)
  const said = await administer(cluster, "backup", file, "--from", survivor)
  await restoreEach(cluster, file)
  expect(await client.get("key")).toBe("last")
  expect(said).toContain("no quorum has confirmed it")
})
