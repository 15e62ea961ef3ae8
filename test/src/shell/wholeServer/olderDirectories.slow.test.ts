// Goal: directories of 0.9.2, whose logs have no origin, keep their keys and members. Method: real processes, on the samples
// in `release-0.9.2`, which must never be regenerated, and on what that release, from the git history, writes.
import { expect, test } from "vitest"
import { main } from "../../../support/Program.ts"
import { EditableCluster, joining, olderProgram, passive, runningCluster, withoutOrigins } from "./EditableCluster.ts"
import { hasRelease } from "./OlderRelease.ts"

const two = ["s1", "s2"]
const three = [...two, "s3"]
const four = [...three, "s4"]

/** Release 0.9.2 is built from the git history, which a shallow clone lacks. */
const withHistory = test.skipIf(!hasRelease(withoutOrigins))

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

withHistory.for([
  { storage: "file", added: "its file still omits that server" },
  { storage: "sqlite", added: "its file lists that server" }
])(
  "a sharded cluster with snapshots and an added server is upgraded: $added",
  async ({ added, storage }) => {
    const fields = { storage, shards: 4, groups: { 1: three, 2: three }, controller: three }
    const cluster = await runningCluster(three, fields, olderProgram())
    await cluster.admin("snapshot")
    await cluster.startUnlisted("s4")
    await cluster.admin("add", "s4", "--group", "1", ...cluster.addressFlagsOf("s4"))
    const isListed = added === "its file lists that server"
    if (isListed) cluster.list(four, { ...fields, groups: { 1: four, 2: three } })
    const flagsOfAdded = ["--join", ...isListed ? [] : cluster.addressFlagsOf("s4")]

    await cluster.write("s1")
    await cluster.stop()
    await Promise.all([
      cluster.start(three, { program: main() }),
      cluster.start(["s4"], { program: main(), flags: flagsOfAdded })
    ])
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
  }
)

/** Under 0.9.2, the list is edited, and s1 wins the election, so no key is lost. */
const editList = async (cluster, ids, fields, group) => {
  const program = olderProgram()
  await cluster.stop()
  cluster.list(ids, fields)
  await Promise.all([cluster.start(["s1"], { program }), cluster.start(ids.slice(1), { ...passive, program })])
  await cluster.leader(["s1"], group)
  await cluster.write("s1")
  await cluster.healthy(ids)
}

const upgrade = async (cluster, ids) => {
  await cluster.stop()
  await cluster.start(ids, { program: main() })
}

withHistory.for([
  { kind: "unsharded", hasSnapshot: false },
  { kind: "unsharded", hasSnapshot: true },
  { kind: "sharded", hasSnapshot: false },
  { kind: "sharded", hasSnapshot: true }
])("a cluster that has grown by an edit under 0.9.2 keeps its new members: %j", async ({ hasSnapshot, kind }) => {
  const group = kind === "sharded" ? 1 : undefined
  const fieldsOf = (ids) => group === undefined ? {} : { shards: 2, groups: { 1: ids } }
  const cluster = await runningCluster(["s1"], fieldsOf(["s1"]), olderProgram())
  await editList(cluster, three, fieldsOf(three), group)
  if (hasSnapshot) await cluster.admin("snapshot")
  await upgrade(cluster, three)
  await cluster.write("s1")
  await cluster.healthy(three)
  for (const id of three) {
    expect(await cluster.statusOf(id, group)).toMatchObject({ origin: three, configuration: { voters: [three] } })
  }
  await cluster.stop(["s1"])
  await cluster.expectKeys(["s2", "s3"])
})

withHistory("a server whose snapshot precedes an edit under 0.9.2 is refused, until its disk is replaced", async () => {
  const cluster = await runningCluster(four, {}, olderProgram())
  await fetch(`http://${cluster.addressesOf("s3").http}/snapshot`, { method: "POST" })
  await cluster.until("s3", "to have a snapshot", async () => (await cluster.statusOf("s3")).snapshotIndex > 0)
  await editList(cluster, three)
  expect((await cluster.statusOf("s3")).configuration.voters).toEqual([four])
  await upgrade(cluster, three)
  await cluster.logged("s3", "configuration mismatch")
  await cluster.expectKeys(two)

  await cluster.stop(["s3"])
  cluster.moveDataAway("s3")
  await cluster.start(["s3"], { program: main() })
  await cluster.admin("replace", "s3")
  await cluster.healthy(three)
  await cluster.expectKeys(three)
})
