// Goal: servers of a sharded cluster are added, removed and replaced while clients write and shards migrate, and no
// write is lost or applied twice. Method: processes, and an administrator with only the first three servers' cluster
// file.
import { rmSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { connect } from "../../../../entries/client.ts"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import type { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

const all = ["s1", "s2", "s3"]

/** What `lockstep admin` prints. On a busy machine a leader may be late: the same command again goes on. */
const patiently = async (cluster: ServedCluster, ...args: ReadonlyArray<string>): Promise<string> => {
  const { code, stderr, stdout } = await cluster.admin(...args)
  if (code === 0) return stdout
  expect(stderr).toMatch(
    /(nothing has changed|not over yet): (no leader|no server responds)|^(outcome unknown|not done)|has joined already|has shard \d+ already/m
  )
  return /already$/m.test(stderr) ? "" : patiently(cluster, ...args)
}

const start = async (groups: Readonly<Record<string, ReadonlyArray<string>>>) => {
  const cluster = await ServedCluster.make({ shards: 4, groups })
  onTestFinished(() => cluster.remove())
  cluster.start()
  const admin = (...args: ReadonlyArray<string>) => patiently(cluster, ...args)
  await until(
    "all to answer",
    async () => (await Promise.all(all.map((id) => cluster.statusOf(id)))).every((status) => status !== undefined)
  )
  await admin("join", ...Object.keys(groups))
  const statusOf = async (id: string) => await cluster.statusOf(id) as unknown as ShardedStatus | undefined
  return { admin, cluster, statusOf }
}

test("a server that has lost its disk votes in no group, until it is replaced in all", async () => {
  const { admin, cluster, statusOf } = await start({ 1: all, 2: all })
  const client = cluster.client()
  onTestFinished(() => client.close())
  const keys = ["a0", "a1", "a2", "a3"]
  for (const key of keys) await client.put(key, "100")

  const [, s2, s3] = cluster.processes as [ServerProcess, ServerProcess, ServerProcess]
  await s2.kill()
  for (const key of keys) await client.put(key, "200")
  rmSync(cluster.folderOf("s2"), { recursive: true })
  s2.start()
  await until("s1 to refuse s2", () => cluster.logOf("s1").includes("s1 has recorded a different disk of s2"))
  await until("s2 to answer", async () => (await statusOf("s2")) !== undefined)
  expect(await statusOf("s2")).toMatchObject({ id: "s2", groups: {}, waitsFor: expect.arrayContaining(["s1"]) })
  expect((await cluster.admin("status")).stdout).toContain("lockstep admin replace s2")
  // It doesn't count: with one more server away, nobody can forget what was written.
  await s3.kill()
  const hasty = connect({ servers: [cluster.ports.s1!.clients, cluster.ports.s2!.clients], patience: 5_000 })
  await expect(hasty.put("a0", "300")).rejects.toThrow()
  await hasty.close()
  s3.start()

  expect(await admin("replace", "s2")).toBe(
    ["group 1", "group 2", "controller"].map((name) => `${name}: s1, s2.2, s3 vote\n`).join("")
  )
  await s3.kill()
  for (const key of keys) expect(["200", "300"]).toContain(await client.get(key))
  // It knows by itself which disk it has.
  await s2.kill()
  s2.start()
  for (const key of keys) expect(["200", "300"]).toContain(await client.get(key))
  await until("s2 to answer again", async () => (await statusOf("s2")) !== undefined)
  expect(await statusOf("s2")).toMatchObject({ id: "s2.2", controller: { id: "s2.2" }, groups: { 1: {}, 2: {} } })
})

test("both groups and the controller move to three other servers, while clients write and shards migrate", async () => {
  const { admin, cluster, statusOf } = await start({ 1: all, 2: all })
  const client = cluster.client()
  let isOver = false
  const keys = ["a0", "a1", "a2", "a3"]
  const writing = Promise.all(keys.map(async (key) => {
    let written = 0
    // (Not at full speed: the others need the machine, too.)
    for (; !isOver; written++, await sleep(20)) await client.append(key, `${written},`)
    return written
  }))

  const others = ["s4", "s5", "s6"]
  for (const id of others) {
    await cluster.join(id)
    expect(await cluster.admin("add", id, ...cluster.placeOf(id))).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^--group is required/)
    })
    expect(await admin("add", id, "--group", "1", "--group", "2", "--group", "controller", ...cluster.placeOf(id)))
      .toContain(`${id} vote\n`)
    await admin("move", "1", id === "s5" ? "1" : "2")
  }
  expect(await admin("remove", ...all)).toBe(
    ["group 1", "group 2", "controller"].map((name) => `${name}: s4, s5, s6 vote\n`).join("")
  )
  const gone = cluster.processes.slice(0, 3)
  await until("the removed servers to end", () => gone.every(({ condition }) => condition === "down"))
  expect(gone.map(({ ended }) => ended)).toEqual(
    all.map((id) => `${id} exited unexpectedly (exit code 5): ${id} was removed from the cluster`)
  )

  // The client was told of the first three only.
  await client.append("a0", "")
  isOver = true
  const counts = await writing
  await client.close()
  // They find each other without the first three, whom the cluster file names.
  for (const server of cluster.processes.slice(3)) await server.kill()
  for (const server of cluster.processes.slice(3)) server.start()
  const other = connect({ servers: [cluster.ports.s6!.clients], patience: 300_000 })
  for (const [n, key] of keys.entries()) {
    expect(await other.get(key)).toBe(Array.from({ length: counts[n]! }, (_, own) => `${own},`).join(""))
  }
  await other.close()
  await until("s6 to answer", async () => (await statusOf("s6")) !== undefined)
  expect(Object.keys((await statusOf("s6"))!.groups)).toEqual(["1", "2"])
})
