// Goal: no server starts on an unfinished restore, and the printed advice leads to a cluster with all keys. Method: the
// real commands, which a preloaded module interrupts. `restore.test.ts` covers each point of a restore.
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { beforeAll, expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { main } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { prepared } from "../../../support/prepared.ts"
import { administer } from "./restoreSteps.ts"

const keys = Array.from({ length: 40 }, (_, n) => `key-${n}`)
const shards = { shards: 4, groups: { 1: ["s1", "s2"], 2: ["s1", "s3"] }, controller: ["s2"] }
const backups = temporaryDirectory()
const backupFor = (fields) => join(backups, fields.shards === undefined ? "plain" : "sharded")
const refusal = /^\S+: a restore into this directory has not finished\. .*stop any service .*empty each directory .*\n$/

/** `interruption` is the cause and the place, as `interruptAt.mjs` takes them. */
const lockstep = (args, interruption) => {
  const preload = interruption === undefined ? [] : ["--import", import.meta.resolve("./interruptAt.mjs")]
  const env = { ...process.env, INTERRUPT_BY: interruption?.[0], INTERRUPT_AT: interruption?.[1] }
  return spawnSync(process.execPath, [...preload, main(), ...args], { encoding: "utf8", env })
}

const clusterWith = async (fields) => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  const [data, file] = [dirname(cluster.folderOf("s1")), ["--cluster", `${cluster.folderOf("s1")}.json`]]
  const only = (id) => ["--id", id, "--data", cluster.folderOf(id)]
  return {
    cluster,
    serve: (id, interruption) => lockstep(["serve", ...file, ...only(id)], interruption),
    restore: (backup, id, interruption) =>
      lockstep(["restore", backup, ...file, ...id === undefined ? ["--data", data] : only(id)], interruption)
  }
}

const withClient = async (cluster, use) => {
  const client = cluster.client()
  const results = await Promise.all(keys.map((key) => use(client, key)))
  await client.close()
  return results
}
const writeKeys = (cluster) => withClient(cluster, (client, key) => client.put(key, key))
const readKeys = (cluster) => withClient(cluster, (client, key) => client.get(key))

beforeAll(async () => {
  for (const fields of [{}, shards]) {
    const cluster = await ServedCluster.make(fields)
    try {
      cluster.start()
      if (fields === shards) await administer(cluster, "join", "1", "2")
      await writeKeys(cluster)
      await administer(cluster, "backup", backupFor(fields))
    } finally {
      await cluster.remove()
    }
  }
})

test.for([
  ["Ctrl-C in the first directory", {}, ["SIGINT", "open .*s1/checkpoint"]],
  ["a kill in the second directory", {}, ["SIGKILL", "rename .*s2/checkpoint"]],
  ["a kill before the last identity", {}, ["SIGKILL", "rename .*s3/identity"]],
  ["a full disk, with SQLite", { storage: "sqlite" }, ["ENOSPC", "s1/raft.sqlite"]],
  ["a kill in the second directory, with SQLite", { storage: "sqlite" }, ["SIGKILL", "s2/raft.sqlite"]],
  ["a full disk, with --id", {}, ["ENOSPC", "rename .*checkpoint"], "s2"],
  ["a kill in the first group", shards, ["SIGKILL", "s1/groups/1/checkpoint"]],
  ["a full disk between the owners of two groups", shards, ["ENOSPC", "s1/groups/2/identity"]]
])(
  "no server starts after %s, and the advice restores all keys",
  async ([, fields, interruption, only]) => {
    const { cluster, restore, serve } = await clusterWith(fields)
    const backup = backupFor(fields)
    expect(restore(backup, only, interruption).status).not.toBe(0)
    const unfinished = only === undefined ? cluster.ids : [only]
    for (const ended of [...unfinished.map((id) => serve(id)), restore(backup, only)]) {
      expect(ended).toMatchObject({ status: 2, stderr: expect.stringMatching(refusal) })
    }
    for (const folder of unfinished.map((id) => cluster.folderOf(id))) {
      expect(readdirSync(folder)).toContain("unfinished-restore")
      for (const name of readdirSync(folder)) rmSync(join(folder, name), { recursive: true })
    }
    for (const id of only === undefined ? [undefined] : cluster.ids) expect(restore(backup, id).status).toBe(0)
    cluster.start()
    expect(await readKeys(cluster)).toEqual(keys)
  }
)

test("a refused restore keeps no server from starting", async () => {
  const { cluster, restore } = await clusterWith({})
  const torn = join(backups, "torn")
  writeFileSync(torn, readFileSync(backupFor({})).subarray(0, -9))
  expect([restore(torn).status, existsSync(cluster.folderOf("s1"))]).toEqual([2, false])
  cluster.start()
  await writeKeys(cluster)
  await cluster.killAll()
  expect(restore(backupFor({}))).toMatchObject({ status: 2, stderr: expect.stringContaining("isn't empty") })
  cluster.start()
  expect(await readKeys(cluster)).toEqual(keys)
})

test.for([["file", "rename .*log-1"], ["sqlite", "rename .*identity"]])(
  "a server whose first start was killed starts again: %s",
  async ([storage, at]) => {
    const { cluster, serve } = await clusterWith({ storage })
    prepared(cluster.folderOf("s1"))
    expect(serve("s1", ["SIGKILL", at]).signal).toBe("SIGKILL")
    cluster.start()
    await writeKeys(cluster)
    expect(await readKeys(cluster)).toEqual(keys)
    expect(cluster.processes[0].ended).toBeUndefined()
  }
)
