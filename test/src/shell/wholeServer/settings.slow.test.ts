// Goal: settings that need not agree can change one server at a time, while clients write; a conflict in a field that
// must agree is logged with both values. Method: three processes, each with its own cluster file.
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("the snapshot threshold and the timeouts change in a rolling restart under load, and no write is lost", async () => {
  const cluster = await ServedCluster.make({ maxRaftStateBytes: -1 })
  onTestFinished(() => cluster.remove())
  cluster.start()
  const client = cluster.client()
  let written = 0
  let isOver = false
  const writing = (async () => {
    // (Not at full speed: the others need the machine, too.)
    for (; !isOver; await sleep(10)) await client.append("log", `${written++},`)
  })()
  try {
    for (const server of cluster.processes) {
      const before = written
      await until("writes before the change", () => written > before + 10)
      await server.kill()
      cluster.configure(server.id, {
        electionTimeout: { min: 800, max: 1500 },
        heartbeatInterval: 90,
        maxRaftStateBytes: 200
      })
      server.start()
      await until(`a snapshot of ${server.id}, which has what the others have`, async () => {
        const all = await Promise.all(cluster.ids.map((id) => cluster.statusOf(id)))
        const status = all[cluster.ids.indexOf(server.id)]
        return status !== undefined && status.snapshotIndex > 0
          && status.lastApplied + 100 > Math.max(...all.map((s) => s?.lastApplied ?? 0))
      })
    }
  } finally {
    isOver = true
  }
  await writing
  expect(await client.get("log")).toBe(Array.from({ length: written }, (_, n) => `${n},`).join(""))
  await client.close()
  for (const id of cluster.ids) expect(cluster.logOf(id)).not.toContain("refused")
})

test("both servers log a conflict in a field that must agree, in one line", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  await cluster.leader()
  const s3 = cluster.processes[2]!
  await s3.kill()
  cluster.configure("s3", { settings: { preVote: false } })
  s3.start()
  const said = (id: string, ...parts: ReadonlyArray<string>) =>
    cluster.logOf(id).split("\n").some((line) => parts.every((part) => line.includes(part)))
  await until(
    "a line of each",
    () =>
      said(
        "s1",
        "s1 refused a connection from",
        "s3",
        "configuration mismatch: the caller has settings.preVote false, s1 has settings.preVote true"
      )
      && said(
        "s3",
        "s3 has no connection to s1",
        "refused: configuration mismatch: the caller has settings.preVote false"
      )
      && said(
        "s3",
        "s3 refused a connection from",
        "s1",
        "configuration mismatch: the caller has settings.preVote true, s3 has settings.preVote false"
      )
  )
  // The others are a cluster without it.
  await until(
    "a leader",
    async () => [await cluster.statusOf("s1"), await cluster.statusOf("s2")].some((status) => status?.role === "leader")
  )
})
