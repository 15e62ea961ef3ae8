// Goal: a cluster outlives a leader whose fsync hangs, and SIGTERM ends that server. Method: real processes with a blocked thread.
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { lockstep, ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { execFileSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { connect } from "../../../../entries/client.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { prepared } from "../../../support/prepared.ts"

test("a leader whose fsync hangs is replaced, redirects its clients, reports the stall, and exits on SIGTERM", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  const pipeOf = (id: string) => `${cluster.folderOf(id)}.pipe`
  for (const [n, id] of cluster.ids.entries()) {
    const data = cluster.folderOf(id)
    const [node, ...serve] = lockstep("serve", "--cluster", `${data}.json`, "--id", id, "--data", prepared(data))
    const command = [
      "env",
      `HANGING_FSYNC=${pipeOf(id)}`,
      node!,
      "--import",
      join(import.meta.dirname, "hangingFsync.mjs"),
      ...serve
    ]
    cluster.processes[n] = new ServerProcess(id, command, `${data}.log`)
  }
  cluster.start()
  const id = await cluster.leader()
  const client = connect({ servers: [cluster.ports[id]!.clients], patience: 900_000 })
  onTestFinished(() => client.close())
  await client.put("key", "before")

  execFileSync("mkfifo", [pipeOf(id)])
  await client.put("key", "after")
  expect(await client.get("key")).toBe("after")
  await until("the warning", () => cluster.logOf(id).includes("the disk is stalled"))
  expect(await cluster.statusOf(id)).toHaveProperty("stalledMs")
  expect((await fetch(`http://${cluster.ports[id]!.http}/health`)).status).toBe(503)

  await cluster.processes.find((server) => server.id === id)!.end()
  expect(cluster.logOf(id)).toContain("the server exits without closing its storage, because the disk does not respond")
})
