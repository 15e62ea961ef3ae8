// Goal: a backup restores the whole cluster. It is either taken while the cluster serves, or is a copy of a stopped
// server's directory with a new owner, as in earlier versions. Method: real processes, and the steps of
// docs/run/backup.md.
import { cpSync, existsSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { lockstep } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("a backup that is taken under writes restores a prefix of them, and the restored cluster admits no empty directory", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  const client = cluster.client()
  onTestFinished(() => client.close())
  let isOver = false
  const writing = (async () => {
    for (let n = 0; !isOver; n++, await sleep(10)) await client.append("log", `${n},`)
  })()
  await until("some writes", async () => (await client.get("log"))?.includes("9,") === true)
  const before = await client.get("log")
  const data = dirname(cluster.folderOf("s1"))
  const file = join(data, "backup")
  let made = await cluster.admin("backup", file)
  // On a busy machine there are times without a leader.
  while (made.stderr.startsWith("no server leads")) made = await cluster.admin("backup", file)
  expect([made.stderr, made.code]).toEqual(["", 0])
  expect(made.stdout).toMatch(/backup: [\d,]+ bytes, up to index \d+, from s\d\n$/)
  const after = await client.get("log")
  isOver = true
  await writing
  // One that can't have its name is one line, and leaves nothing.
  const refused = await cluster.admin("backup", cluster.folderOf("s1"), "--from", "s1")
  expect(
    [refused.stderr.match(/\n/g)?.length, refused.code, existsSync(`${cluster.folderOf("s1")}.new`)],
    refused.stderr
  ).toEqual([1, 2, false])

  await cluster.killAll()
  for (const id of cluster.ids) rmSync(cluster.folderOf(id), { recursive: true })
  const [program, ...args] = lockstep(
    "restore",
    file,
    "--cluster",
    `${cluster.folderOf("s1")}.json`,
    "--data",
    data
  ) as [string, ...Array<string>]
  expect(spawnSync(program, args).status).toBe(0)
  rmSync(cluster.folderOf("s3"), { recursive: true })
  cluster.start()
  const restored = await client.get("log")
  expect(restored!.startsWith(before!)).toBe(true)
  expect(after!.startsWith(restored!)).toBe(true)
  await until("s3 to be refused", () => cluster.logOf("s1").includes("s1 has recorded a different disk of s3"))
})

test("after the loss of two of three servers, a backup of the restarted survivor restores every write", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  const client = cluster.client()
  onTestFinished(() => client.close())
  for (let n = 0; n < 20; n++) await client.append("log", `${n},`)
  const [last] = await Promise.all(cluster.ids.map((id) => cluster.statusOf(id)))
  await until("s2 has it all", async () => ((await cluster.statusOf("s2"))?.lastIndex ?? 0) >= last!.lastIndex)
  await cluster.killAll()
  cluster.processes[1]!.start()
  const data = dirname(cluster.folderOf("s1"))
  const file = join(data, "backup")
  await until("a backup", async () => (await cluster.admin("backup", file, "--from", "s2")).code === 0)
  await cluster.killAll()
  for (const id of cluster.ids) rmSync(cluster.folderOf(id), { recursive: true })
  const [program, ...args] = lockstep(
    "restore",
    file,
    "--cluster",
    `${cluster.folderOf("s1")}.json`,
    "--data",
    data
  ) as [string, ...Array<string>]
  expect(spawnSync(program, args).status).toBe(0)
  cluster.start()
  expect(await client.get("log")).toBe(Array.from({ length: 20 }, (_, n) => `${n},`).join(""))
})

test.each(["file", "sqlite"])(
  "a cluster is restored from a copy of one server's directory, with storage %s",
  async (storage) => {
    const cluster = await ServedCluster.make({ storage, maxRaftStateBytes: 200 })
    onTestFinished(() => cluster.remove())
    cluster.start()
    const client = cluster.client()
    for (let n = 0; n < 20; n++) await client.append("log", `${n},`)
    await until("s2 has it all", async () => {
      const [s1, s2, s3] = await Promise.all(cluster.ids.map((id) => cluster.statusOf(id)))
      return s2 !== undefined && s2.lastApplied === Math.max(s1?.lastApplied ?? 0, s3?.lastApplied ?? 0)
    })

    const backup = `${cluster.folderOf("s2")}.backup`
    await cluster.processes[1]!.kill()
    cpSync(cluster.folderOf("s2"), backup, { recursive: true })
    cluster.processes[1]!.start()
    await client.append("log", "later")

    await cluster.killAll()
    for (const id of cluster.ids) {
      rmSync(cluster.folderOf(id), { recursive: true })
      cpSync(backup, cluster.folderOf(id), { recursive: true })
      writeFileSync(join(cluster.folderOf(id), "identity"), JSON.stringify({ cluster: "served", id }))
    }
    cluster.start()
    expect(await client.get("log")).toBe(Array.from({ length: 20 }, (_, n) => `${n},`).join(""))
    await client.append("log", "again")
    expect(await client.get("log")).toMatch(/,19,again$/)
    await client.close()
  }
)
