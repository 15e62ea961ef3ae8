// Goal: an operator can reach and repair a cluster whose addresses differ from those in a cluster file or in the log.
// Method: real processes, sharded and not, and the steps of docs/run/members.md.
import { cpSync, existsSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { freePorts } from "../../../../check/tools/support/freePorts.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { lockstep } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { joinGroups, layout, redisAt } from "./sharded.ts"

const kinds = [{ kind: "unsharded", isSharded: false }, { kind: "sharded", isSharded: true }]

const start = async (isSharded: boolean): Promise<ServedCluster> => {
  const cluster = await ServedCluster.make(isSharded ? layout : {})
  onTestFinished(() => cluster.remove())
  cluster.start()
  if (isSharded) await joinGroups(cluster)
  else await cluster.leader()
  return cluster
}

test.for(kinds)("status and backup work with only a follower in the cluster file: $kind", async ({ isSharded }) => {
  const cluster = await start(isSharded)
  const file = cluster.folderOf("one.json")
  // At least one of two servers is a follower.
  for (const id of ["s1", "s2"]) {
    const sharding = isSharded ? { ...layout, groups: { 1: [id], 2: [id] } } : {}
    writeFileSync(file, JSON.stringify({ cluster: "served", servers: { [id]: cluster.ports[id] }, ...sharding }))
    for (const args of [["status"], ["backup", cluster.folderOf("backup")]]) {
      const [program, ...rest] = lockstep("admin", ...args, "--cluster", file)
      await until(`admin ${args[0]} to succeed through ${id}`, () => spawnSync(program!, rest).status === 0)
    }
  }
  expect(existsSync(cluster.folderOf("backup"))).toBe(true)
})

/** Repeats the command until it succeeds: on a busy machine, a leader may be late. */
const succeed = (cluster: ServedCluster, ...args: ReadonlyArray<string>): Promise<void> =>
  until(`admin ${args.join(" ")} to succeed`, async () => (await cluster.admin(...args)).code === 0)

const stopAll = ({ processes }: ServedCluster): Promise<unknown> => Promise.all(processes.map((one) => one.end()))

/** Gives the server other ports and a copy of its directory, as on another machine. */
const relocate = async (cluster: ServedCluster, id: string): Promise<void> => {
  const [peers, clients, http] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`) as [string, string, string]
  cluster.ports[id] = { peers, clients, http }
  const directory = cluster.folderOf(id)
  cpSync(directory, `${directory}-copy`, { recursive: true })
  rmSync(directory, { recursive: true })
  renameSync(`${directory}-copy`, directory)
}

test.for(kinds)("a cluster moves to all new addresses after a membership change: $kind", async ({ isSharded }) => {
  const cluster = await start(isSharded)
  const store = (id: string): Promise<void> =>
    succeed(cluster, "add", id, ...cluster.placeOf(id), ...isSharded ? ["--group", "1"] : [])
  const restart = async (fields: object): Promise<void> => {
    for (const id of cluster.ids)
      cluster.configure(id, { ...isSharded ? layout : {}, commandTimeout: 600_000, ...fields })
    cluster.start()
    await succeed(cluster, "status")
  }
  let count = 0
  /** Each server forwards a write to the leader's client address. */
  const writeAtEach = async (): Promise<void> => {
    for (const id of cluster.ids) {
      const ask = await redisAt(cluster, id)
      expect(await ask(["INCR", "n"])).toBe(`:${++count}\r\n`)
    }
  }
  // This change puts the first addresses of all servers into the log.
  await store("s1")
  const client = cluster.client()
  await client.put("n", `${count = 10}`)
  await client.close()

  await stopAll(cluster)
  for (const id of cluster.ids) await relocate(cluster, id)
  await restart({ overrideAddresses: true })
  expect((await cluster.admin("status")).stderr).toContain("overrideAddresses: remove the field")
  await writeAtEach()
  for (const id of cluster.ids) await store(id)

  await stopAll(cluster)
  await restart({})
  await writeAtEach()
})
