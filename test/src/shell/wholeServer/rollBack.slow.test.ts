// Goal: the last release refuses a directory that this version has used, and changes nothing in it. It would skip
// entries that it does not know, and deleted keys would come back. It refuses this version's backups too.
// Method: that release comes from the git history.
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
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
  "the last release refuses its own directory after an upgrade: storage %s, sharded %s (needs the git history)",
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
    for (const server of old) server.start()
    if (isSharded) await joinGroups(cluster)
    expect(await (await redisAt(cluster, "s1"))(["MSET", "{k}a", "1", "{k}b", "1"])).toBe("+OK\r\n")
    await Promise.all(old.map((server) => server.end()))

    cluster.start()
    expect(await (await redisAt(cluster, "s1"))(["DEL", "{k}a", "{k}b"])).toBe(":2\r\n")
    await Promise.all(cluster.processes.map((server) => server.end()))

    const before = filesIn(cluster.folderOf("s1"))
    const { status, stderr } = spawnSync(process.execPath, oldArguments("s1"), { encoding: "utf8" })
    expect(stderr).toMatch(/the file has format \d; this version reads formats/)
    expect(status).toBeGreaterThan(0)
    expect(filesIn(cluster.folderOf("s1"))).toEqual(before)
  }
)

test.skipIf(!hasRelease(incompatibleRelease)).each([false, true])(
  "the last release refuses a backup of this version, and writes nothing: sharded %s (needs the git history)",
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
    expect(stderr).toMatch(/the file has format \d; this version reads formats/)
    expect(status).toBeGreaterThan(0)
    expect(existsSync(data) ? filesIn(data) : {}).toEqual({})
  }
)
