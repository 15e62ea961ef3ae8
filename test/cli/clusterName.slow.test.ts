// Goal: no command uses a cluster of another name, and an operator can see what a server runs. Method: one real server,
// and a cluster file that differs in its name only.
import { execFile } from "node:child_process"
import { once } from "node:events"
import { existsSync } from "node:fs"
import { createServer } from "node:http"
import { expect, onTestFinished, test } from "vitest"
import packageJson from "../../package.json" with { type: "json" }
import { connect, Unavailable } from "../../entries/client.ts"
import { framesOfState } from "../../src/shell/backup/BackupFile.ts"
import { addressOf } from "../../src/wire/Address.ts"
import { build } from "../../src/wire/build.ts"
import { administer, backupFileOf } from "../src/shell/wholeServer/restoreSteps.ts"
import { lockstep } from "../support/Program.ts"
import { ServedCluster } from "../support/ServedCluster.ts"
import { status } from "./statusReplies.ts"

const run = (...words: ReadonlyArray<string>): Promise<{ code: number; stdout: string; stderr: string }> =>
  new Promise((resolve) => {
    const [program, ...args] = lockstep(...words)
    execFile(program!, args, (error, stdout, stderr) => resolve({ code: Number(error?.code ?? 0), stdout, stderr }))
  })

const name = "zürich 100%\n東"
const mismatch = `the server belongs to cluster ${JSON.stringify(name)}, not to "other"`

/** A cluster of s1 alone. The file of s2 has another name. */
const alone = async (fields: object): Promise<ServedCluster> => {
  const cluster = await ServedCluster.make()
  onTestFinished(() => cluster.remove())
  const common = { ...fields, servers: { s1: cluster.ports["s1"] } }
  cluster.configure("s1", { ...common, cluster: name })
  cluster.configure("s2", { ...common, cluster: "other" })
  return cluster
}

test.for([false, true])(
  "commands and the library refuse a cluster with another name; sharded: %s",
  async (isSharded) => {
    const cluster = await alone(isSharded ? { shards: 1, groups: { 1: ["s1"] } } : {})
    cluster.processes[0]!.start()
    if (isSharded) await administer(cluster, "join", "1")
    const fileOf = (id: string): ReadonlyArray<string> => ["--cluster", `${cluster.folderOf(id)}.json`]
    expect(await run("put", "k", "ours", "--timeout", "500", ...fileOf("s1"))).toMatchObject({ code: 0 })

    const commands = [
      ...["put k theirs", "get k", "watch k"].map((command) => `${command} --timeout 3`),
      ...["status", "snapshot", "transfer", "remove s1", `backup ${backupFileOf(cluster)}`].map((rest) =>
        `admin ${rest}`
      ),
      ...isSharded ? ["admin leave 1", "admin config"] : []
    ]
    for (const command of commands) {
      expect(await run(...command.split(" "), ...fileOf("s2")), command)
        .toMatchObject({ code: 2, stderr: expect.stringContaining(mismatch) })
    }
    const { clients } = cluster.ports["s1"]!
    const client = connect({ servers: [clients], cluster: "other", patience: 1000 })
    onTestFinished(client.close)
    await expect(client.delete("k")).rejects.toThrow(Unavailable)
    expect((await run("get", "k", "--servers", `${cluster.ports["s2"]!.clients}, ${clients}`)).stdout).toBe("ours\n")
  }
)

test.for(
  [
    [{}, 0, ""],
    [{ unconfirmed: true }, 2, "no quorum confirms s1"]
  ] as const
)("admin backup of a leader that reports %j exits with %i", async ([fields, code, reason]) => {
  const cluster = await alone({})
  const about = { cluster: name, index: 1, term: 1, date: "", ...fields }
  const leader = JSON.stringify({ ...status, id: "s1", leader: "s1", role: "leader" })
  const backup = Buffer.concat([...framesOfState(() => ["0 0 0 "], about)])
  const http = createServer(({ url }, response) => response.end(url === "/backup" ? backup : leader))
  await once(http.listen(addressOf(cluster.ports["s1"]!.http)), "listening")
  onTestFinished(() => void http.close())
  const file = backupFileOf(cluster)
  expect(await cluster.admin("backup", file)).toMatchObject({ code, stderr: expect.stringContaining(reason) })
  expect(existsSync(file)).toBe(code === 0)
})

test("a server reports its build beside the version, and the likely mistakes of its file", async () => {
  const { version } = packageJson
  expect(await run("--version")).toMatchObject({ stdout: `lockstep v${version}\n`, stderr: `build ${build}\n` })
  const cluster = await alone({ commandTimeout: 5 })
  cluster.processes[0]!.start()
  await cluster.leader(["s1"])
  const { stderr, stdout } = await cluster.admin("status", "--timeout", "500")
  expect(stdout).toContain(`\nversions: ${version} (s1)\nbuilds: ${build} (s1)\n`)
  expect(await (await fetch(`http://${cluster.ports["s1"]!.http}/metrics`)).text())
    .toContain(`lockstep_build_info{version="${version}",build="${build}"} 1`)
  expect(cluster.logOf("s1")).toContain(`s1 runs Lockstep ${version}, build ${build}`)
  for (const text of [stderr, cluster.logOf("s1")]) expect(text).toContain("commandTimeout: 5 is unusual")
})
