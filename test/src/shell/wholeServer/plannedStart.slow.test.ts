// Goal: a server that joins, moves, is replaced or founds a cluster starts when it may, and denies no acknowledged key.
// Method: real processes, which follow the procedures of docs/run/members.md.
import { existsSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { joining, machineProgram, runningCluster } from "./EditableCluster.ts"

const two = ["s1", "s2"]
const three = [...two, "s3"]
const five = [...three, "s4", "s5"]

test.for([
  { kind: "listed", fields: { controller: ["s1"] } },
  { kind: "by default", fields: {} }
])("a server whose file lists it in two groups is added to both, with the controller $kind", async ({ fields }) => {
  const cluster = await runningCluster(["s1"], { ...fields, groups: { 1: ["s1"], 2: ["s1"] } })
  await cluster.list(two, { ...fields, groups: { 1: two, 2: two } }).start(["s2"], joining)
  expect(await cluster.run("admin", "add", "s2", "--group", "1", "--group", "2")).toMatchObject({ code: 0 })
  await cluster.healthy(two)
  await cluster.expectKeys(two)
})

describe.for([
  { kind: "without shards", fieldsOf: () => ({}), groups: [] },
  {
    kind: "with shards",
    fieldsOf: (id) => ({ groups: { 1: [id] } }),
    groups: ["--group", "1", "--group", "controller"]
  }
])("$kind, an only voter starts after its directory has moved", ({ fieldsOf, groups }) => {
  test.for(["--join", "a replaced disk"])("with %s", async (history) => {
    const cluster = await runningCluster(["s1"], fieldsOf("s1"))
    await cluster.startUnlisted("s2")
    await cluster.admin("add", "s2", ...groups, ...cluster.addressFlagsOf("s2"), "--learner")
    if (history === "a replaced disk") {
      await cluster.stop(["s2"])
      cluster.moveDataAway("s2")
      await cluster.startUnlisted("s2")
      await cluster.admin("replace", "s2")
    }
    await cluster.admin("promote", "s2", ...groups)
    await cluster.admin("remove", "s1")
    await cluster.expectKeys(["s2"])
    await cluster.stop()
    cluster.copyData("s2")
    await cluster.list(["s2"], fieldsOf("s2")).start(["s2"], history === "--join" ? joining : {})
    await cluster.healthy(["s2"])
    await cluster.expectKeys(["s2"])
  })
})

describe("a replaced disk begins empty, and its earlier data is set aside", () => {
  test.for(["file", "sqlite"])("beside two restored servers, with the engine %s", async (storage) => {
    const cluster = await runningCluster(three, { storage })
    await cluster.admin("backup", "saved")
    for (let n = 0; n < 20; n++) await cluster.set("s3", `later${n}`)
    // No leader can truncate a snapshot.
    await cluster.admin("snapshot")
    await cluster.kill()
    cluster.copyData("s3")
    for (const id of two) {
      cluster.moveDataAway(id)
      const flags = ["--cluster", "lockstep.json", "--id", id, "--data", cluster.dataOf(id)]
      expect(await cluster.run("restore", "saved", ...flags)).toMatchObject({ code: 0 })
    }
    await cluster.start(three)
    await cluster.write("s1")
    await cluster.admin("replace", "s3")
    await cluster.write("s1", 30)
    await cluster.healthy(three)
    await cluster.expectKeys(["s3"])
    expect(await cluster.ask("s3", "GET", "later0")).toBe("$-1\r\n")
    const aside = join(cluster.dataOf("s3"), "data-of-s3")
    expect(await cluster.run("admin", "backup", "earlier", "--data", aside)).toMatchObject({ code: 0 })
    await cluster.stop(["s3"])
    await cluster.start(["s3"])
    await cluster.expectKeys(["s3"])
    cluster.expectNoFailure()
  })

  test("with a user's machine", async () => {
    const cluster = await runningCluster(three, {}, machineProgram)
    await cluster.kill(["s3"])
    cluster.copyData("s3")
    await cluster.start(["s3"])
    await cluster.admin("replace", "s3")
    await cluster.expectKeys(["s3"])
    expect(existsSync(join(cluster.dataOf("s3"), "data-of-s3", "outcomes-1"))).toBe(true)
  })
})

describe("a group outside the shard configuration needs no leader for /health", () => {
  test("after it has left, and the file has dropped it", async () => {
    const cluster = await runningCluster(two, { groups: { 1: ["s1"], 2: two } })
    await cluster.admin("leave", "2")
    await cluster.until("s1", "to serve all shards", async () => (await cluster.statusOf("s1", 1))?.has.length === 10)
    await cluster.stop()
    await cluster.list(["s1"], { groups: { 1: ["s1"] } }).start(["s1"])
    await cluster.expectKeys(["s1"])
    await cluster.healthy(["s1"])
  })

  test("while a rolling restart adds it to existing servers", async () => {
    const cluster = await runningCluster(three, { groups: { 1: three } })
    cluster.list(three, { groups: { 1: three, 2: three } })
    for (const id of three) {
      await cluster.stop([id])
      await cluster.start([id])
      await cluster.healthy([id])
    }
    await cluster.admin("join", "2")
    await cluster.expectKeys(three)
  })
})

describe("a founder waits for all founders", () => {
  test.for([
    { kind: "without shards", fieldsOf: () => ({}) },
    { kind: "with shards", fieldsOf: (ids) => ({ groups: { 1: ids } }) }
  ])("so four new servers begin no store when one server is edited to five, $kind", async ({ fieldsOf }) => {
    const cluster = await runningCluster(["s1"], fieldsOf(["s1"]))
    await cluster.stop()
    await cluster.list(five, fieldsOf(five)).start(five)
    for (const id of five.slice(1)) {
      const waitsFor = async () => (await cluster.statusOf(id))!.waitsFor ?? []
      await cluster.until(id, "to meet the new servers", async () => (await waitsFor()).every((j) => j === "s1"))
      expect(await waitsFor()).toEqual(["s1"])
    }
    await cluster.expectNoDenial(five)
    await cluster.expectKeys(["s1"])
  })

  test("but a disk is replaced while another server is down", async () => {
    const cluster = await runningCluster(five)
    await cluster.stop(["s4", "s5"])
    cluster.moveDataAway("s4")
    await cluster.start(["s4"])
    await cluster.admin("replace", "s4")
    await cluster.expectKeys(["s4"])
  })
})
