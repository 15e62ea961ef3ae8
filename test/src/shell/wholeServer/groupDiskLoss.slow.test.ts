// Goal: no acknowledged write is lost when one group's directory is empty or outdated, and the server's other groups
// keep serving. Method: real processes, as in `diskLoss.slow.test.ts`. A write is on two servers, one of which loses
// its data of the group that stored the write.
import { cpSync, renameSync, rmSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { holderOf } from "../../../../src/shards/Configs.ts"
import type { Config } from "../../../../src/shards/Configs.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import type { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

const all = ["s1", "s2", "s3"]
const shards = 4
const keys = ["a0", "a1", "a2", "a3"]

const losses: Readonly<
  Record<string, (folder: string, s2: ServerProcess, write: () => Promise<unknown>) => Promise<void>>
> = {
  "an empty folder": async (folder, s2, write) => {
    await write()
    await s2.kill()
    rmSync(folder, { recursive: true })
  },
  "an older copy": async (folder, s2, write) => {
    await s2.end()
    cpSync(folder, `${folder}.copy`, { recursive: true })
    s2.start()
    await write()
    await s2.kill()
    rmSync(folder, { recursive: true })
    renameSync(`${folder}.copy`, folder)
  }
}

test.each(Object.keys(losses))(
  "no acknowledged write is lost when a server returns with %s of one group",
  async (loss) => {
    const cluster = await ServedCluster.make({ shards, groups: { 1: all, 2: all } })
    onTestFinished(() => cluster.remove())
    const [s1, s2, s3] = cluster.processes as [ServerProcess, ServerProcess, ServerProcess]
    const statusOf = async (id: string) => await cluster.statusOf(id) as unknown as ShardedStatus | undefined
    cluster.start()
    // Who doesn't hear that it is done wishes again, and is refused.
    const joined = async () => {
      const config = (await statusOf("s1"))?.config
      return config?.groups.length === 2 ? config : undefined
    }
    let config: Config | undefined
    while ((config = await joined()) === undefined) await cluster.admin("join", "1", "2")
    const client = cluster.client()
    onTestFinished(() => client.close())
    /** On a busy machine a session may be over before its answer: the same write again does no harm. */
    const write = async (value: string) => {
      for (const key of keys) while (!await client.put(key, value).then(() => true, () => false));
    }
    await write("1")
    const [lost, kept] = [1, 2].map((g) => keys.filter((key) => holderOf(config, shardOf(key, shards)) === g)) as [
      Array<string>,
      Array<string>
    ]
    expect([lost.length, kept.length]).toEqual([2, 2])
    await s3.kill()
    await losses[loss]!(join(cluster.folderOf("s2"), "groups", "1"), s2, () => write("100"))
    await s1.kill()

    s2.start()
    s3.start()
    const answers = Promise.all(lost.map((key) => client.get(key)))
    for (const key of kept) expect(await client.get(key)).toBe("100")
    // Time for an election, if there could be one.
    await sleep(5000)
    s1.start()
    expect(await answers).toEqual(lost.map(() => "100"))
    expect(cluster.logOf("s2")).toContain(
      "s2 has recorded a different directory of group 1: the current directory may lack votes and log entries. Run lockstep admin replace s2"
    )
    const told = "s2 has lost its data of group 1, and does not vote there. Run lockstep admin replace s2"
    await until("the status to tell", async () => (await cluster.admin("status")).stdout.includes(told))

    for (let code = -1; code !== 0;) ({ code } = await cluster.admin("replace", "s2"))
    const present = { configuration: { voters: [["s1", expect.stringMatching(/^s2\.\d$/), "s3"]] } }
    expect(await statusOf("s1")).toMatchObject({ groups: { 1: present, 2: present }, controller: present })
    await s1.kill()
    for (const key of keys) expect(await client.get(key)).toBe("100")
  }
)
