// Goal: a cluster moves to other servers while clients write, and no write is lost or applied twice. Method: real
// processes, and an administrator who has only the cluster file of the first three servers.
import { rmSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { connect } from "../../../../entries/client.ts"
import type { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

/** What `lockstep admin` prints. On a busy machine a leader may be late: the same command again goes on. */
const patiently = async (cluster: ServedCluster, ...args: ReadonlyArray<string>): Promise<string> => {
  const { code, stderr, stdout } = await cluster.admin(...args)
  if (code === 0) return stdout
  expect(stderr).toMatch(/(nothing has changed|not over yet): (no leader|no server responds)/)
  return patiently(cluster, ...args)
}

test("a cluster grows from three servers to six and drops the first three, and every write is applied once", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  await cluster.leader()

  const client = cluster.client()
  let isOver = false
  const keys = ["a", "b", "c", "d"]
  const writing = Promise.all(keys.map(async (key) => {
    let written = 0
    // (Not at full speed: the others need the machine, too.)
    for (; !isOver; written++, await sleep(10)) await client.append(key, `${written},`)
    return written
  }))
  const admin = (...args: ReadonlyArray<string>) => patiently(cluster, ...args)
  for (const id of ["s4", "s5", "s6"]) {
    await cluster.join(id)
    expect(await admin("add", id, ...cluster.placeOf(id))).toContain(id)
  }
  expect(await admin("remove", "s1", "s2", "s3")).toBe("s4, s5, s6 vote\n")
  const gone = cluster.processes.slice(0, 3)
  await until("the removed servers to end", () => gone.every(({ condition }) => condition === "down"))
  expect(gone.map(({ ended }) => ended)).toEqual(
    ["s1", "s2", "s3"].map((id) => `${id} exited unexpectedly (exit code 5): ${id} was removed from the cluster`)
  )

  // The client was told of the first three only.
  await client.append("a", "")
  isOver = true
  const counts = await writing
  await client.close()
  const other = connect({ servers: [cluster.ports.s6!.clients], patience: 300_000 })
  for (const [n, key] of keys.entries()) {
    expect(await other.get(key)).toBe(Array.from({ length: counts[n]! }, (_, own) => `${own},`).join(""))
  }
  await other.close()
})

test("a server that has lost its disk is refused by name, and votes again once it is replaced", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  await cluster.leader()
  const client = cluster.client()
  await client.put("paid", "100")

  const [, s2, s3] = cluster.processes as [ServerProcess, ServerProcess, ServerProcess]
  await s2.kill()
  await client.put("paid", "200")
  rmSync(cluster.folderOf("s2"), { recursive: true })
  s2.start()
  await until("s1 to refuse s2", () => cluster.logOf("s1").includes("s1 has recorded a different disk of s2"))
  expect((await cluster.admin("status")).stdout).toContain("lockstep admin replace s2")
  // It doesn't count: with one more server away, nobody can forget what was written.
  await s3.kill()
  const hasty = connect({ servers: [cluster.ports.s1!.clients, cluster.ports.s2!.clients], patience: 5_000 })
  await expect(hasty.put("other", "300")).rejects.toThrow()
  await hasty.close()
  expect(await cluster.statusOf("s2")).toMatchObject({ id: "s2", leader: null, term: 0 })
  s3.start()
  await cluster.leader(["s1", "s3"])

  expect(await patiently(cluster, "replace", "s2")).toBe("s1, s2.2, s3 vote\n")
  await s3.kill()
  expect(await client.get("paid")).toBe("200")
  // It knows by itself which disk it has.
  await s2.kill()
  s2.start()
  expect(await client.get("paid")).toBe("200")
  await until(
    "s2 to answer, and to have applied what was written",
    async () => (await cluster.statusOf("s2"))?.keys === 1
  )
  expect(await cluster.statusOf("s2")).toMatchObject({ id: "s2.2" })
  await client.close()
})

test("a server moves to other addresses with its disk, and the others find it there", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  await cluster.leader()
  const s3 = cluster.processes[2]!
  await s3.end()
  const [peers, clients, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [string, string, string]
  cluster.ports["s3"] = { peers, clients, http }
  cluster.configure("s3", {})
  s3.start()
  await until("s3 to serve", async () => await cluster.statusOf("s3") !== undefined)
  expect(await patiently(cluster, "add", "s3", ...cluster.placeOf("s3"))).toBe("s1, s2, s3 vote\n")
  expect((await cluster.admin("status")).stdout).toContain("3 of 3 servers respond")
  await cluster.leader()
})
