// Goal: a backup of a sharded cluster is a consistent cut: it has each migrating shard and cross-shard write once and
// whole. Method: processes; transfers between accounts of all shards and migrations continue during the backup.
import { readdirSync, rmSync } from "node:fs"
import { dirname, join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { lockstep } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("a backup that is restored into groups with other servers keeps the accounts' total and all earlier writes", async () => {
  const all = ["s1", "s2", "s3"]
  const cluster = await ServedCluster.make({ shards: 4, groups: { 1: all, 2: all } })
  onTestFinished(() => cluster.remove())
  cluster.start()
  const admin = async (...args: ReadonlyArray<string>) => {
    for (;;) {
      const done = await cluster.admin(...args)
      // On a busy machine a leader may be late.
      if (done.code === 0 || /already$/m.test(done.stderr)) return done.stdout
      expect(done.stderr).toMatch(/^(no backup: |not done|outcome unknown)/)
    }
  }
  await admin("join", "1", "2")

  const client = cluster.client()
  onTestFinished(() => client.close())
  const accounts = ["a0", "a1", "a2", "a3"]
  for (const account of accounts) await client.put(account, "10")
  let isOver = false
  let transferred = 0
  const working = Promise.all([
    // (Not at full speed: the others need the machine, too.)
    ...[0, 1, 2].map(async (n) => {
      for (; !isOver; await sleep(10)) {
        const [from, to] = [accounts[n++ % 4]!, accounts[n % 4]!]
        const [a, b] = await Promise.all([client.get(from), client.get(to)])
        if (await client.swap([[from, a], [to, b]], [[from, `${Number(a) - 1}`], [to, `${Number(b) + 1}`]]))
          transferred++
      }
    }),
    (async () => {
      for (let n = 0; !isOver; n++, await sleep(10)) await client.append("log", `${n},`)
    })()
  ])
  await until("transfers", () => transferred > 10)
  const before = await client.get("log")
  const data = dirname(cluster.folderOf("s1"))
  const file = join(data, "backup")
  const moving = (async () => {
    for (let n = 0; !isOver; n++) await admin("move", `${1 + n % 4}`, `${1 + n % 2}`)
  })()
  expect(await admin("backup", file)).toMatch(
    /backup: [\d,]+ bytes, up to index [\d,]+ \(1\), [\d,]+ \(2\), [\d,]+ \(controller\)\n$/
  )
  const after = await client.get("log")
  isOver = true
  await Promise.all([working, moving])
  expect(readdirSync(data).filter((name) => name.startsWith("backup"))).toEqual(["backup"])

  await cluster.killAll()
  for (const id of cluster.ids) rmSync(cluster.folderOf(id), { recursive: true })
  const restore = (groups: object) => {
    const fields = { shards: 4, groups, controller: all }
    for (const id of all) cluster.configure(id, fields)
    const [program, ...args] = lockstep(
      "restore",
      file,
      "--cluster",
      `${cluster.folderOf("s1")}.json`,
      "--data",
      data
    ) as [string, ...Array<string>]
    const { status, stderr } = spawnSync(program, args, { encoding: "utf8" })
    return { status, line: stderr.replaceAll(data, "DIR").trim().split("\n").at(-1) }
  }
  expect(restore({ 1: all })).toEqual({
    status: 2,
    line: expect.stringContaining(
      "DIR/backup is of a cluster of 4 shards and groups 1, 2, controller; DIR/s1.json has one of 4 shards and groups 1, controller"
    )
  })
  expect(restore({ 1: ["s1"], 2: ["s1", "s2", "s3"] }).status).toBe(0)
  cluster.start()
  const restored = await client.get("log")
  expect(restored!.startsWith(before!)).toBe(true)
  expect(after!.startsWith(restored!)).toBe(true)
  const amounts = await Promise.all(accounts.map((account) => client.get(account)))
  expect(amounts.reduce((sum, amount) => sum + Number(amount), 0)).toBe(40)
  // Nobody with an empty folder gets in.
  await cluster.processes[1]!.kill()
  rmSync(cluster.folderOf("s2"), { recursive: true })
  cluster.processes[1]!.start()
  await until("s2 to be refused", () => cluster.logOf("s1").includes("s1 has recorded a different disk of s2"))
})
