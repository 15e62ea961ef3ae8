// Goal: a new server under a group's number is refused while the group has shards, and joins once the group was
// removed. Method: server processes, with one server in each group.
import { expect, onTestFinished, test } from "vitest"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("a group that starts again empty never serves its predecessor's shards", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  const [first, former, successor] = cluster.processes
  const urlOf = (id: string, path: string): string => `http://${cluster.ports[id]!.http}${path}`
  const groupAt = async (id: string, group: number) =>
    (await cluster.statusOf(id) as ShardedStatus | undefined)?.groups[group]

  /** Restarts s1, which has group 1 and the controller, with a cluster file in which this server is group 2. */
  const giveNumberTo = async (id: string): Promise<void> => {
    const servers = { s1: cluster.ports["s1"], [id]: cluster.ports[id] }
    const timing = { electionTimeout: { min: 150, max: 300 }, heartbeatInterval: 50 }
    for (const one of ["s1", id])
      cluster.configure(one, { servers, shards: 2, groups: { 1: ["s1"], 2: [id] }, ...timing })
    await first!.end()
    first!.start()
  }
  /** A request whose outcome was unknown is refused when it is repeated, if it was done. */
  const change = (type: string, ...groups: ReadonlyArray<number>): Promise<unknown> =>
    until(`the ${type}`, () => {
      const request = {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify({ type, groups })
      }
      return fetch(urlOf("s1", "/wish"), request).then(({ status }) => status === 200 || status === 409, () => false)
    })

  await giveNumberTo("s2")
  former!.start()
  await change("join", 1, 2)
  const client = cluster.client()
  onTestFinished(() => client.close())
  const keys = ["a", "b", "c", "d"]
  for (const key of keys) await client.put(key, key)

  await former!.end()
  await giveNumberTo("s3")
  successor!.start()
  await until("the refusal", async () => (await groupAt("s3", 2))?.refusal?.includes("has started empty") === true)
  expect((await groupAt("s3", 2))!.has).toEqual([])
  expect((await fetch(urlOf("s3", "/health"))).status).toBe(503)
  expect(await cluster.admin("status")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("group 2 has started empty")
  })
  await successor!.end()

  await giveNumberTo("s2")
  former!.start()
  await change("leave", 2)
  await until("the migration", async () => (await groupAt("s1", 1))?.has.length === 2)
  await former!.end()

  await giveNumberTo("s3")
  successor!.start()
  await until("the skip", async () => (await groupAt("s3", 2))?.config === 2)
  expect((await groupAt("s3", 2))!.has).toEqual([])
  await change("join", 2)
  await until("the successor's shard", async () => (await groupAt("s3", 2))?.has.length === 1)
  expect(await Promise.all(keys.map((key) => client.get(key)))).toEqual(keys)
})
