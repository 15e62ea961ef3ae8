// Goal: directories of 0.9.2, whose logs have no origin, keep their keys and members. Method: real processes, on the samples
// in `release-0.9.2`, which must never be regenerated.
import { expect, test } from "vitest"
import { EditableCluster, joining } from "./EditableCluster.ts"

const two = ["s1", "s2"]
const three = [...two, "s3"]
const four = [...three, "s4"]

/** A sample has the keys from `key0` on, each with its name as its value. */
const expectSampleKeys = async (cluster, id, count) => {
  await cluster.healthy([id])
  for (const key of Array.from({ length: count }, (_, n) => `key${n}`)) {
    let reply
    await cluster.until(id, `to serve ${key}`, async () => (reply = await cluster.ask(id, "GET", key))?.startsWith("$"))
    expect(reply).toBe(`$${key.length}\r\n${key}\r\n`)
  }
}

/** `voters` has the voters of each group, which each of them must report. */
const expectMembers = async (cluster, voters) => {
  for (const [group, ids] of Object.entries(voters)) {
    for (const id of ids) {
      await cluster.until(id, `to follow in ${group}`, async () => Boolean((await cluster.statusOf(id, group))?.leader))
      expect((await cluster.statusOf(id, group)).configuration.voters, `${group} on ${id}`).toEqual([ids])
    }
  }
}

test("the sample of a single server without a snapshot serves, and gets its origin", async () => {
  const cluster = await EditableCluster.ofSample("single")
  await cluster.list(["s1"]).start(["s1"])
  await expectSampleKeys(cluster, "s1", 12)
  expect(await cluster.statusOf("s1")).toMatchObject({ origin: ["s1"], snapshotIndex: 0 })
})

// In the sample, s3 was added to group 1. Each log has a snapshot, and the last six keys are in the entries after it.
test("the sample of a sharded cluster with an added server serves at new addresses, with its members", async () => {
  const cluster = await EditableCluster.ofSample("sharded")
  cluster.list(three, { shards: 2, groups: { 1: three, 2: ["s2"] }, controller: two, overrideAddresses: true })
  await Promise.all([cluster.start(two), cluster.start(["s3"], joining)])
  for (const id of three) await expectSampleKeys(cluster, id, 18)
  await expectMembers(cluster, { 1: three, 2: ["s2"], controller: two })
})

// In the samples, s4 was added to group 1 after a snapshot. The logs have the addresses of that time.
test.for([
  { storage: "file", added: "its file still omits that server" },
  { storage: "sqlite", added: "its file lists that server" }
])("a sharded cluster with snapshots and an added server is upgraded: $added", async ({ added, storage }) => {
  const cluster = await EditableCluster.ofSample(`added-${storage}`, 18)
  const ids = added === "its file lists that server" ? four : three
  cluster.list(ids, { storage, shards: 4, groups: { 1: ids, 2: three }, controller: three, overrideAddresses: true })
  await Promise.all([cluster.start(three), ids === four ? cluster.start(["s4"], joining) : cluster.startUnlisted("s4")])
  if (ids === three) await cluster.admin("add", "s4", "--group", "1", ...cluster.addressFlagsOf("s4"))
  for (const id of four) {
    await cluster.admin("transfer", id)
    await cluster.admin("snapshot")
    await cluster.write(id, 4)
  }
  await cluster.expectKeys(four)
  await expectMembers(cluster, { 1: four, 2: three, controller: three })
  // Group 1 has had a membership change under 0.9.2, so it gets no origin.
  expect(await cluster.statusOf("s4", 1)).not.toHaveProperty("origin")
  expect(await cluster.statusOf("s1", 2)).toMatchObject({ origin: three })
  cluster.expectNoFailure()
})

// In the samples, s2 and s3 were written into the file of s1. s1 won the next election, so no key was lost.
test.for(["unsharded", "unsharded-snapshot", "sharded", "sharded-snapshot"])(
  "a cluster that has grown by an edit under 0.9.2 keeps its new members: %s",
  async (kind) => {
    const group = kind.startsWith("sharded") ? 1 : undefined
    const cluster = await EditableCluster.ofSample(`grown-${kind}`, 18)
    await cluster.list(three, group === undefined ? {} : { shards: 2, groups: { 1: three } }).start(three)
    await cluster.write("s1")
    await cluster.healthy(three)
    for (const id of three)
      expect(await cluster.statusOf(id, group)).toMatchObject({ origin: three, configuration: { voters: [three] } })
    await cluster.stop(["s1"])
    await cluster.expectKeys(["s2", "s3"])
  }
)

// In the sample, s3 took a snapshot with four voters, and s4 was then deleted from the file.
test("a server whose snapshot precedes an edit under 0.9.2 is refused, until its disk is replaced", async () => {
  const cluster = await EditableCluster.ofSample("shrunk", 18)
  await cluster.list(three).start(three)
  await cluster.logged("s3", "configuration mismatch")
  await cluster.expectKeys(two)

  await cluster.stop(["s3"])
  cluster.moveDataAway("s3")
  await cluster.start(["s3"])
  await cluster.admin("replace", "s3")
  await cluster.healthy(three)
  await cluster.expectKeys(three)
})
