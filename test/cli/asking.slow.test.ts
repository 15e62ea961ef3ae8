// Goal: get, put, append, cas and delete end as their help says. Method: run them against
// servers without Raft (RespCluster.ts).
import { spawn } from "node:child_process"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { afterEach, beforeEach, describe, expect, test } from "vitest"
import { tableOf } from "../../src/kv/Table.ts"
import { RespCluster } from "../src/client/RespCluster.ts"
import { startSharded } from "../src/client/ShardedCluster.ts"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const folder = temporaryDirectory()

let cluster: RespCluster
beforeEach(async () => {
  cluster = await RespCluster.start()
})
afterEach(() => cluster.stop())
const addresses = () => cluster.servers.map(({ address }) => address)

/** Runs a command to its end, while the servers of this process answer it. */
const lockstep = (...args: ReadonlyArray<string>): Promise<{ readonly status: number | null; readonly stdout: string; readonly stderr: string }> =>
  new Promise((resolve) => {
    const child = spawn(process.execPath, [main(), ...args])
    let stdout = ""
    let stderr = ""
    child.stdout.setEncoding("utf8").on("data", (text: string) => stdout += text)
    child.stderr.setEncoding("utf8").on("data", (text: string) => stderr += text)
    child.on("close", (status) => resolve({ status, stdout, stderr }))
  })

describe("lockstep get, put, append, cas, delete", () => {
  /** What ends how; on a cluster where `there` is "old", and 7 the greatest token of the lock `l`. */
  const cases: ReadonlyArray<readonly [args: string, status: number, stdout: string, stderr: string]> = [
    ["get there", 0, "old\n", ""],
    ["get none", 1, "", "none is absent\n"],
    ["put none new", 0, "", ""],
    ["put none new --lock l --token 7", 0, "", ""],
    ["put none new --lock l --token 6", 1, "", "refused: the lock is no longer held with this token\n"],
    ["put none new --lock l", 2, "", "put: --lock and --token go together\n"],
    ["put none new --ttl 0", 2, "", "--ttl 0: expected more than 0\n"],
    ["append there er", 0, "", ""],
    ["get there --json", 0, "{\n  \"op\": \"get\",\n  \"key\": \"there\",\n  \"response\": \"old\"\n}\n", ""],
    ["cas there old new", 0, "", ""],
    ["cas there new newer", 1, "", "there has another value\n"],
    ["cas there new --absent", 1, "", "there is there already\n"],
    ["cas none new --absent", 0, "", ""],
    ["cas none --absent 1", 0, "", ""],
    ["cas there new", 2, "", "cas: expected KEY FROM TO, or KEY TO --absent\n"],
    ["cas there old new --absent", 2, "", "cas: expected KEY FROM TO, or KEY TO --absent\n"],
    ["get --raw no", 1, "", "no is absent\n"],
    ["put none -5", 0, "", ""],
    ["delete there", 0, "", ""],
    ["delete none", 1, "", "none is absent\n"],
    ["get there --read linearizable", 0, "old\n", ""],
    ["get there --timeout 0", 2, "", "--timeout 0: expected more than 0\n"],
    ["get there --cluster file", 2, "", "use either --servers HOST:PORT,... or --cluster FILE, not both\n"]
  ]

  test.each(cases)("%s", async (args, status, stdout, stderr) => {
    const words = [...args.split(" "), "--servers", addresses().join(",")]
    cluster.kv = { ...cluster.kv, data: tableOf([["there", "old"], ["l", "7"]]) }
    expect(await lockstep(...words)).toEqual({ status, stdout, stderr })
  })

  test("nobody there: exit code 2; an answer that doesn't come: exit code 3", async () => {
    const nobody = `127.0.0.1:${(await freePorts(1))[0]}`
    expect(await lockstep("put", "k", "v", "--timeout", "1", "--servers", nobody)).toEqual({
      status: 2,
      stdout: "",
      stderr: `not done: ${nobody}: connection refused\n`
    })
    cluster.servers[0]!.next = "silence"
    const address = addresses()[0]!
    expect(await lockstep("put", "k", "v", "--timeout", "3", "--servers", address)).toMatchObject({
      status: 3,
      stderr: expect.stringMatching(`^outcome unknown: ${address}: no answer within \\d+ ms\n$`)
    })
    expect(cluster.kv.data).toEqual(tableOf([["k", "v"]]))
  })

  test("with a cluster file: the addresses for clients in it", async () => {
    const file = join(folder, "cluster.json")
    const servers = cluster.servers.map(({ address, id }) => [id, { peers: "127.0.0.1:1", clients: address }])
    writeFileSync(file, JSON.stringify({ cluster: "demo", servers: Object.fromEntries(servers) }))
    expect(await lockstep("put", "--cluster", file, "--", "k", "-v")).toEqual({ status: 0, stdout: "", stderr: "" })
    expect(await lockstep("get", "k", "--cluster", file)).toMatchObject({ status: 0, stdout: "-v\n" })
    expect(await lockstep("get", "k", "--cluster", join(folder, "none"))).toMatchObject({ status: 2, stderr: expect.stringMatching(/none: cannot be read/) })
  })

  test("where groups share the map out: one server is enough to find the others", async () => {
    const sharded = await startSharded()
    const servers = ["--servers", `127.0.0.1:${sharded.ports.get("s3")}`]
    for (const key of ["a", "b", "é"]) {
      expect(await lockstep("put", key, "v", ...servers)).toEqual({ status: 0, stdout: "", stderr: "" })
      expect(await lockstep("get", key, ...servers)).toEqual({ status: 0, stdout: "v\n", stderr: "" })
    }
    await sharded.stop()
  })
})

test("admin snapshot waits for a server whose state is large", async () => {
  const server = createServer((_, response) => {
    setTimeout(() => response.setHeader("content-type", "application/json").end('{"index":7}'), 3_000)
  })
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve))
  const { port } = server.address() as AddressInfo
  const file = join(folder, "cluster.json")
  const [peers, clients] = await freePorts(2)
  writeFileSync(file, JSON.stringify({
    cluster: "one",
    servers: { s1: { peers: `127.0.0.1:${peers}`, clients: `127.0.0.1:${clients}`, http: `127.0.0.1:${port}` } }
  }))
  const { status, stdout } = await lockstep("admin", "snapshot", "--cluster", file)
  server.close()
  expect([status, stdout]).toEqual([0, "s1: the snapshot covers the log up to 7\n"])
})
