// Goal: `admin join`, `leave` and `move` retry only a request that had no effect, and exit as their help says.
// Method: run them against a mock server that replies, refuses or closes the connection.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { main } from "../support/Program.ts"
import type { Outcome } from "../../src/shell/shards/ControllerRequests.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { processStatus, status } from "./statusReplies.ts"

const config = { num: 3, groups: [1, 2], holder: [1, 2] }

/** How `admin ARGS` ends in a cluster of one server, with this http address, if it has one. */
const run = async (args: string, http?: string) => {
  const folder = temporaryDirectory()
  const file = join(folder, "cluster.json")
  const s1 = { peers: "127.0.0.1:1", clients: "127.0.0.1:2", http }
  writeFileSync(file, JSON.stringify({ cluster: "c", shards: 2, servers: { s1 }, groups: { 1: ["s1"], 2: ["s1"] } }))
  const child = spawn(process.execPath, [main(), "admin", ...args.split(" "), "--cluster", file])
  let stdout = ""
  let stderr = ""
  child.stdout.on("data", (text) => stdout += text)
  child.stderr.on("data", (text) => stderr += text)
  const [status] = await once(child, "close") as [number]
  return { status, stdout, stderr: stderr.replace(file, "FILE") }
}

/** Ends of `admin ARGS` when the controller's leader says so to one wish after the other; `lost`: it hangs up instead. */
const admin = async (args: string, ...outcomes: ReadonlyArray<Outcome | "lost">) => {
  const wishes: Array<string> = []
  const server = createServer((request, response) => {
    const say = (answer: object) =>
      void response.setHeader("content-type", "application/json").end(JSON.stringify(answer))
    if (request.url === "/status") {
      say({ ...processStatus, id: "s1", groups: {}, config, controller: status })
      return
    }
    let body = ""
    request.on("data", (chunk) => body += chunk).on("end", () => {
      const outcome = outcomes[wishes.length]!
      wishes.push(`${request.method} ${request.url} ${body}`)
      if (outcome === "lost") request.socket.destroy()
      else say(outcome)
    })
  }).listen(0, "127.0.0.1")
  await once(server, "listening")
  onTestFinished(() => void server.close())
  return { ...await run(args, `127.0.0.1:${(server.address() as AddressInfo).port}`), wishes }
}

test("the command fails at once if no server has an http address", async () => {
  expect(await run("join 1")).toEqual({
    status: 2,
    stdout: "",
    stderr: "no server in the cluster file has an http address\n"
  })
})

test("a request is retried after replies that say that it had no effect", async () => {
  const found = await admin(
    "join 2",
    { type: "notDone", reason: "busy" },
    { type: "notLeader", leader: null },
    { type: "done", config }
  )
  expect(found).toMatchObject({ status: 0, stderr: "", stdout: expect.stringMatching(/^configuration 3\n/) })
  expect(found.wishes).toEqual(Array.from({ length: 3 }, () => 'POST /wish {"type":"join","groups":[2]}'))
})

test.each<readonly [args: string, outcome: Outcome | "lost", status: number, stderr: RegExp]>([
  ["leave 2", "lost", 3, /^outcome unknown: s1: .*; lockstep admin config shows the latest configuration\n$/],
  [
    "move 1 2",
    { type: "unknown", reason: "no answer" },
    3,
    /^outcome unknown: no answer; lockstep admin config shows the latest configuration\n$/
  ],
  ["move 1 2", { type: "refused", reason: "group 2 has shard 1 already" }, 2, /^group 2 has shard 1 already\n$/]
])("%s with the reply %j is not retried, and exits with %i", async (args, outcome, status, stderr) => {
  const found = await admin(args, outcome)
  expect(found).toMatchObject({ status, stdout: "", stderr: expect.stringMatching(stderr) })
  expect(found.wishes).toHaveLength(1)
})

test.each([
  ["join 3", "FILE: no group 3 (there are 1, 2)\n"],
  ["move 0 1", "FILE: no shard 0 (there are 1 to 2)\n"],
  ["move 3 1", "FILE: no shard 3 (there are 1 to 2)\n"]
])("%s is refused without a request to any server", async (args, stderr) => {
  expect(await admin(args)).toEqual({ status: 2, stdout: "", stderr, wishes: [] })
})
