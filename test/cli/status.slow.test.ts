// Goal: `admin status` says what an operator can do next. Method: made-up statuses of servers.
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:net"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { statusOf } from "../../cli/admin/status.ts"
import { error, warning } from "../../src/shell/monitoring/Health.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { status } from "./statusReplies.ts"

test("a cluster of two with one lost disk is unavailable, and the status advises admin replace", () => {
  const configuration = { voters: [["s1", "s2"]], learners: [] }
  const s1 = { ...status, role: "preCandidate", leader: null, configuration } as const
  const servers = [{ id: "s1", answer: s1 }, { id: "s2", answer: { ...s1, id: "s2", waitsFor: ["s1"] } }]
  const { text, works } = statusOf({ servers, configuration })
  expect(works).toBe(false)
  expect(text).toContain(
    "s2 has a new disk, and waits until s1 has recorded it. If it has lost its disk: lockstep admin replace s2\n"
  )
})

test("when no server replies, the status says that the cluster file may be out of date", () => {
  expect(statusOf({ servers: [{ id: "s1", unreachable: "connection refused" }] }))
    .toMatchObject({ works: false, text: expect.stringMatching(/\nno server responds: .* the cluster file$/) })
})

test("a server that waits to be added is not mistaken for one that has lost its disk", () => {
  const servers = [
    { id: "s1", answer: status },
    { id: "s4", answer: { ...status, id: "s4", role: "follower", leader: null, waitsFor: [] } }
  ] as const
  expect(statusOf({ servers, configuration: status.configuration }).text)
    .toContain("s4 has a new disk, and waits until it is added to the cluster: lockstep admin add s4\n")
})

test("each server's version is shown", () => {
  const servers = [{ id: "s1", answer: { ...status, version: "1.2.3" } }, { id: "s2", answer: { ...status, id: "s2" } }]
  expect(statusOf({ servers }).text).toContain("\nversions: 1.2.3 (s1), 1.0.0 (s2)\n")
})

const configuration = { voters: [["s1", "s2", "s3"]], learners: [] }
const three = (...more: ReadonlyArray<object>) =>
  statusOf({
    configuration,
    servers: ["s1", "s2", "s3"].map((id, n) => ({
      id,
      answer: { ...status, id, configuration, role: n === 0 ? "leader" : "follower", ...more[n] } as const
    }))
  })

test("each server's problems are shown, and a cluster with a minority of them works", () => {
  const { text, works } = three({ problems: [warning("a")] }, { stalledMs: 5000, problems: [error("b")] })
  expect([works, text.split("\n").slice(-3, -1)]).toEqual([true, ["s1: warning: a", "s2: b"]])
})

test("a cluster is unavailable if the disk of its leader or of a majority is stalled, or no server can serve", () => {
  const [stalled, expired] = [{ stalledMs: 5000 }, { problems: [error("expired")] }]
  const verdicts = [three(stalled), three({}, stalled, stalled), three(expired, expired, expired)]
  expect(verdicts.map(({ text, works }) => [works, text.split("\n").at(-1)])).toEqual([
    [false, "unavailable: the disk is stalled on s1"],
    [false, "unavailable: the disk is stalled on s2, s3"],
    [false, "unavailable: no server can serve"]
  ])
})

test("a cluster is unavailable if its leader refuses writes", () => {
  const { text, works } = three({ writesRefused: "DIVERGED" })
  expect([works, text.split("\n").at(-1)]).toEqual([false, "unavailable: s1 refuses writes"])
})

test("--timeout sets the time after which a silent server is unreachable", async () => {
  const silent = createServer((socket) => socket.on("error", () => {}).resume()).listen(0, "127.0.0.1")
  await once(silent, "listening")
  const directory = temporaryDirectory()
  onTestFinished(() => void silent.close())
  const at = `127.0.0.1:${(silent.address() as AddressInfo).port}`
  writeFileSync(
    join(directory, "lockstep.json"),
    JSON.stringify({ cluster: "c", servers: { s1: { peers: at, clients: at, http: at } } })
  )
  const run = (seconds: string) =>
    spawnSync(process.execPath, [main(), "admin", "status", "--timeout", seconds], { cwd: directory, encoding: "utf8" })
  expect(run("0.05")).toMatchObject({
    status: 1,
    stdout: expect.stringContaining("s1 is unreachable: timeout: no reply within 0.05 s")
  })
  expect(run("0")).toMatchObject({ status: 2, stderr: expect.stringContaining("--timeout 0: expected more than 0") })
})
