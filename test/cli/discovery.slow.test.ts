// Goal: a command whose cluster file lists only a follower finds the other servers, or says which addresses it lacks.
// Method: mock servers, which report their peers' addresses, or do not know them.
import { execFile } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { main } from "../support/Program.ts"
import type { Ended } from "../support/ServedCluster.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { status } from "./statusReplies.ts"

const configuration = { voters: [["s1", "s2", "s3"]], learners: [] }

/** Starts a mock server with this status, and returns its entry in a cluster file. */
const mock = async (fields: object): Promise<object> => {
  const body = JSON.stringify({ ...status, configuration, role: "follower", leader: "s1", ...fields })
  const server = createServer((_, response) => void response.end(body)).listen(0, "127.0.0.1")
  await once(server, "listening")
  onTestFinished(() => void server.close())
  return { peers: "127.0.0.1:1", clients: "127.0.0.1:2", http: `127.0.0.1:${(server.address() as AddressInfo).port}` }
}

const admin = (s2: object, ...args: ReadonlyArray<string>): Promise<Ended> => {
  const cwd = temporaryDirectory()
  writeFileSync(join(cwd, "lockstep.json"), JSON.stringify({ cluster: "c", servers: { s2 } }))
  return new Promise((resolve) => {
    execFile(process.execPath, [main(), "admin", ...args], { cwd }, (error, stdout, stderr) => {
      resolve({ code: Number(error?.code ?? 0), stdout, stderr })
    })
  })
}

test("the status has the servers whose addresses a follower reports", async () => {
  const [s1, s3] = [await mock({ id: "s1", role: "leader" }), await mock({ id: "s3" })]
  const s2 = await mock({ id: "s2", addresses: { s1: JSON.stringify(s1), s3: JSON.stringify(s3) } })
  const { code, stdout } = await admin(s2, "status", "--json")
  expect(code).toBe(0)
  expect(JSON.parse(stdout).servers).toEqual(
    ["s1", "s2", "s3"].map((id) => ({ id, answer: expect.objectContaining({ id }) }))
  )
})

test("the status names the addresses that no server reports", async () => {
  const { code, stdout } = await admin(await mock({ id: "s2" }), "status")
  expect(code).toBe(1)
  expect(stdout).toContain("s1 is unreachable: no http address is known\n")
  expect(stdout).toContain("this verdict may be wrong: the cluster file lacks the http address of s1, s3\n")
})

test.each([
  ["s1", "no backup: s2 follows s1, which is unreachable: no http address is known\n"],
  [null, "no server leads: name a survivor with --from, or a data directory with --data\n"]
])("a backup advises --from only if no server follows a leader: %s", async (leader, stderr) => {
  expect(await admin(await mock({ id: "s2", leader }), "backup", "b")).toMatchObject({ code: 2, stderr })
})
