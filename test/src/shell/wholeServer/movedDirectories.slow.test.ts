// Goal: a moved directory waits for the members in its own log, so a cluster serves after "Change all addresses" in
// docs/run/members.md. Method: real processes, whose directories are replaced by copies, and which get new ports.
import { describe, expect, test } from "vitest"
import { type EditableCluster, joining, runningCluster } from "./EditableCluster.ts"

const three = ["s1", "s2", "s3"]
const four = [...three, "s4"]

/** Steps 1 and 2 of "Change all addresses". */
const moveAll = async (cluster: EditableCluster, ids: ReadonlyArray<string>, fields: object = {}): Promise<void> => {
  await cluster.stop()
  await cluster.changeAddresses()
  for (const id of ids) cluster.copyData(id)
  cluster.list(ids, { ...fields, overrideAddresses: true })
}

const addFourth = async (cluster: EditableCluster, ...flags: ReadonlyArray<string>): Promise<void> => {
  await cluster.startUnlisted("s4")
  await cluster.admin("add", "s4", ...flags, ...cluster.addressFlagsOf("s4"))
  await cluster.write("s4")
}

const expectFourToServe = async (cluster: EditableCluster): Promise<void> => {
  await Promise.all([cluster.start(three), cluster.start(["s4"], joining)])
  await cluster.expectKeys(four)
  await cluster.healthy(four)
}

describe("all directories move to new addresses, and serve", () => {
  test("after a server was removed", async () => {
    const cluster = await runningCluster(three)
    await cluster.admin("remove", "s3")
    await cluster.write("s1")
    const remaining = ["s1", "s2"]
    await moveAll(cluster, remaining)
    await cluster.start(remaining)
    await cluster.expectKeys(remaining)
  })

  test("after a server was added, which keeps --join; the log then stores the new addresses", async () => {
    const cluster = await runningCluster(three)
    await addFourth(cluster)
    await moveAll(cluster, four)
    await expectFourToServe(cluster)
    for (const id of four) await cluster.admin("add", id, ...cluster.addressFlagsOf(id))
    await cluster.stop()
    await expectFourToServe(cluster.list(four))
  })

  test("after a server was added to a group, and keeps --join", async () => {
    const fields = { shards: 2, groups: { 1: three }, controller: three }
    const cluster = await runningCluster(three, fields)
    await addFourth(cluster, "--group", "1")
    await moveAll(cluster, four, { ...fields, groups: { 1: four } })
    await expectFourToServe(cluster)
  })

  test.for([
    { kind: "unsharded", fields: {} },
    { kind: "sharded", fields: { shards: 2, groups: { 1: three } } }
  ])("after a disk was replaced: $kind", async ({ fields }) => {
    const cluster = await runningCluster(three, fields)
    await cluster.stop(["s2"])
    cluster.moveDataAway("s2")
    await cluster.start(["s2"])
    await cluster.admin("replace", "s2")
    await cluster.healthy(three)
    await moveAll(cluster, three, fields)
    await cluster.start(three)
    await cluster.expectKeys(three)
    await cluster.healthy(three)
  })
})

test("the moved directory of an added server waits for a member that is down", async () => {
  const cluster = await runningCluster(three)
  await addFourth(cluster)
  await cluster.stop(["s4"])
  await cluster.stop(["s3"])
  cluster.copyData("s4")
  await cluster.startUnlisted("s4")
  const waitsFor = async () => (await cluster.statusOf("s4"))?.waitsFor ?? []
  await cluster.until("s4", "to meet s1 and s2", async () => (await waitsFor()).every((id) => id === "s3"))
  expect(await waitsFor()).toEqual(["s3"])
  expect(await cluster.isHealthy("s4")).toBe(false)
  await cluster.start(["s3"])
  await cluster.healthy(four)
  await cluster.expectKeys(["s4"])
})

test("a moved directory does not wait for the retired servers of a group that it has left", async () => {
  const cluster = await runningCluster(["s1", "s2"], { groups: { 1: ["s1"], 2: ["s1", "s2"] } })
  await cluster.startUnlisted("s3")
  await cluster.admin("add", "s3", "--group", "2", ...cluster.addressFlagsOf("s3"))
  await cluster.admin("leave", "2")
  await cluster.until("s1", "to serve all shards", async () => (await cluster.statusOf("s1", 1))?.has.length === 10)
  await cluster.stop()
  await cluster.changeAddresses()
  cluster.copyData("s1")
  await cluster.list(["s1"], { groups: { 1: ["s1"] }, overrideAddresses: true }).start(["s1"])
  await cluster.expectKeys(["s1"])
})
