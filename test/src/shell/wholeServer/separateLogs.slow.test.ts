// Goal: two logs with different origins never mix, the operator sees them and has a way out, and no member of a healthy
// cluster is refused. Method: real processes, of which some begin a second log after an edit of the cluster file.
import { describe, expect, test } from "vitest"
import { EditableCluster, joining, passive, runningCluster, singleServer } from "./EditableCluster.ts"
import type { Group } from "./EditableCluster.ts"

const two = ["s1", "s2"]
const three = [...two, "s3"]
const four = [...three, "s4"]
const five = [...four, "s5"]
const newServers = five.slice(1)

const layout = { shards: 2, groups: { 1: ["s1"], 2: ["s2", "s3"] } }
const withController = { ...layout, controller: ["s2", "s3"] }
const widenedGroups = { 1: three, 2: ["s2", "s3"] }

/** All logs begin with the same empty entry, so two logs differ from this index on. */
const secondEntry = 2

/** s1 has the keys. Four new servers begin a log under a list without s1, and then all are listed. Both logs have a leader. */
const fourBesideOne = async (): Promise<EditableCluster> => {
  const cluster = await singleServer()
  await cluster.list(newServers).start(["s3", "s4", "s5"], passive)
  await cluster.start(["s2"])
  await cluster.leader(["s2"], undefined, secondEntry)
  await cluster.list(five).start(["s1"])
  await cluster.leader(["s1"])
  return cluster
}

/** Group 1 has keys on s1, which is stopped. The file adds s2 and s3 to that group, and they begin a log without s1. */
const widenedGroup = async (): Promise<EditableCluster> => {
  const cluster = await runningCluster(three, withController)
  await cluster.stop()
  cluster.list(three, { ...withController, groups: widenedGroups })
  // Only s2 starts elections, so both logs begin in term 1. The other groups may have no leader until a restart.
  await cluster.start(["s3"], passive)
  await cluster.start(["s2"])
  await cluster.leader(["s2"], 1, secondEntry)
  return cluster
}

const snapshotNewLog = async (cluster: EditableCluster): Promise<void> => {
  // The command fails for s1, which is stopped.
  await cluster.run("admin", "snapshot")
  await cluster.until("s2", "to take a snapshot", async () => (await cluster.statusOf("s2", 1))!.snapshotIndex > 0)
}

/** s1 runs, and has the keys. The other server is stopped, and has a log from a start with a file that lists only it. */
const besideStray = async (id: string): Promise<EditableCluster> => {
  const cluster = await singleServer()
  await cluster.list([id]).start([id])
  for (const key of ["stray1", "stray2"]) await cluster.set(id, key)
  await cluster.stop()
  await cluster.list(["s1"]).start(["s1"])
  return cluster
}

/** `admin add` makes the server a learner, and stops. The server takes no entry, and the leader keeps every key. */
const expectAddToStop = async (cluster: EditableCluster, id: string, leader: string, group?: Group): Promise<void> => {
  await cluster.leader([leader], group)
  const wayOut = group === undefined ? `admin replace ${id}` : "add a server with a new name"
  for (const code of [3, 2]) {
    const result = await cluster.run("admin", "add", id, ...group === undefined ? [] : ["--group", `${group}`])
    expect(result).toMatchObject({ code, stderr: expect.stringContaining(`${id} has another log: `) })
    expect(result.stderr).toContain(wayOut)
  }
  await cluster.logged(id, `${id} ignores ${leader}, which has another log`)
  expect(await cluster.statusOf(leader, group)).toMatchObject({
    configuration: { voters: [[leader]], learners: [id] },
    matchIndex: { [id]: 0 }
  })
  await cluster.expectNoDenial([id])
  await cluster.expectKeys([leader])
  cluster.expectNoFailure()
}

/** The cluster works, and a server with a new name can join group 1 and lead it. */
const expectGroupToGrow = async (cluster: EditableCluster): Promise<void> => {
  await cluster.admin("status")
  await cluster.expectKeys(three)
  await cluster.startUnlisted("s4")
  await cluster.admin("add", "s4", "--group", "1", ...cluster.addressFlagsOf("s4"))
  await cluster.admin("transfer", "s4", "--group", "1")
  await cluster.write("s4")
  await cluster.expectKeys(four)
  expect(await cluster.statusOf("s4", 1)).toMatchObject({ origin: ["s1"], configuration: { voters: [["s1", "s4"]] } })
  await cluster.admin("status")
  cluster.expectNoFailure()
}

describe("a server with another log is not added", () => {
  test("after an edit that widened its group was undone", async () => {
    const cluster = await widenedGroup()
    await cluster.stop()
    await cluster.list(three, withController).start(three)
    await cluster.expectKeys(three)
    await expectAddToStop(cluster, "s2", "s1", 1)
  })

  test("after it began a log with three other new servers", async () => {
    const cluster = await fourBesideOne()
    await cluster.stop()
    await Promise.all([cluster.list(["s1"]).start(["s1"]), cluster.startUnlisted("s2")])
    await cluster.list(two).write("s1")
    await expectAddToStop(cluster, "s2", "s1")
    expect(await cluster.statusOf("s2")).toMatchObject({ origin: newServers })
  })

  test("after it ran alone", async () => {
    const cluster = await besideStray("s2")
    await cluster.list(two).start(["s2"], joining)
    await expectAddToStop(cluster, "s2", "s1")
    expect(await cluster.statusOf("s2")).toMatchObject({ origin: ["s2"] })
  })

  test("after it ran alone, although the cluster's first server was removed", async () => {
    const cluster = await besideStray("s3")
    await cluster.list(three).start(["s2", "s3"], joining)
    await cluster.admin("add", "s2")
    await cluster.admin("remove", "s1")
    await cluster.stop(["s1"])
    await expectAddToStop(cluster, "s3", "s2")
    expect(await cluster.statusOf("s2")).toMatchObject({ origin: ["s1"] })
  })
})

describe("two logs of one group do not mix", () => {
  test("when the edit stays, and a server of the new log becomes a learner of the old one", async () => {
    const cluster = await widenedGroup()
    await cluster.stop()
    // The new log has no leader, so the command goes to s1.
    await Promise.all([cluster.start(["s1"]), cluster.start(["s2", "s3"], passive)])
    await cluster.leader(["s1"], 1)
    await cluster.run("admin", "add", "s2", "--group", "1", "--learner")
    expect(await cluster.statusOf("s1", 1)).toMatchObject({ configuration: { voters: [["s1"]], learners: ["s2"] } })
    await cluster.stop(["s2", "s3"])
    await cluster.start(["s2", "s3"])
    await cluster.logged("s2", "s2 ignores s1, which has another log: ")
    await cluster.logged("s1", "s1 ignores s2, which has another log: ")
    await cluster.expectNoDenial(three)
    await cluster.expectKeys(["s1"])
    expect(await cluster.statusOf("s1", 1)).toMatchObject({ role: "leader", origin: ["s1"], matchIndex: { s2: 0 } })
    expect(await cluster.statusOf("s2", 1)).toMatchObject({ origin: three })
    cluster.expectNoFailure()
  })

  test("when the new log has a snapshot, and the edit is undone", async () => {
    const cluster = await widenedGroup()
    await snapshotNewLog(cluster)
    await cluster.stop()
    await cluster.list(three, withController).start(["s2", "s3"])
    await cluster.leader(["s2", "s3"], 2)
    // If the new log still runs, it gets a leader before s1 starts.
    if (await cluster.statusOf("s2", 1) !== undefined) await cluster.leader(["s2", "s3"], 1)
    await cluster.start(["s1"])
    await cluster.expectKeys(three)
    cluster.expectNoFailure()
  })

  test("when the servers of two groups are swapped, and admin join follows", async () => {
    const fields = { shards: 2, groups: { 1: ["s1"], 2: ["s2"] } }
    const cluster = await runningCluster(two, fields)
    await cluster.stop()
    await cluster.list(two, { ...fields, groups: { 1: ["s2"], 2: ["s1"] } }).start(two)
    for (const id of two) await cluster.leader([id], "controller")
    const { code, stderr } = await cluster.run("admin", "join", "1", "2")
    await cluster.expectNoDenial(two)
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining("the servers have separate logs: ") })
    await cluster.stop()
    await cluster.list(two, fields).start(two)
    await cluster.expectKeys(two)
    cluster.expectNoFailure()
  })
})

test("a server that the file omits from a group does not serve its log without a snapshot", async () => {
  const cluster = await widenedGroup()
  await cluster.stop()
  await cluster.list(three, withController).start(["s2", "s3"])
  await cluster.leader(["s2", "s3"], 2)
  for (const id of ["s2", "s3"]) expect(await cluster.statusOf(id, 1)).toBeUndefined()
})

describe("the way out", () => {
  test("a separate log with a snapshot outlives the old list, and ends with the next membership change", async () => {
    const cluster = await widenedGroup()
    await snapshotNewLog(cluster)
    await cluster.stop()
    await cluster.list(three, withController).start(three)
    await cluster.leader(["s1"], 1)
    await cluster.leader(["s2", "s3"], 1)
    await cluster.stop(["s2", "s3"])
    await cluster.startUnlisted("s4")
    await cluster.admin("add", "s4", "--group", "1", ...cluster.addressFlagsOf("s4"))
    await cluster.start(["s2", "s3"])
    for (const id of ["s2", "s3"]) await cluster.logged(id, `${id} is no longer a member of group 1`)
    await cluster.admin("status")
    await cluster.expectKeys([...three, "s4"])
  })

  test("after four new servers have begun a log, they start empty with --join, and are added", async () => {
    const cluster = await fourBesideOne()
    const added = newServers
    await cluster.stop(added)
    for (const id of added) cluster.moveDataAway(id)
    await cluster.start(added, joining)
    for (const id of added) await cluster.admin("add", id)
    await cluster.admin("status")
    await cluster.stop(["s1"])
    await cluster.expectKeys(added)
    for (const id of added) expect(await cluster.statusOf(id)).toMatchObject({ origin: ["s1"] })
  })

  test("after admin add has met another log, the server starts empty, and is replaced", async () => {
    const cluster = await besideStray("s2")
    await cluster.list(two).start(["s2"], joining)
    await expectAddToStop(cluster, "s2", "s1")
    await cluster.stop(["s2"])
    cluster.moveDataAway("s2")
    await cluster.start(["s2"], joining)
    for (const command of ["replace", "add", "transfer"]) await cluster.admin(command, "s2")
    await cluster.expectKeys(two)
    expect(await cluster.statusOf("s2")).toMatchObject({ id: "s2.2", origin: ["s1"] })
  })

  test("after a group was widened, the list is put back, and a server with a new name is added", async () => {
    const cluster = await widenedGroup()
    await cluster.stop()
    await cluster.list(three, withController).start(three)
    await expectGroupToGrow(cluster)
  })

  test.for([
    { edit: "group 1 was widened", groups: widenedGroups },
    { edit: "the servers of two groups were swapped", groups: { 1: ["s2", "s3"], 2: ["s1"] } }
  ])("without a field controller, after $edit, the list is put back, and a new server is added", async ({ groups }) => {
    const cluster = await runningCluster(three, layout)
    await cluster.stop()
    // The controller has the servers of group 1, so s2 and s3 begin a second log of both.
    await cluster.list(three, { ...layout, groups }).start(["s2", "s3"])
    for (const group of [1, "controller"] as const) await cluster.leader(["s2", "s3"], group)
    await cluster.start(["s1"])
    await cluster.leader(["s1"], "controller")
    await cluster.expectNoDenial(three)
    await cluster.stop()
    await cluster.list(three, layout).start(three)
    await expectGroupToGrow(cluster)
  })
})

describe("admin", () => {
  const cause = "the servers have separate logs: "

  /** `admin status` names the cause, and each of these commands refuses. */
  const expectAlarm = async (cluster: EditableCluster, commands: ReadonlyArray<string>): Promise<void> => {
    expect(await cluster.run("admin", "status")).toMatchObject({ code: 1, stdout: expect.stringContaining(cause) })
    for (const command of commands) {
      const result = await cluster.run("admin", ...command.split(" "))
      expect.soft(result, command).toMatchObject({ code: 2, stderr: expect.stringContaining(cause) })
    }
  }

  test("reports two leaders after four new servers have begun a log, and changes no members", async () => {
    const cluster = await fourBesideOne()
    await expectAlarm(cluster, ["add s2", "promote s2", "remove s3", "replace s3", "transfer s3"])
    expect(await cluster.statusOf("s1")).toMatchObject({ configuration: { voters: [["s1"]], learners: [] } })
    expect(await cluster.statusOf("s2")).toMatchObject({ configuration: { voters: [newServers], learners: [] } })
    await cluster.expectKeys(["s1"])
  })

  test("reports two leaders of a widened group, and changes neither members nor shards", async () => {
    const cluster = await widenedGroup()
    await cluster.stop()
    await cluster.start(three)
    await cluster.leader(["s1"], 1)
    for (const group of [1, 2, "controller"] as const) await cluster.leader(["s2", "s3"], group)
    await expectAlarm(cluster, [
      "add s2 --group 1",
      "remove s3 --group 1",
      "transfer s3",
      "join 1",
      "leave 2",
      "move 1 2",
      "remove s3"
    ])
    await cluster.expectNoDenial(two)
  })

  test("reports no separate logs during transfers, a paused leader and membership changes", async () => {
    const cluster = await runningCluster(three)
    await cluster.list(four).start(["s4"], joining)
    const change = async (): Promise<void> => {
      const leader = await cluster.leader(three)
      cluster.processOf(leader).stop()
      await cluster.leader(three.filter((id) => id !== leader))
      cluster.processOf(leader).goOn()
      for (const command of ["add s4", "transfer s4", "remove s1", "remove s4", "transfer", "remove s2"])
        await cluster.admin(...command.split(" "))
    }
    let isChanging = true
    const watch = async (): Promise<void> => {
      while (isChanging) {
        const { stderr, stdout } = await cluster.run("admin", "status")
        expect(stdout + stderr).not.toMatch(/separate logs|another log/)
        expect(stdout).toMatch(/leads term|^unavailable: no /m)
      }
    }
    await Promise.all([change().finally(() => isChanging = false), watch()])
    await cluster.expectKeys(["s3"])
    for (const id of four) expect(cluster.logOf(id)).not.toContain("another log")
  })
})

describe("a member of the same log is not refused", () => {
  const expectNoRefusal = (cluster: EditableCluster, ids: ReadonlyArray<string>): void => {
    for (const id of ids) expect(cluster.logOf(id)).not.toContain("another log")
  }

  test("after it was removed while down, and is added again with its directory", async () => {
    const cluster = await runningCluster(three)
    await cluster.stop(["s3"])
    await cluster.admin("remove", "s3")
    await cluster.write("s1")
    await cluster.start(["s3"], joining)
    for (const command of ["add", "transfer"]) await cluster.admin(command, "s3")
    await cluster.expectKeys(["s3"])
    expectNoRefusal(cluster, three)
  })

  test("after it started empty without --join, was added, and restarts", async () => {
    const cluster = await runningCluster(["s1"])
    await cluster.list(three).start(["s2", "s3"])
    for (const id of ["s2", "s3"]) await cluster.admin("add", id)
    await cluster.admin("transfer", "s2")
    await cluster.write("s2")
    await cluster.stop()
    await cluster.start(["s1", "s3"])
    await cluster.admin("transfer", "s3")
    await cluster.write("s1")
    await cluster.expectKeys(["s3"])
    expect(await cluster.statusOf("s3")).toMatchObject({ origin: ["s1"] })
    expectNoRefusal(cluster, three)
  })

  test(
    "after it missed the addition of s4 during an upgrade from 0.9.2, and returns with the new file",
    async () => {
      const cluster = await EditableCluster.ofSample("three", 12)
      await cluster.list(three).start(two)
      await cluster.admin("transfer", "s2")
      await cluster.write("s2")
      await cluster.list(four).start(["s4"], joining)
      await cluster.admin("add", "s4")
      await cluster.admin("transfer", "s1")
      await cluster.start(["s3"])
      await cluster.expectKeys(["s3"])
      await cluster.stop(["s1"])
      for (const id of ["s3", "s2", "s4"]) {
        await cluster.admin("transfer", id)
        await cluster.write(id, 1)
      }
      await cluster.expectKeys(["s2", "s3", "s4"])
      expectNoRefusal(cluster, four)
    }
  )
})
