// Goal: an edit of the servers in a cluster file changes no voter and loses no key, and the procedures in which that list
// changes still work. Method: real processes, restarted with edited files, and samples of 0.9.2.
import { describe, expect, test } from "vitest"
import { EditableCluster, joining, machineProgram, passive, runningCluster, singleServer } from "./EditableCluster.ts"
import type { Group } from "./EditableCluster.ts"

type Ids = ReadonlyArray<string>

const two = ["s1", "s2"]
const three = [...two, "s3"]
const four = [...three, "s4"]
const five = [...four, "s5"]

const keptVoters = "and keeps those voters"

/** The server has warned that its file lists other voters than its log began with, and has kept those of the log. */
const expectKeptVoters = async (
  cluster: EditableCluster,
  id: string,
  { group, listed, origin }: { readonly listed: Ids; readonly origin: Ids; readonly group?: Group }
): Promise<void> => {
  const directory = cluster.dataOf(id) + (group === undefined ? "" : `/groups/${group}`)
  const start = `the cluster file lists ${listed.join(", ")}, `
    + `but the log in ${directory} began with ${origin.join(", ")}, ${keptVoters}`
  await cluster.logged(id, start)
  expect(cluster.logOf(id).split("\n").find((line) => line.includes(start))).toContain("admin add")
  await expectVoters(cluster, id, { group, origin, voters: origin })
}

const expectVoters = async (
  cluster: EditableCluster,
  id: string,
  { group, origin, voters }: { readonly origin: Ids; readonly voters: Ids; readonly group?: Group | undefined }
): Promise<void> => {
  await cluster.until(id, "to report its voters", async () => (await cluster.statusOf(id, group)) !== undefined)
  expect(await cluster.statusOf(id, group)).toMatchObject({ origin, configuration: { voters: [voters] } })
}

/** A server of the old log refuses these new servers, which wait without an entry. */
const expectWaiting = async (cluster: EditableCluster, ids: Ids): Promise<void> => {
  for (const id of ids) {
    const isRefused = () => cluster.logOf(id).includes(`refused: \\"${id}\\" is not a member of this cluster`)
    await cluster.until(id, "to be refused, or to serve", async () => isRefused() || await cluster.isHealthy(id))
  }
  await cluster.expectNoDenial(ids)
  for (const id of ids) expect(await cluster.statusOf(id)).toMatchObject({ leader: null, lastIndex: 0 })
}

/** Restarts the original servers with their original file. They must serve every key, without a warning. */
const undoEdit = async (cluster: EditableCluster, ids: Ids, fields?: object): Promise<void> => {
  await cluster.kill()
  await cluster.list(ids, fields).start(ids)
  await cluster.expectKeys(ids)
  for (const id of ids) expect(cluster.logOf(id)).not.toContain(keptVoters)
  cluster.expectNoFailure()
}

/** Stops three servers, so that s1 lacks the latest keys. */
const leaveFirstBehind = async (cluster: EditableCluster, end: "stop" | "kill" = "stop"): Promise<void> => {
  await cluster[end](["s1"])
  await cluster.write("s2")
  await cluster[end]()
}

const growToThree = async (cluster: EditableCluster): Promise<void> => {
  cluster.list(three)
  await Promise.all([cluster.start(["s1"], passive), cluster.start(["s2", "s3"])])
  await expectWaiting(cluster, ["s2", "s3"])
  await expectKeptVoters(cluster, "s1", { listed: three, origin: ["s1"] })
  await undoEdit(cluster, ["s1"])
}

const shrinkToOne = async (cluster: EditableCluster): Promise<void> => {
  await cluster.list(["s1"]).start(["s1"])
  await cluster.expectNoDenial(["s1"])
  await expectKeptVoters(cluster, "s1", { listed: ["s1"], origin: three })
  expect(await cluster.isHealthy("s1")).toBe(false)
  await undoEdit(cluster, three)
}

describe("a log keeps its voters and its keys when the file is edited", () => {
  test("from one server to three", async () => growToThree(await singleServer()))

  test("from three servers to one that is behind", async () => {
    const cluster = await runningCluster(three)
    await leaveFirstBehind(cluster)
    await shrinkToOne(cluster)
  })

  test("from three servers to five, after a kill, with sqlite", async () => {
    const fields = { storage: "sqlite" }
    const cluster = await runningCluster(three, fields)
    await leaveFirstBehind(cluster, "kill")
    cluster.list(five, fields)
    await Promise.all([cluster.start(["s2"], passive), cluster.start(["s1", "s4", "s5"])])
    await expectWaiting(cluster, ["s4", "s5"])
    await cluster.expectNoDenial(["s1"])
    for (const id of two) await expectKeptVoters(cluster, id, { listed: five, origin: three })
    await undoEdit(cluster, three, fields)
  })

  test("to other names for two of three servers, which start empty", async () => {
    const cluster = await runningCluster(three)
    await leaveFirstBehind(cluster)
    const renamed = ["s1", "s4", "s5"]
    await cluster.list(renamed).start(renamed)
    await expectWaiting(cluster, ["s4", "s5"])
    await cluster.expectNoDenial(["s1"])
    await expectKeptVoters(cluster, "s1", { listed: renamed, origin: three })
    await undoEdit(cluster, three)
  })

  test("from a group of three to one server that is behind", async () => {
    const fields = { shards: 2, groups: { 1: three }, controller: three }
    const cluster = await runningCluster(three, fields)
    await leaveFirstBehind(cluster)
    await cluster.list(three, { ...fields, groups: { 1: ["s1"] } }).start(three)
    await cluster.leader(three, "controller")
    await cluster.expectNoDenial(three)
    await expectKeptVoters(cluster, "s1", { listed: ["s1"], origin: three, group: 1 })
    for (const id of ["s2", "s3"]) expect(await cluster.statusOf(id, 1)).toBeUndefined()
    await undoEdit(cluster, three, fields)
  })

  test("from a group of one, which has a snapshot, to three with the servers of another group", async () => {
    const others = ["s2", "s3"]
    const fields = { shards: 2, groups: { 1: ["s1"], 2: others }, controller: others, maxRaftStateBytes: 300 }
    const cluster = await runningCluster(three, fields)
    await cluster.write("s1", 28)
    await cluster.until("s1", "to take a snapshot", async () => (await cluster.statusOf("s1", 1))!.snapshotIndex > 0)
    const { term } = (await cluster.statusOf("s1", 1))!
    await cluster.stop()
    cluster.list(three, { ...fields, groups: { 1: three, 2: others } })
    // Each restart elects a leader of the new log, until that log has a later term than the log of s1.
    for (let otherTerm = 0; otherTerm <= term;) {
      await cluster.kill()
      await cluster.start(others)
      otherTerm = (await cluster.statusOf(await cluster.leader(others, 1), 1))!.term
    }
    await cluster.start(["s1"])
    await cluster.leader(["s1"], 1)
    await cluster.expectNoDenial(three)
    await expectKeptVoters(cluster, "s1", { listed: three, origin: ["s1"], group: 1 })
    await undoEdit(cluster, three, fields)
  })

  test("from three servers of a user's machine to one that is behind, after a kill", async () => {
    const cluster = await runningCluster(three, {}, machineProgram)
    await leaveFirstBehind(cluster, "kill")
    await shrinkToOne(cluster)
  })

  test("from three servers to two, so admin alone refuses the one that is behind", async () => {
    const cluster = await runningCluster(three)
    await leaveFirstBehind(cluster)
    const { code, stderr } = await cluster.list(two).run("admin", "alone", "s1", "--data", cluster.dataOf("s1"))
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("s1, s2, s3") })
    await undoEdit(cluster, three)
  })

  test("from one server to three, after an upgrade from 0.9.2 and a write", async () => {
    const cluster = await EditableCluster.ofSample("single", 12)
    await cluster.list(["s1"]).start(["s1"])
    await cluster.write("s1")
    await cluster.kill()
    await growToThree(cluster)
  })

  test("to more servers, to fewer and to another name, and the cluster then grows as the warning says", async () => {
    const cluster = await runningCluster(three)
    for (const listed of [five, two, ["s1", "s2", "s6"]]) {
      await cluster.stop()
      await cluster.list(listed).start(listed)
      const old = listed.filter((id) => three.includes(id))
      await expectWaiting(cluster, listed.filter((id) => !old.includes(id)))
      for (const id of old) await expectKeptVoters(cluster, id, { listed, origin: three })
      await cluster.write("s2")
      await cluster.expectKeys(old)
    }

    await cluster.stop()
    const added = ["s4", "s5"]
    for (const id of added) cluster.moveDataAway(id)
    cluster.list(five)
    await Promise.all([cluster.start(three), cluster.start(added, joining)])
    for (const id of added) await cluster.admin("add", id)
    await cluster.healthy(five)
    await cluster.stop(two)
    await cluster.write("s5")
    await cluster.expectKeys(["s3", ...added])
    for (const id of added) await expectVoters(cluster, id, { origin: three, voters: five })
    await cluster.start(two)
    await cluster.expectKeys(two)
    for (const id of two) expect(cluster.logOf(id)).not.toContain(keptVoters)
    cluster.expectNoFailure()
  })
})

describe("the list of servers may change in an ordinary procedure", () => {
  test("the file lists s4 in advance, s2 restarts after a crash, and s4 is added", async () => {
    const cluster = await runningCluster(three)
    await cluster.list(four).kill(["s2"])
    await Promise.all([cluster.start(["s2"]), cluster.start(["s4"], joining)])
    await expectKeptVoters(cluster, "s2", { listed: four, origin: three })
    await cluster.admin("add", "s4")
    await cluster.healthy(four)
    await cluster.expectKeys(four)
    for (const id of four) expect(await cluster.statusOf(id)).toMatchObject({ origin: three })
  })

  test("a server is down while s4 is added, and returns with the new file", async () => {
    const cluster = await runningCluster(three)
    await cluster.stop(["s3"])
    await cluster.list(four).start(["s4"], joining)
    await cluster.admin("add", "s4")
    await cluster.start(["s3"])
    await cluster.stop(["s1"])
    await cluster.write("s3")
    await cluster.expectKeys(["s3"])
    await expectVoters(cluster, "s3", { origin: three, voters: four })
  })

  test("a mistyped list is corrected after the first start", async () => {
    const cluster = await EditableCluster.make()
    await cluster.list(["s1", "s2", "s4"]).start(two)
    await cluster.stop()
    await cluster.list(three).start(three)
    await cluster.write("s3")
    await cluster.healthy(three)
    for (const id of three) {
      await expectVoters(cluster, id, { origin: three, voters: three })
      expect(cluster.logOf(id)).not.toContain(keptVoters)
    }
  })

  test("a group leaves, and another server reuses its number", async () => {
    const cluster = await runningCluster(["s1"], { shards: 2, groups: { 1: ["s1"], 2: ["s1"] } })
    await cluster.admin("leave", "2")
    await cluster.expectKeys(["s1"])
    await cluster.admin("status")
    await cluster.stop()
    await cluster.list(two, { shards: 2, groups: { 1: ["s1"], 2: ["s2"] } }).start(two)
    await cluster.admin("join", "2")
    await cluster.healthy(two)
    await cluster.write("s2")
    await cluster.expectKeys(two)
    await expectVoters(cluster, "s2", { origin: ["s2"], voters: ["s2"], group: 2 })
    expect(await cluster.statusOf("s1", 2)).toBeUndefined()
  })

  test("s4 is added to group 1, and all restart with a new file that has no field controller", async () => {
    const cluster = await EditableCluster.make({ shards: 2 })
    cluster.list(three, { groups: { 1: two, 2: ["s3"] } })
    await Promise.all([cluster.start(three), cluster.startUnlisted("s4")])
    await cluster.admin("join", "1")
    await cluster.write("s1")
    await cluster.admin("add", "s4", "--group", "1", ...cluster.addressFlagsOf("s4"))
    await cluster.stop()
    cluster.list(four, { groups: { 1: [...two, "s4"], 2: ["s3"] } })
    await Promise.all([cluster.start(three), cluster.start(["s4"], joining)])
    await cluster.admin("join", "2")
    await cluster.expectKeys(four)
    await expectVoters(cluster, "s1", { origin: two, voters: two, group: "controller" })
    expect(cluster.logOf("s1")).not.toContain("configuration mismatch")
  })

  test("a backup of one server is restored to three", async () => {
    const cluster = await singleServer()
    expect(await cluster.run("admin", "backup", "saved", "--data", cluster.dataOf("s1"))).toMatchObject({ code: 0 })
    cluster.list(three).moveDataAway("s1")
    const restored = await cluster.run("restore", "saved", "--cluster", "lockstep.json", "--data", "data")
    expect(restored).toMatchObject({ code: 0 })
    await cluster.start(["s2", "s3"])
    await cluster.expectKeys(["s2", "s3"])
  })

  test("a server is upgraded with a wrong list, which is then corrected", async () => {
    const cluster = await EditableCluster.ofSample("two", 12)
    await cluster.list(two).start(["s1"])
    await cluster.list(three).start(["s2"])
    await cluster.logged("s2", "configuration mismatch")
    await cluster.stop(["s2"])
    await cluster.list(two).start(["s2"])
    await cluster.write("s2")
    expect(cluster.logOf("s2")).not.toContain(keptVoters)
    await cluster.expectKeys(two)
  })

  test("a user's machine restarts with a longer list, and s2 is added", async () => {
    const cluster = await runningCluster(["s1"], {}, machineProgram)
    await cluster.list(two).kill()
    await Promise.all([cluster.start(["s1"]), cluster.start(["s2"], joining)])
    await cluster.expectKeys(["s1"])
    await expectKeptVoters(cluster, "s1", { listed: two, origin: ["s1"] })
    await cluster.admin("add", "s2")
    await cluster.expectKeys(["s2"])
    expect(await cluster.statusOf("s2")).toMatchObject({ origin: ["s1"] })
  })
})

// 0.9.3 wrote the first twelve keys of each sample and its origin, and 0.9.2 then wrote six more.
test.for([
  { kind: "file", fields: {} },
  { kind: "sqlite", fields: { storage: "sqlite", maxRaftStateBytes: 300 } },
  { kind: "sharded", fields: { shards: 2, groups: { 1: three, 2: ["s3"] } } }
])("directories that were rolled back from 0.9.3 to 0.9.2 serve after an upgrade: $kind", async ({ fields, kind }) => {
  const cluster = await EditableCluster.ofSample(`rolled-back-${kind}`, 18)
  await cluster.list(three, fields).start(three)
  await cluster.write("s2")
  await cluster.expectKeys(three)
  await cluster.healthy(three)
  cluster.expectNoFailure()
})

test.for(["no snapshot", "a snapshot"])(
  "a server of group 2 is added to group 1, whose list is the controller's default, and the file is updated: %s",
  async (state) => {
    const cluster = await runningCluster(three, { groups: { 1: two, 2: ["s3"] } })
    await cluster.admin("add", "s3", "--group", "1")
    if (state === "a snapshot") await cluster.admin("snapshot")
    cluster.list(three, { groups: { 1: three, 2: ["s3"] } })
    for (const id of three) {
      await cluster.stop([id])
      await cluster.start([id])
    }
    await cluster.healthy(three)
    await cluster.admin("leave", "2")
    await cluster.expectKeys(three)
    expect((await cluster.statusOf("s1", "controller"))!.configuration.voters).toEqual([two])
  }
)
