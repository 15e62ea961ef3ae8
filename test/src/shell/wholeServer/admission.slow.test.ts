// Goal: `admin` says why a server is not admitted, and its replacement ends. Method: real processes.
import { spawn } from "node:child_process"
import { expect, onTestFinished, test } from "vitest"
import { until } from "../../../../check/tools/support/until.ts"
import { main } from "../../../support/Program.ts"
import { joining, runningCluster } from "./EditableCluster.ts"
import type { EditableCluster } from "./EditableCluster.ts"

/** What `admin add s2` has printed when it first says that s2 is not admitted. The command keeps waiting. */
const adviceOfAdd = async (cluster: EditableCluster, flags: ReadonlyArray<string> = []): Promise<string> => {
  const child = spawn(process.execPath, [main(), "admin", "add", "s2", ...flags], { cwd: cluster.pathOf(".") })
  onTestFinished(() => void child.kill("SIGKILL"))
  let said = ""
  child.stderr.on("data", (text) => said += text)
  await until(
    "the leader's reason",
    () => /no connection to it: .*(mismatch|disk).*\n/.test(said) || child.exitCode !== null
  )
  return said.split("\n").findLast((line) => line.includes("s2 is not admitted")) ?? said
}

test.for([
  { kind: "without", before: {}, after: {}, flags: [] },
  {
    kind: "with",
    before: { groups: { 1: ["s1"] } },
    after: { groups: { 1: ["s1", "s2"] }, controller: ["s1"] },
    flags: ["--group", "1"]
  }
])("admin add names a configuration mismatch, $kind shards", async ({ after, before, flags }) => {
  const cluster = await runningCluster(["s1"], before)
  await cluster.list(["s1", "s2"], after).start(["s2"], { ...joining, fields: { settings: { preVote: false } } })
  const advice = await adviceOfAdd(cluster, flags)
  expect(advice).toMatch(/the leader s1 has no connection to it: .*configuration mismatch.*preVote/)
  expect(advice).not.toContain("replace")
  if (flags.length === 0) expect((await cluster.run("admin", "status")).stdout).toContain(advice)
})

test("admin add advises admin replace for a lost disk", async () => {
  const cluster = await runningCluster(["s1"])
  await cluster.list(["s1", "s2"]).start(["s2"], joining)
  await cluster.admin("add", "s2", "--learner")
  await cluster.logged("s2", "is admitted")
  await cluster.kill(["s2"])
  cluster.moveDataAway("s2")
  await cluster.start(["s2"], joining)
  expect(await adviceOfAdd(cluster)).toContain("lockstep admin replace s2")
})

test("after a restore, admin replace gives a new id to a former directory that has the id s3.2", async () => {
  const all = ["s1", "s2", "s3"]
  const cluster = await runningCluster(all)
  await cluster.kill(["s3"])
  cluster.moveDataAway("s3")
  await cluster.start(["s3"])
  await cluster.admin("replace", "s3")
  await cluster.admin("backup", "monday")
  await cluster.set("s3", "later")
  await cluster.kill()
  cluster.copyData("s3")
  for (const id of ["s1", "s2"]) {
    cluster.moveDataAway(id)
    const flags = ["--cluster", "lockstep.json", "--id", id, "--data", cluster.dataOf(id)]
    expect(await cluster.run("restore", "monday", ...flags)).toMatchObject({ code: 0 })
  }
  await cluster.start(all)
  await cluster.write("s1")
  await cluster.admin("replace", "s3")
  expect(await cluster.statusOf("s3")).toMatchObject({ id: "s3.3" })
  await cluster.expectKeys(all)
  await cluster.until("s3", "to lack the later key", async () => await cluster.ask("s3", "GET", "later") === "$-1\r\n")
})
