// Goal: `lockstep admin` reports a malformed reply in one line, and accepts the replies of newer servers.
// Method: run the commands against a server of this process with given replies.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Command from "effect/cli/Command"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { expect, onTestFinished, test, vi } from "vitest"
import { admin } from "../../cli/commands/admin.ts"
import { exitCodeOf } from "../../cli/common/exitCodeOf.ts"
import { CurrentCluster } from "../../src/shell/ClusterFile.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { shardedStatus, status } from "./statusReplies.ts"

/** The body for each path, as JSON or as text, with the status code if it is not 200. */
type Replies = Readonly<Record<string, unknown>> & { readonly code?: number }

const run = async (args: string, replies: Replies, isSharded = false) => {
  const server = createServer(({ url = "" }, response) => {
    const body = replies[url]
    response.writeHead(replies.code ?? 200).end(typeof body === "string" ? body : JSON.stringify(body))
  }).listen(0, "127.0.0.1")
  await once(server, "listening")
  const folder = temporaryDirectory()
  const lines: Array<string> = []
  const spies = (["log", "error"] as const).map((name) =>
    vi.spyOn(console, name).mockImplementation((text: string) => void lines.push(...text.split("\n")))
  )
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore()
    server.close()
  })
  const file = join(folder, "cluster.json")
  const http = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const servers = { s1: { peers: "127.0.0.1:1", clients: "127.0.0.1:2", http } }
  writeFileSync(file, JSON.stringify({ cluster: "c", servers, ...isSharded && { shards: 2, groups: { 1: ["s1"] } } }))
  const exit = await Command.runWith(admin, { version: "0" })([...args.split(" "), "--cluster", file]).pipe(
    Effect.provideService(CurrentCluster, {}),
    Effect.provide(NodeServices.layer),
    Effect.runPromiseExit
  )
  if (Exit.isFailure(exit)) lines.push((Cause.squash(exit.cause) as Error).message)
  return { code: exitCodeOf(exit), lines }
}

const sharded = shardedStatus("s1", status, { 1: status })

test.for<readonly [reason: string, reply: unknown, isSharded?: boolean]>([
  ["not JSON", "<html>\n\u001b[2J"],
  ["Expected object", null],
  ["id: Missing key", { healthy: true }],
  ["version: Missing key", { ...status, version: undefined }],
  ["term: Expected number", { ...status, term: "3" }],
  ["configuration.voters[0]: Expected array", { ...status, configuration: { voters: ["s1"], learners: [] } }],
  ["problems[0]: Expected object", { ...status, problems: [null] }],
  ["groups.1.has: Missing key", { ...sharded, groups: { 1: { ...status, config: 1 } } }, true],
  ["groups.\\u000a: Expected object", { ...sharded, groups: { "\n": 1 } }, true],
  ["config: Missing key", { ...sharded, config: undefined }, true]
])("a server with a malformed status is unreachable: %s", async ([reason, reply, isSharded]) => {
  const { code, lines } = await run("status", { "/status": reply }, isSharded)
  expect(lines).toContain(`s1 is unreachable: unexpected reply to GET /status: ${reason}`)
  expect(code).toBe(1)
})

test.for<readonly [code: number, body: unknown, reason: string]>([
  [404, "", "HTTP status 404 for /status: check the http address, and that the server runs with this cluster file"],
  [500, {}, "HTTP status 500"],
  [502, "<html>\n", "HTTP status 502"],
  [403, { type: "refused", reason: "no admin role" }, "no admin role"],
  [403, {}, "HTTP status 403: {}"],
  [403, "{", "HTTP status 403: {"]
])("the status code %i with the body %j is reported as: %s", async ([code, body, reason]) => {
  expect((await run("status", { "/status": body, code })).lines).toContain(`s1 is unreachable: ${reason}`)
})

test.for<readonly [args: string, replies: Replies, code: number, line: string]>([
  ["snapshot", { "/snapshot": {} }, 1, "s1: unreachable: unexpected reply to POST /snapshot: "],
  ["join 1", { "/wish": { type: "done" } }, 3, "outcome unknown: s1: unexpected reply to POST /wish: config: Missing"],
  // The request may have had an effect, so it must not be repeated.
  ["join 1", { "/wish": { type: "queued" } }, 3, "outcome unknown: s1: unexpected reply to POST /wish: "],
  ["transfer --group 1", { "/groups/1/transfer": null }, 3, "s1: unexpected reply to POST /groups/1/transfer: "]
])("admin %s reports the malformed reply %j with exit code %i", async ([args, replies, code, line]) => {
  const found = await run(args, { "/status": sharded, ...replies }, true)
  expect(found.lines).toContainEqual(expect.stringContaining(line))
  expect(found.code).toBe(code)
})

test("the status of a newer version is accepted, and --json prints it unchanged", async () => {
  const reply = { zone: "a", ...status, problems: [{ severity: "note", text: "idle", since: 1 }] }
  const { code, lines } = await run("status --json", { "/status": reply })
  expect(JSON.stringify(JSON.parse(lines.join("\n")).servers)).toBe(JSON.stringify([{ id: "s1", answer: reply }]))
  expect(code).toBe(0)
})

test("a server that still runs unsharded is not reported as unreachable", async () => {
  const { lines } = await run("status --json", { "/status": status }, true)
  expect(JSON.parse(lines.slice(0, -1).join("\n")).servers).toEqual([{ id: "s1", answer: status }])
})
