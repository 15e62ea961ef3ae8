// Goal: the data of a cluster that cannot start again, or has lost its quorum, reaches a new cluster. Method: real
// processes, and the commands of docs/run/backup.md.
import { cpSync, readFileSync, renameSync, statSync } from "node:fs"
import { dirname, join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { lockstep } from "../../../support/Program.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { fingerprints, openToOthers } from "../storage/fingerprints.ts"
import { administer, backupFileOf, restoreEach } from "./restoreSteps.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { joinGroups, layout } from "./sharded.ts"

const keys = Array.from({ length: 12 }, (_, n) => `k${n}`)

const filled = async (fields: object): Promise<ServedCluster> => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  cluster.start()
  if ("groups" in fields) await joinGroups(cluster)
  const client = cluster.client()
  await Promise.all(keys.map((key) => client.put(key, key)))
  await client.close()
  return cluster
}

const expectRestored = async (cluster: ServedCluster, file: string): Promise<void> => {
  expect(statSync(file).mode & 0o777).toBe(0o600)
  await restoreEach(cluster, file)
  expect(openToOthers(cluster.folderOf("s1"))).toEqual([])
  const client = cluster.client()
  onTestFinished(() => client.close())
  expect(await Promise.all(keys.map((key) => client.get(key)))).toEqual(keys)
}

test("copied directories of crashed servers cannot start, and a backup with --data recovers all their data", async () => {
  const cluster = await filled({ storage: "sqlite" })
  const [file, s1] = [backupFileOf(cluster), cluster.folderOf("s1")]
  await cluster.killAll()
  for (const directory of cluster.ids.map((id) => cluster.folderOf(id))) {
    renameSync(directory, `${directory}.old`)
    cpSync(`${directory}.old`, directory, { recursive: true })
  }
  cluster.start()
  await until("the way out", () => cluster.logOf("s1").includes("docs/run/backup.md#recover-from-quorum-loss"))
  expect(await cluster.statusOf("s1")).toMatchObject({ directory: "another" })
  expect((await cluster.admin("backup", file, "--data", s1)).stderr).toContain("another process uses this directory")
  await cluster.killAll()
  expect(readFileSync(join(s1, "identity.rejected"))).toEqual(readFileSync(join(`${s1}.old`, "identity")))

  expect(await cluster.admin("alone", "s1", "--data", s1))
    .toMatchObject({ code: 2, stderr: expect.stringContaining("is not the disk that the server last used") })

  const before = fingerprints(s1)
  const { code, stdout } = await cluster.admin("backup", file, "--data", s1, "--data", cluster.folderOf("s2"))
  expect([code, stdout]).toEqual([0, expect.stringContaining("acknowledged writes are lost if")])
  expect(fingerprints(s1)).toEqual(before)
  const everything = fingerprints(dirname(file))
  const [program, ...args] = lockstep("restore", file, "--check", "--cluster", `${s1}.json`, "--data", `${s1}.new`)
  expect(spawnSync(program!, args, { encoding: "utf8" }))
    .toMatchObject({ status: 0, stdout: expect.stringContaining("valid; keys: 12") })
  expect(fingerprints(dirname(file))).toEqual(everything)
  await expectRestored(cluster, file)
})

test("when a group and the controller lose their quorum, a backup with --from recovers them and the healthy group", async () => {
  // Of two members, each has every acknowledged write.
  const cluster = await filled({ ...layout, controller: ["s1", "s2"], groups: { 1: ["s1", "s2"], 2: ["s3"] } })
  const file = backupFileOf(cluster)
  await cluster.processes[0]!.kill()
  const printed = await administer(cluster, "backup", file, "--from", "s2")
  expect(printed).toContain("group 1 has the whole log of s2")
  expect(printed).toContain("the controller has the whole log of s2")
  expect(printed).not.toContain("group 2 has")
  await expectRestored(cluster, file)
})
