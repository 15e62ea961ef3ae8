// Goal: a server whose log has lost its end waits for `admin replace`, and no acknowledged write is lost. Method: real
// processes with both engines. The files of s2 are shortened while it is down.
import { readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import type { ServerProcess } from "../../../../check/runs/nemesis/Processes.ts"
import { until } from "../../../../check/tools/support/until.ts"
import type { Client } from "../../../../entries/client.ts"
import type { ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

type Three = readonly [ServerProcess, ServerProcess, ServerProcess]

const keys = Array.from({ length: 40 }, (_, n) => `key${n}`)

const started = async (fields: object): Promise<readonly [ServedCluster, Client, Three]> => {
  const cluster = await ServedCluster.make(fields)
  onTestFinished(() => cluster.remove())
  cluster.start()
  const client = cluster.client()
  onTestFinished(() => client.close())
  return [cluster, client, cluster.processes as unknown as Three]
}

/** On a busy machine a session may be over before its reply: the same write again does no harm. */
const writeAll = async (client: Client): Promise<void> => {
  for (const key of keys) while (!await client.put(key, "paid").then(() => true, () => false));
}

/** Cuts off the second half of the bytes in use. */
const halve = (file: string): void =>
  truncateSync(file, Math.floor(readFileSync(file).findLastIndex((byte) => byte !== 0) / 2))

const replaceAndRead = async (cluster: ServedCluster, client: Client): Promise<void> => {
  for (let code = -1; code !== 0;) ({ code } = await cluster.admin("replace", "s2"))
  await cluster.processes[0]!.kill()
  for (const key of keys) expect(await client.get(key)).toBe("paid")
}

const waits = async (cluster: ServedCluster): Promise<boolean> => "waitsFor" in (await cluster.statusOf("s2") ?? {})

const manual = "docs/run/backup.md#recover-from-quorum-loss"

const healthOf = async (cluster: ServedCluster): Promise<string> =>
  await (await fetch(`http://${cluster.ports.s2!.http}/health`)).text()

const expectRefused = async (cluster: ServedCluster, ...command: ReadonlyArray<string>): Promise<void> =>
  expect(await cluster.admin(...command, "--data", cluster.folderOf("s2")))
    .toMatchObject({ code: 2, stderr: expect.stringMatching(`has lost its end.*${manual}`) })

test.each(["file", "sqlite"])("%s: a server notices at its start that its log is shorter", async (storage) => {
  const [cluster, client, [s1, s2, s3]] = await started({ storage })
  const folder = cluster.folderOf("s2")
  await cluster.leader()
  await s3.end()
  await s2.end()
  const database = storage === "sqlite" ? readFileSync(join(folder, "raft.sqlite")) : undefined
  s2.start()
  await writeAll(client)
  await s2.end()
  await s1.end()
  // Without its write-ahead log, a database is what it was at the start.
  if (database === undefined) halve(join(folder, "log-1"))
  else writeFileSync(join(folder, "raft.sqlite"), database)

  s2.start()
  s3.start()
  await until("s2 to respond", async () => await cluster.statusOf("s2") !== undefined)
  expect(await waits(cluster)).toBe(true)
  await until("s3 to be refused", () => cluster.logOf("s3").includes("the log of s2 has lost its end"))
  expect(cluster.logOf("s2")).toContain(manual)
  expect(cluster.logOf("s2")).not.toContain("--data")
  expect(await healthOf(cluster)).toBe("this server has a shortened log\n")
  expect((await cluster.admin("status")).stdout).toContain("s2 has a shortened log")
  await s2.end()
  await expectRefused(cluster, "alone", "s2")
  await expectRefused(cluster, "backup", `${folder}.backup`)
  expect(await cluster.admin("backup", `${folder}.backup`, "--data", folder, "--allow-shortened"))
    .toMatchObject({ code: 0, stdout: expect.stringMatching(/warning: .* has lost its end/) })
  s2.start()
  s1.start()
  await cluster.leader(["s1", "s3"])
  await until("s2 to wait", () => waits(cluster))
  expect((await cluster.admin("status")).stdout).toContain("lockstep admin replace s2")
  await replaceAndRead(cluster, client)
})

test.each(["file", "sqlite"])("%s: after a crash, the leader tells a server what its log lacks", async (storage) => {
  const [cluster, client, [, s2, s3]] = await started({ storage })
  while (await cluster.leader() !== "s1") await cluster.admin("transfer", "s1")
  // s1 needs the acknowledgements of s2.
  await s3.end()
  await writeAll(client)
  await s2.kill()
  halve(join(cluster.folderOf("s2"), storage === "file" ? "log-1" : "raft.sqlite-wal"))

  s2.start()
  await until("s2 to wait", () => waits(cluster))
  expect(cluster.logOf("s2")).toContain("s2 restarts, because its log has lost its end")
  s3.start()
  await replaceAndRead(cluster, client)
})

test.each(["deleted", "halved"])(
  "a sharded server loses only the group whose log was %s after a crash",
  async (how) => {
    const [cluster, client, [, s2, s3]] = await started({ shards: 4, groups: { 1: ["s1", "s2", "s3"] } })
    const statusOf = async (id: string) => await cluster.statusOf(id) as unknown as ShardedStatus | undefined
    while ((await statusOf("s1"))?.config?.groups.length !== 1) await cluster.admin("join", "1")
    await s3.end()
    while ((await statusOf("s1"))?.groups[1]?.role !== "leader") await cluster.admin("transfer", "s1", "--group", "1")
    await writeAll(client)
    await s2.kill()
    const file = join(cluster.folderOf("s2"), "groups", "1", "log-1")
    if (how === "deleted") rmSync(file)
    else halve(file)

    s2.start()
    await until("s2 to lose a group", async () => (await statusOf("s2"))?.lost !== undefined)
    expect(await statusOf("s2")).toMatchObject({ lost: ["1"] })
    expect(cluster.logOf("s2")).toContain("the log of group 1 on s2 has lost its end")
    // A second line may say that s2 is still replaying the controller's log.
    expect((await healthOf(cluster)).split("\n")[0]).toBe("this server has a shortened log")
    expect((await cluster.admin("status")).stdout).toContain("s2 has a shortened log of group 1")
    await s2.end()
    await expectRefused(cluster, "backup", `${cluster.folderOf("s2")}.backup`)
    s2.start()
    s3.start()
    await replaceAndRead(cluster, client)
  }
)
