// Goal: `serve` sizes Node's thread pool before the command line has used it. Method: count a sharded server's threads.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { readdirSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { createInterface } from "node:readline"
import { expect, test } from "vitest"
import { freePorts } from "../../check/tools/support/freePorts.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { prepared } from "../support/prepared.ts"

const threadsWith = async (size) => {
  const cwd = temporaryDirectory()
  const [peers, clients] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const file = { cluster: "c", servers: { s1: { peers, clients } }, controller: ["s1"], groups: { 1: ["s1"] } }
  writeFileSync(join(cwd, "lockstep.json"), JSON.stringify(file))
  prepared(join(cwd, "lockstep-data/s1"))
  const server = spawn(process.execPath, [main(), "serve"], { cwd, env: { ...process.env, UV_THREADPOOL_SIZE: size } })
  const closed = once(server, "close")
  try {
    for await (const line of createInterface(server.stderr))
      if (line.includes("serves clients on")) return readdirSync(`/proc/${server.pid}/task`).length
    throw new Error("the server did not start")
  } finally {
    server.kill("SIGKILL")
    await closed
  }
}

test.runIf(process.platform === "linux")("a server with one group has a pool of 12 threads (needs /proc)", async () => {
  expect(await threadsWith(undefined) - await threadsWith("4")).toBe(12 - 4)
})
