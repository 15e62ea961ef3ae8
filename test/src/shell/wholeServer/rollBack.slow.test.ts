// Goal: 0.11.0 refuses a directory that this version has opened, and changes nothing in it, because it would skip the
// entries that acquire locks. It refuses this version's backups too, because it would issue smaller tokens after them.
// Method: that release comes from the git history.
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { prepared } from "../../../support/prepared.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { hasRelease, incompatibleRelease, lastReleaseFile } from "./OlderRelease.ts"
import { joinGroups, layout, redisAt } from "./sharded.ts"

const filesIn = (directory: string): Record<string, string> =>
  Object.fromEntries(
    readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
      .map(({ name, parentPath }) => [join(parentPath, name), readFileSync(join(parentPath, name), "base64")])
  )

const cases = [["file", false], ["sqlite", false], ["file", true], ["sqlite", true]] as const

test.skipIf(!hasRelease(incompatibleRelease)).each(cases)(
  "0.11.0 refuses its own directory after one start without a quorum: storage %s, sharded %s (needs the git history)",
  async (storage, isSharded) => {
    const cluster = await ServedCluster.make({ ...isSharded && layout, commandTimeout: layout.commandTimeout, storage })
    const oldArguments = (id: string): Array<string> => {
      const [program, data] = [lastReleaseFile(incompatibleRelease, "joined/main.js"), cluster.folderOf(id)]
      return [program, "serve", "--cluster", `${data}.json`, "--id", id, "--data", data]
    }
    const old = cluster.ids.map((id) =>
      new ServerProcess(id, [process.execPath, ...oldArguments(id)], `${cluster.folderOf(id)}.log`)
    )
    onTestFinished(async () => {
      await Promise.all(old.map((server) => server.kill()))
      await cluster.remove()
    })
    for (const id of cluster.ids) prepared(cluster.folderOf(id))
    for (const server of old) server.start()
    if (isSharded) await joinGroups(cluster)
    expect(await (await redisAt(cluster, "s1"))(["MSET", "{k}a", "1", "{k}b", "1"])).toBe("+OK\r\n")
    await Promise.all(old.map((server) => server.end()))

    // A single server of three appends no entry, so only its start can have raised the format.
    cluster.processes[0].start()
    await until("s1 to start", async () => await cluster.statusOf("s1") !== undefined)
    await cluster.processes[0].end()

    const before = filesIn(cluster.folderOf("s1"))
    const { status, stderr } = spawnSync(process.execPath, oldArguments("s1"), { encoding: "utf8" })
    expect(stderr).toContain(`the file has format ${storage === "file" ? 8 : 7}; this version reads formats`)
    expect(status).toBeGreaterThan(0)
    expect(filesIn(cluster.folderOf("s1"))).toEqual(before)
  }
)

test.skipIf(!hasRelease(incompatibleRelease)).each([false, true])(
  "0.11.0 refuses a backup of this version, and writes nothing: sharded %s (needs the git history)",
  async (isSharded) => {
    const cluster = await ServedCluster.make({ ...isSharded && layout, commandTimeout: layout.commandTimeout })
    onTestFinished(() => cluster.remove())
    cluster.start()
    if (isSharded) await joinGroups(cluster)
    expect(await (await redisAt(cluster, "s1"))(["SET", "k", "v"])).toBe("+OK\r\n")
    const [backup, data] = [cluster.folderOf("backup"), cluster.folderOf("restored")]
    await until("a backup", async () => (await cluster.admin("backup", backup)).code === 0)
    await cluster.killAll()

    const program = lastReleaseFile(incompatibleRelease, "joined/main.js")
    const args = [program, "restore", backup, "--cluster", `${cluster.folderOf("s1")}.json`, "--data", data]
    const { status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" })
    expect(stderr).toContain("the file has format 8; this version reads formats 4 to 7")
    expect(status).toBeGreaterThan(0)
    expect(existsSync(data) ? filesIn(data) : {}).toEqual({})
  }
)
