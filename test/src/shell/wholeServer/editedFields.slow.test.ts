// Goal: a changed field of the cluster file, or a wrong data directory, is refused or harmless. Method: real processes,
// restarted with the change, and again without it.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { connect } from "../../../../entries/client.ts"
import { root } from "../../../docs/Page.ts"
import { EditableCluster, joining, machineProgram, runningCluster, singleServer } from "./EditableCluster.ts"

const one = ["s1"]
const three = ["s1", "s2", "s3"]
const sharded = { groups: { 1: one } }

const expectKeysAfterStart = async (cluster: EditableCluster, ids = one): Promise<void> => {
  await cluster.start(ids)
  await cluster.expectKeys(ids)
}

test.for([
  { before: sharded, fields: { shards: 8 }, cause: `"shards": 10, but the cluster file has 8` },
  {
    before: { ...sharded, storage: "sqlite" },
    fields: { shards: 12 },
    cause: `"shards": 10, but the cluster file has 12`
  },
  { before: sharded, fields: { hashTags: true }, cause: "with hash tags" },
  { before: sharded, fields: { groups: undefined }, cause: "the cluster file has no groups" },
  { before: {}, fields: sharded, cause: "the cluster file has groups" },
  { before: {}, fields: { storage: "sqlite" }, cause: "a different kind of storage" },
  { before: {}, fields: { cluster: "other" }, cause: `not of s1 of cluster "other"` }
])("a start is refused, and loses nothing: $cause", async ({ before, cause, fields }) => {
  const cluster = await runningCluster(one, before)
  await cluster.kill()
  expect(await cluster.refusalOf("s1", { fields })).toContain(cause)
  await expectKeysAfterStart(cluster)
})

test("data whose name an earlier version has read from Latin-1 opens under the name that the changelog gives", async () => {
  const cluster = await runningCluster(one, { cluster: Buffer.from("Zürich", "latin1").toString() })
  await cluster.kill()
  expect(await cluster.refusalOf("s1", { fields: { cluster: "Zürich" } })).toContain('of cluster "Z\uFFFDrich", not of')
  const changelog = readFileSync(join(root, "CHANGELOG.md"), "utf8")
  const [, field] = /write that name into the file: `(.*?)`/.exec(changelog)!
  await expectKeysAfterStart(cluster.list(one, JSON.parse(`{${field}}`)))
})

describe("another number of shards", () => {
  test.for(["the log", "a snapshot"])("is refused by a group and by the controller alone, from %s", async (source) => {
    const cluster = await runningCluster(["s1", "s2"], { groups: { 1: one }, controller: ["s2"] })
    if (source === "a snapshot") await cluster.admin("snapshot")
    await cluster.stop()
    for (const [id, group] of [["s1", "1"], ["s2", "controller"]] as const) {
      expect(await cluster.refusalOf(id, { fields: { shards: 8 } }))
        .toContain(`${join("groups", group)}: the directory holds the data of a cluster with "shards": 10`)
    }
    await expectKeysAfterStart(cluster, ["s1", "s2"])
  })

  test("is accepted before the first join, also after a snapshot", async () => {
    const cluster = await EditableCluster.make()
    await cluster.list(one, sharded).start(one)
    for (const group of [1, "controller"] as const) await cluster.leader(one, group)
    await cluster.admin("snapshot")
    await cluster.stop()
    await cluster.list(one, { ...sharded, shards: 8 }).start(one)
    await cluster.admin("join", "1")
    await cluster.write("s1", 20)
    await cluster.stop()
    await expectKeysAfterStart(cluster)
  })

  test("on one of three servers keeps only that server from starting", async () => {
    const cluster = await runningCluster(three, { groups: { 1: three } })
    await cluster.expectKeys(["s3"])
    await cluster.stop(["s3"])
    expect(await cluster.refusalOf("s3", { fields: { shards: 8 } })).toContain("but the cluster file has 8")
    await cluster.expectKeys(["s1", "s2"])
  })

  test.for([
    { fields: { shards: 8 }, sender: "8 shards" },
    { fields: { hashTags: true }, sender: "10 shards with hash tags" }
  ])("on a server that waits to be added forwards no write: $sender", async ({ fields, sender }) => {
    const cluster = await runningCluster(one, sharded)
    await cluster.start(["s2"], { fields, flags: ["--join", ...cluster.addressFlagsOf("s2")] })
    // The server refuses at once after some seconds without a reply from the shard.
    for (const phase of ["not done", "has not replied for"]) {
      await cluster.until("s2", `to name both shardings beside "${phase}"`, async () => {
        const reply = await cluster.ask("s2", "SET", "key0", "other")
        expect(reply).toMatch(/^-BUSY/)
        return reply!.includes(phase) && reply!.includes(`the server has 10 shards, but the sender has ${sender}`)
      })
    }
    await cluster.expectKeys(one)
    const metrics = await (await fetch(`http://${cluster.addressesOf("s1").http}/metrics`)).text()
    expect(metrics.match(/^\w+\{.*"(SHARDED|TAGGED)".*/gm)).toEqual(Array(2).fill(expect.stringMatching(/ 0$/)))
  })

  test("after a rebuild makes the Node client fail, and acknowledge nothing", async () => {
    const cluster = await runningCluster(one, sharded)
    const servers = [cluster.addressesOf("s1").clients]
    const [client, later] = [connect({ servers, patience: 3000 }), connect({ servers, patience: 300_000 })]
    onTestFinished(async () => void await Promise.all([client.close(), later.close()]))
    await cluster.until("s1", "to take a write", () => client.put("k", "first").then(() => true, () => false))
    await cluster.stop()
    cluster.moveDataAway("s1")
    await cluster.list(one, { ...sharded, shards: 8 }).start(one)
    await cluster.admin("join", "1")
    await later.put("k", "rebuilt")
    await cluster.until("s1", "to be refused by the client", async () => {
      const outcome = await client.put("k", "second").then(() => "acknowledged", ({ message }) => message)
      expect(outcome).not.toBe("acknowledged")
      return outcome.includes("the server has 8 shards, but the sender has 10 shards")
    })
    expect(await later.get("k")).toBe("rebuilt")
  })

  test.for([
    { before: sharded, after: { ...sharded, shards: 8 }, cause: "the server has 8 shards, but the sender has 10" },
    { before: sharded, after: { ...sharded, hashTags: true }, cause: "the server has 10 shards with hash tags" },
    { before: sharded, after: {}, cause: "the server has no shards" },
    { before: {}, after: sharded, cause: "a sharded cluster has replaced the watched one" }
  ])("after a rebuild ends a watch: $cause", async ({ after, before, cause }) => {
    const cluster = await runningCluster(one, before)
    const client = connect({ servers: [cluster.addressesOf("s1").clients], patience: 300_000 })
    onTestFinished(client.close)
    const watch = client.watch("")
    expect((await watch.next()).value.entries.size).toBeGreaterThan(0)
    await cluster.stop()
    cluster.moveDataAway("s1")
    await cluster.list(one, after).start(one)
    await expect(watch.next()).rejects.toThrow(cause)
  })
})

test("a restore under a new name ends the calls and watches of a client, until it connects again", async () => {
  const cluster = await runningCluster(one)
  const servers = [cluster.addressesOf("s1").clients]
  const [client, later] = [connect({ servers, patience: 3000 }), connect({ servers, patience: 300_000 })]
  const watcher = connect({ servers, patience: 300_000 })
  onTestFinished(async () => void await Promise.all([client, later, watcher].map(({ close }) => close())))
  await cluster.until("s1", "to take a write", () => client.put("k", "first").then(() => true, () => false))
  const watch = watcher.watch("k")
  await watch.next()
  await cluster.admin("backup", "backup")
  await cluster.stop()
  cluster.moveDataAway("s1")
  cluster.list(one, { cluster: "restored" })
  expect(await cluster.run("restore", "backup", "--cluster", "lockstep.json", "--data", "data")).toMatchObject({
    code: 0
  })
  await cluster.start(one)
  const advice = /belongs to cluster "restored".*connect again/
  await cluster.until("s1", "to be refused by the client", async () => {
    const outcome = await client.put("k", "second").then(() => "acknowledged", ({ message }) => message)
    expect(outcome).not.toBe("acknowledged")
    return advice.test(outcome)
  })
  await expect(watch.next()).rejects.toThrow(advice)
  expect(await later.get("k")).toBe("first")
})

describe("a new data directory", () => {
  test.for([
    { kind: "the store", fields: {} },
    { kind: "a sharded store", fields: sharded }
  ])("above or inside the server's own is refused: $kind", async ({ fields }) => {
    const cluster = await runningCluster(one, fields)
    await cluster.stop()
    for (const data of [cluster.pathOf("data"), `${join(cluster.dataOf("s1"), "s1")}/`]) {
      expect(await cluster.refusalOf("s1", { data })).toContain(`${cluster.dataOf("s1")} holds the data of s1`)
    }
    await expectKeysAfterStart(cluster)
  })

  test("above that of a restore is refused", async () => {
    const cluster = await singleServer()
    await cluster.admin("backup", "saved", "--data", cluster.dataOf("s1"))
    expect(await cluster.run("restore", "saved", "--cluster", "lockstep.json", "--data", "new")).toMatchObject({
      code: 0
    })
    expect(await cluster.refusalOf("s1", { data: cluster.pathOf("new") })).toContain("holds the data of s1")
    await cluster.start(one, { data: cluster.pathOf("new/s1") })
    await cluster.expectKeys(one)
  })

  test("above that of a user's machine is refused", async () => {
    const cluster = await singleServer({ program: machineProgram })
    const server = cluster.spawn("s1", { program: machineProgram, data: cluster.pathOf("data") })
    await cluster.logged("s1", "holds the data of s1")
    await server.kill()
  })

  test("is accepted beside another cluster's data, another server's, and a file that cannot be read", async () => {
    const cluster = await runningCluster(["s1", "s2"])
    await cluster.stop()
    cpSync(cluster.dataOf("s2"), cluster.pathOf("ofOther/s1"), { recursive: true })
    mkdirSync(cluster.pathOf("unreadable/s1"), { recursive: true })
    writeFileSync(cluster.pathOf("unreadable/s1/identity"), "{")
    writeFileSync(cluster.pathOf("unreadable/s1/groups"), "")
    for (const [name, fields] of [["data", { cluster: "other" }], ["ofOther", {}], ["unreadable", {}]] as const) {
      await cluster.list(one, fields).start(one, { data: cluster.pathOf(name) })
      await cluster.set("s1", "key")
      await cluster.stop()
    }
  })
})

describe("an ordinary change keeps all keys", () => {
  test.for([
    { change: "limits below the data", before: {}, after: { maxStateBytes: 10, maxRaftStateBytes: 0 } },
    { change: "the smallest settings", before: {}, after: { settings: { maxBatchBytes: 1, maxUncommittedBytes: 1 } } },
    { change: "a further group", before: sharded, after: { groups: { 1: one, 2: one } } }
  ])("$change", async ({ after, before }) => {
    const cluster = await runningCluster(one, before)
    await cluster.kill()
    await expectKeysAfterStart(cluster.list(one, after))
  })

  test("the file lists a member after admin add", async () => {
    const cluster = await runningCluster(one, { ...sharded, controller: one })
    await cluster.startUnlisted("s2")
    await cluster.admin("add", "s2", "--group", "1", ...cluster.addressFlagsOf("s2"))
    await cluster.kill()
    await cluster.list(["s1", "s2"], { groups: { 1: ["s1", "s2"] }, controller: one }).start(["s2"], joining)
    await expectKeysAfterStart(cluster)
    await cluster.expectKeys(["s2"])
  })

  test("the file drops a group that has left", async () => {
    const cluster = await runningCluster(one, { groups: { 1: one, 2: one } })
    await cluster.admin("leave", "2")
    await cluster.until(
      "s1",
      "to serve all shards in group 1",
      async () => (await cluster.statusOf("s1", 1))?.has.length === 10
    )
    await cluster.kill()
    await expectKeysAfterStart(cluster.list(one, sharded))
  })
})
