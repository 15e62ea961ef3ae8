// Goal: a server stops before a leader overwrites its committed entries, and the manual's steps get those writes back.
// Method: real processes. s1 and s2 commit a write, s1 is paused, and the volume of s2 goes back in time.
import { execFile } from "node:child_process"
import { promisify } from "node:util"
import { expect, onTestFinished, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { lockstep } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { snapshotVolume } from "../../../support/volume.ts"
import { administer, backupFileOf, restoreEach } from "./restoreSteps.ts"

const CONFLICT = "would overwrite committed entries"

test.for([
  ["a follower with file storage", "s2", { storage: "file" }],
  ["a former leader with SQLite", "s1", { storage: "sqlite" }],
  ["a follower in a sharded group", "s2", { shards: 4, groups: { 1: ["s1", "s2", "s3"] } }]
])("%s keeps the only copy of a write", async ([, leader, fields]) => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  const [s1, s2, s3] = cluster.processes
  const isSharded = "shards" in fields
  const statusOf = async (id) => isSharded ? (await cluster.statusOf(id))?.groups?.[1] : cluster.statusOf(id)
  const withClient = async (use) => {
    const client = cluster.client()
    return use(client).finally(() => client.close())
  }
  const put = (key, value) =>
    withClient(async (client) => {
      while (!await client.put(key, value).then(() => true, () => false));
    })
  const caughtUp = (id) =>
    until(`${id} to catch up`, async () => (await statusOf(id))?.commitIndex === (await statusOf(leader)).lastIndex)

  cluster.start()
  if (isSharded) {
    while ((await cluster.statusOf("s1"))?.config?.groups.length !== 1)
      await cluster.admin("join", "1")
  }
  while ((await statusOf(leader))?.role !== "leader")
    await cluster.admin("transfer", leader, ...isSharded ? ["--group", "1"] : [])
  await put("k", "old")
  for (const id of cluster.ids) await caughtUp(id)
  const restoreVolume = snapshotVolume(cluster.folderOf("s2"))
  await s3.kill()
  await put("k", "paid")
  await caughtUp("s1")
  s1.stop()
  await s2.kill()
  restoreVolume()
  s2.start()
  s3.start()
  await put("other", "new")
  s1.goOn()
  await until(
    "s1 to stop",
    async () => cluster.logOf("s1").includes(CONFLICT) && await cluster.statusOf("s1") === undefined
  )
  expect(cluster.logOf("s1")).toContain("may have the only copy of acknowledged writes")
  await s1.kill()

  const folder = cluster.folderOf("s1")
  const [program, ...args] = lockstep("serve", "--cluster", `${folder}.json`, "--id", "s1", "--data", folder)
  await expect(promisify(execFile)(program, args))
    .rejects.toMatchObject({
      code: 2,
      stderr: expect.stringMatching(`diverged: this server must not start.*${CONFLICT}`)
    })
  // A former leader also reports the shortened log of s2, which leaves no quorum.
  if (leader === "s2") expect(await withClient((client) => client.get("k"))).toBe("old")
  const later = `${backupFileOf(cluster)}-later`
  if (leader === "s1") await administer(cluster, "backup", later, "--from", "s3")

  await administer(cluster, "backup", backupFileOf(cluster), "--data", folder)
  await restoreEach(cluster, backupFileOf(cluster))
  expect(await withClient((client) => client.get("k"))).toBe("paid")

  if (leader !== "s1") return
  await restoreEach(cluster, later)
  expect(await withClient((client) => client.get("other"))).toBe("new")
})
