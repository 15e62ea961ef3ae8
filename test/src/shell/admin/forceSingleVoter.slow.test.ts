// Goal: one of two servers can lose its disk, and no acknowledged write is lost. Method: real processes. The leader
// loses its disk right after the last reply, so the survivor has that write only in its log. The test then follows the
// instruction that is printed.
import { rmSync } from "node:fs"
import { expect, onTestFinished, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"
import { administer } from "../wholeServer/restoreSteps.ts"

test("the survivor of two servers continues alone, and then admits the other one again", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  const both = ["s1", "s2"]
  for (const id of both) cluster.configure(id, { servers: { s1: cluster.ports.s1, s2: cluster.ports.s2 } })
  for (const server of cluster.processes.slice(0, 2)) server.start()
  const client = cluster.client()
  onTestFinished(() => client.close())
  for (let n = 0; n < 20; n++) await client.put("paid", `${n}`)
  // The instruction must not name this healthy learner.
  await cluster.join("s4")
  await administer(cluster, "add", "s4", "--learner", ...cluster.placeOf("s4"))
  const gone = await cluster.leader(both)
  const left = both.find((id) => id !== gone)!
  const [lost, sound] = [gone, left].map((id) => cluster.processes[both.indexOf(id)]!) as [
    typeof cluster.processes[0],
    typeof cluster.processes[0]
  ]
  await client.put("paid", "100")
  await lost.kill()
  rmSync(cluster.folderOf(gone), { recursive: true })
  lost.start()
  await until(
    `${left} to refuse ${gone}`,
    () => cluster.logOf(left).includes(`${left} has recorded a different disk of ${gone}`)
  )
  await until(`${gone} to answer`, async () => (await cluster.statusOf(gone)) !== undefined)

  const data = ["--data", cluster.folderOf(left)]
  const way =
    `too many of s1, s2 have lost their disks to form a quorum for the replacement; stop ${left}, and make it the only voter: lockstep admin alone ${left} --data DIR\n`
  let refused = await cluster.admin("replace", gone)
  while (refused.stderr !== way) refused = await cluster.admin("replace", gone)
  expect(refused.code).toBe(2)
  expect(await cluster.admin("alone", left, ...data)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("another process uses this directory")
  })
  await sound.kill()
  expect(await cluster.admin("alone", left, ...data)).toMatchObject({
    code: 0,
    stdout:
      `${left} votes alone: start it, and ${gone} with a new directory from lockstep init --data; then lockstep admin replace ${gone}, and lockstep admin promote ${gone}\n`
  })
  expect(await cluster.admin("alone", left, ...data)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(`who votes here is ${left}\n`)
  })

  sound.start()
  expect(await client.get("paid")).toBe("100")
  for (const wish of ["replace", "promote"])
    for (let code = -1; code !== 0;) ({ code } = await cluster.admin(wish, gone))
  expect((await cluster.statusOf(left))!.configuration).toMatchObject({
    voters: [[`${gone}.2`, left].sort()],
    learners: ["s4"]
  })
  expect(await client.get("paid")).toBe("100")
})

test("with shards, the advice keeps a group of which the other server has the only copy", async () => {
  const cluster = await ServedCluster.make({ shards: 4, groups: { 1: ["s1", "s2"], 2: ["s2"] }, controller: ["s3"] })
  onTestFinished(() => cluster.remove())
  cluster.start()
  await administer(cluster, "join", "1", "2")
  const client = cluster.client()
  onTestFinished(() => client.close())
  const keys = [..."abcdef"]
  for (const key of keys) await client.put(key, key)
  await cluster.killAll()
  rmSync(`${cluster.folderOf("s2")}/groups/1`, { recursive: true })

  expect((await cluster.admin("alone", "s1", "--data", cluster.folderOf("s1"), "--group", "1")).stdout)
    .toMatch(/^s1 votes alone: start it, and s2 with what is left of its data directory, .*admin replace s2/)
  cluster.start()
  const refusalOfReplace = async () => (await cluster.admin("replace", "s2")).stderr
  await expect.poll(refusalOfReplace, { timeout: 300_000 }).toMatch(/^group 2: .* first add another server to it/)
  await administer(cluster, "add", "s1", "--group", "2")
  expect(await refusalOfReplace()).toContain("first lockstep admin remove s2 --group 2")
  await administer(cluster, "remove", "s2", "--group", "2")
  for (const change of ["replace", "promote"]) await administer(cluster, change, "s2")
  expect(await Promise.all(keys.map((key) => client.get(key)))).toEqual(keys)
})

test("admin replace does not advise an empty directory for a server that is only stopped", async () => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  cluster.start()
  await cluster.leader()
  await cluster.processes[2].end()
  expect(await cluster.admin("replace", "s3")).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^s3 can't be reached: .*Start it first\. .* only if its disk is lost: .*\n$/)
  })
})
