// Goal: an operator can reach and repair a cluster whose addresses differ from those in a cluster file or in the log.
// Method: real processes, sharded and not, and the steps of docs/run/members.md.
import { existsSync, writeFileSync } from "node:fs"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { lockstep } from "../../../support/Program.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { joinGroups, layout } from "./sharded.ts"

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
