// Goal: no acknowledged write is lost when a server returns with an empty or outdated disk. Method: real processes. A
// write is on two servers, one of which returns with another disk while the other is down. If that server voted, the
// cluster would report the key as absent.
import { cpSync, renameSync, rmSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

const losses: Readonly<Record<string, (cluster: ServedCluster, folder: string) => Promise<void>>> = {
  "an empty folder": async (cluster, folder) => {
    await cluster.client().put("paid", "100")
    await cluster.processes[1]!.kill()
    rmSync(folder, { recursive: true })
  },
  "an older copy, made after an orderly stop": async (cluster, folder) => {
    const s2 = cluster.processes[1]!
    process.kill(s2.pid, "SIGTERM")
    await until("s2 to stop", () => s2.condition === "down")
    cpSync(folder, `${folder}.copy`, { recursive: true })
    s2.start()
    await cluster.leader(["s1", "s2"])
    await cluster.client().put("paid", "100")
    await s2.kill()
    rmSync(folder, { recursive: true })
    renameSync(`${folder}.copy`, folder)
  },
  "a copy that was made while it ran": async (cluster, folder) => {
    // The running server may rename a temporary file during the copy.
    cpSync(folder, `${folder}.copy`, { recursive: true, filter: (file) => !file.endsWith(".new") })
    await cluster.client().put("paid", "100")
    await cluster.processes[1]!.kill()
    rmSync(folder, { recursive: true })
    renameSync(`${folder}.copy`, folder)
  }
}

test.each(Object.keys(losses))("no acknowledged write is lost when a server returns with %s", async (loss) => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  const [s1, s2, s3] = cluster.processes as [
    typeof cluster.processes[0],
    typeof cluster.processes[0],
    typeof cluster.processes[0]
  ]
  cluster.start()
  const client = cluster.client()
  onTestFinished(() => client.close())
  await client.put("other", "1")
  await s3.kill()
  await cluster.leader(["s1", "s2"])
  await losses[loss]!(cluster, cluster.folderOf("s2"))
  await s1.kill()

  s2.start()
  s3.start()
  const answer = client.get("paid")
  await until(
    "both to be there",
    async () => (await cluster.statusOf("s2") !== undefined) && (await cluster.statusOf("s3")) !== undefined
  )
  // Time for an election, if there could be one.
  await sleep(5000)
  s1.start()
  expect(await answer).toBe("100")
  expect(await cluster.statusOf("s2")).toMatchObject({ waitsFor: expect.arrayContaining(["s1"]) })
  await until("s1 to refuse it", () => cluster.logOf("s1").includes("s1 has recorded a different disk of s2"))

  for (let code = -1; code !== 0;) ({ code } = await cluster.admin("replace", "s2"))
  expect((await cluster.statusOf("s1"))!.configuration.voters).toEqual([["s1", "s2.2", "s3"]])
  await s1.kill()
  expect(await client.get("paid")).toBe("100")
})
