// Goal: a rolling upgrade under load loses no write, and the membership can change once all servers are upgraded.
// Method: processes of version 0.1.0 (its modules for `serve`, bundled into one file) are replaced by the current
// version.
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { firstRelease } from "./OlderRelease.ts"

test("servers of version 0.1.0 are upgraded one at a time, under load", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  const before = cluster.ids.map((id) => {
    const folder = cluster.folderOf(id)
    return new ServerProcess(id, [
      process.execPath,
      firstRelease(),
      "--cluster",
      `${folder}.json`,
      "--id",
      id,
      "--data",
      folder
    ], `${folder}.log`)
  })
  onTestFinished(async () => void await Promise.all(before.map((server) => server.kill())))
  for (const server of before) server.start()
  await cluster.leader()

  const client = cluster.client()
  let isOver = false
  const keys = ["a", "b", "c"]
  const writing = Promise.all(keys.map(async (key) => {
    let written = 0
    // (Not at full speed: the servers need the machine, too.)
    for (; !isOver; written++, await sleep(10)) await client.append(key, `${written},`)
    return written
  }))
  /** On a busy machine a leader may be late. */
  const add = async (): Promise<string> => {
    const { code, stderr, stdout } = await cluster.admin("add", "s4", ...cluster.placeOf("s4"))
    return /no leader|no server responds/.test(stderr) ? add() : code === 0 ? stdout : stderr
  }
  await cluster.join("s4")
  for (const [n, server] of before.entries()) {
    expect(await add()).toMatch(/: upgrade all servers first\n$/)
    await server.end()
    cluster.processes[n]!.start()
    await cluster.leader()
  }
  expect(await add()).toBe("s1, s2, s3, s4 vote\n")

  isOver = true
  const counts = await writing
  for (const [n, key] of keys.entries()) {
    expect(await client.get(key)).toBe(Array.from({ length: counts[n]! }, (_, own) => `${own},`).join(""))
  }
  await client.close()
})
