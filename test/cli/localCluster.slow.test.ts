// Goal: a first cluster needs no flags. Method: run the commands in an empty directory. The only server that is contacted
// listens on ports that the operating system chose for it.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { existsSync, readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import * as Effect from "effect/Effect"
import { beforeEach, expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { makeClerk } from "../../src/client/Clerk.ts"
import { layerBytes } from "../../src/client/RemoteServers.ts"
import { noCluster } from "../../cli/common/localCluster.ts"
import { readClusterFile } from "../../src/shell/ClusterFile.ts"
import { main } from "../support/Program.ts"
import { until } from "../../check/tools/support/until.ts"
import { temporaryDirectory } from "../support/temporary.ts"

let cwd = ""
beforeEach(() => {
  cwd = temporaryDirectory()
})

/** The output has one character a byte. */
const lockstep = (line: string): { status: number | null; stdout: string; stderr: string } => {
  const args = [main(), ...line.split(" ")]
  const { status, stderr, stdout } = spawnSync(process.execPath, args, { cwd, encoding: "latin1" })
  return { status, stdout, stderr }
}
const addresses = () => Effect.runSync(readClusterFile(join(cwd, "lockstep.json"))).addresses

/** Starts a server without flags, and returns the function that stops it. */
const serve = async (): Promise<() => Promise<unknown>> => {
  const server = spawn(process.execPath, [main(), "serve"], { cwd })
  onTestFinished(() => void server.kill("SIGKILL"))
  const closed = once(server, "close")
  let log = ""
  server.stderr.on("data", (text) => log += text)
  await until("the server to start", () => log.includes("serves clients") || server.exitCode !== null)
  expect(log).toContain("serves clients on 127.0.0.1:")
  return () => {
    server.kill("SIGTERM")
    return closed
  }
}

test("serve needs no flags, keeps its data, and is found by other commands; get prints bytes unchanged", async () => {
  let stop = await serve()
  expect(lockstep("put é é --timeout 300")).toEqual({ status: 0, stdout: "", stderr: "" })
  const bytes = String.fromCharCode(...Array(256).keys())
  await Effect.runPromise(
    makeClerk({ patience: 300_000 }).pipe(
      Effect.flatMap((clerk) => clerk.execute({ op: "put", key: "bytes", value: bytes })),
      Effect.provide(layerBytes({ servers: new Map([["s1", addresses().get("s1")!.clients]]) }))
    )
  )
  expect(await stop()).toEqual([0, null])
  expect(existsSync(join(cwd, "lockstep-data/s1"))).toBe(true)

  stop = await serve()
  expect(lockstep("get é --timeout 300").stdout).toBe("\xc3\xa9\n")
  expect(lockstep("get bytes --timeout 300").stdout).toBe(`${bytes}\n`)
  expect(lockstep("get bytes --timeout 300 --raw").stdout).toBe(bytes)
  expect(lockstep("get bytes --timeout 300 --raw --log-level none").stdout).toBe(bytes)
  expect(JSON.parse(lockstep("get bytes --timeout 300 --json").stdout)).toMatchObject({ base64: btoa(bytes) })
  expect(lockstep("lock l --lease 600 -- echo ran")).toEqual({ status: 0, stdout: "ran\n", stderr: "" })
  await stop()
})

test.each([
  ["get k", noCluster],
  ["serve --id s2", noCluster],
  ["serve --cluster c.json --id s1", "serve: --cluster requires --id and --data"],
  ["init --servers 0", "--servers 0: expected 1 to 9"],
  ["init --port 65334", "--port 65334: expected 1 to 65333"]
])("%s is refused in an empty directory, and creates nothing", (line, message) => {
  expect(lockstep(line)).toEqual({ status: 2, stdout: "", stderr: `${message}\n` })
  expect(readdirSync(cwd)).toEqual([])
})

test("init writes a valid cluster file, and never replaces one", () => {
  expect(lockstep("init --servers 5")).toMatchObject({ status: 0, stdout: expect.stringContaining("serve --id s5") })
  expect([...addresses().keys()]).toEqual(["s1", "s2", "s3", "s4", "s5"])
  expect(new Set([...addresses().values()].flatMap(Object.values).map(({ port }) => port)).size).toBe(15)
  const before = readFileSync(join(cwd, "lockstep.json"), "utf8")
  expect(lockstep("init")).toMatchObject({ status: 2, stderr: "lockstep.json: already exists, and was not changed\n" })
  expect(readFileSync(join(cwd, "lockstep.json"), "utf8")).toBe(before)
})
