// Goal: the membership commands of `admin` exit as their help says, and a lost reply repeats no change.
// Method: run them against a mock leader that makes the change, refuses it, or closes the connection.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { writeFileSync } from "node:fs"
import { createServer } from "node:http"
import type { IncomingMessage, ServerResponse } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import type { Configuration } from "../../src/raft/Server.ts"
import type { Answered } from "../../src/shell/admin/MembersHttp.ts"
import type { Wish } from "../../src/shell/replica/MembershipStatus.ts"
import { main } from "../support/Program.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { status } from "./statusReplies.ts"

/**
 * What a leader says to one change after the other. `done`: it has made it; `lost`: it has, and hangs up instead of saying so;
 * `outdated`: others have just made one.
 */
type Says = "done" | "lost" | "outdated" | Answered

/** What the command has said so far. */
let said = ""

const admin = (args: ReadonlyArray<string>, ...says: ReadonlyArray<Says>) => adminOf(status.configuration, args, says)

/** The leader of these; the other voters follow it. `replaying`: the followers that it reports as replaying. */
const adminOf = async (
  first: Configuration,
  args: ReadonlyArray<string>,
  says: ReadonlyArray<Says>,
  replaying: () => ReadonlyArray<string> = () => []
) => {
  const asked: Array<string> = []
  let configuration = first
  const serve = (id: string) => (request: IncomingMessage, response: ServerResponse) => {
    const say = (answer: object) =>
      void response.setHeader("content-type", "application/json").end(JSON.stringify(answer))
    const who = id === "s1" ? { replayingFollowers: replaying() } : { id, role: "follower" }
    const members = { configuration, caughtUp: configuration.learners }
    if (request.url === "/status") return say({ ...status, ...members, ...who })
    let body = ""
    request.on("data", (chunk) => body += chunk).on("end", () => {
      const next = says[asked.length]!
      const { from: _, ...wish } = JSON.parse(body) as Wish & { readonly from: unknown }
      asked.push(`${request.url} ${JSON.stringify(wish)}`)
      if (typeof next === "object") return say(next)
      if (next === "outdated") return say({ type: "outdated", configuration })
      configuration = {
        voters: [wish.voters],
        learners: wish.learners,
        places: { ...configuration.places, ...wish.places }
      }
      if (next === "lost") request.socket.destroy()
      else say({ type: "done", configuration })
    })
  }
  const listeners = first.voters[0]!.map((id) => createServer(serve(id)).listen(0, "127.0.0.1"))
  await Promise.all(listeners.map((server) => once(server, "listening")))
  const folder = temporaryDirectory()
  onTestFinished(() => listeners.forEach((server) => server.close()))
  const file = join(folder, "cluster.json")
  const servers = first.voters[0]!.map((
    id,
    n
  ) => [id, {
    peers: `127.0.0.1:${2 * n + 1}`,
    clients: `127.0.0.1:${2 * n + 2}`,
    http: `127.0.0.1:${(listeners[n]!.address() as AddressInfo).port}`
  }])
  writeFileSync(file, JSON.stringify({ cluster: "c", servers: Object.fromEntries(servers) }))
  const child = spawn(process.execPath, [main(), "admin", ...args, "--cluster", file])
  let stdout = ""
  said = ""
  child.stdout.on("data", (text) => stdout += text)
  child.stderr.on("data", (text) => said += text)
  const [code] = await once(child, "close") as [number]
  return { code, stdout, stderr: said.replace(file, "FILE"), asked }
}

const place = ["--peers", "127.0.0.1:3", "--clients", "127.0.0.1:4"]
const places = { s2: '{"peers":"127.0.0.1:3","clients":"127.0.0.1:4"}' }

test.each<readonly [how: string, says: ReadonlyArray<Says>]>([
  ["as told", ["done", "done"]],
  ["though answers get lost", ["lost", "lost"]]
])("a new server becomes a learner, and then votes: %s", async (_, says) => {
  expect(await admin(["add", "s2", ...place], ...says)).toEqual({
    code: 0,
    stdout: "s1, s2 vote\n",
    stderr: "s2 becomes a learner\ns2 votes\n",
    asked: [
      `/members ${JSON.stringify({ voters: ["s1"], learners: ["s2"], places })}`,
      `/members ${JSON.stringify({ voters: ["s1", "s2"], learners: [] })}`
    ]
  })
})

test("adding a server whose disk has changed prints one line that advises admin replace", async () => {
  const hint = "s2 is not admitted, and its log says why. If it has lost its disk: lockstep admin replace s2\n"
  const blank = createServer((_, response) => {
    const waits = said.includes(hint) ? {} : { waitsFor: ["s1"] }
    response.setHeader("content-type", "application/json").end(
      JSON.stringify({ ...status, id: "s2", role: "follower", ...waits })
    )
  }).listen(0, "127.0.0.1")
  await once(blank, "listening")
  onTestFinished(() => void blank.close())
  const { stderr } = await admin(
    ["add", "s2", ...place, "--http", `127.0.0.1:${(blank.address() as AddressInfo).port}`],
    "done",
    "done"
  )
  expect(stderr).toBe(`s2 becomes a learner\nwaits until s2 has caught up\n${hint}s2 votes\n`)
})

test("an existing member can be added again without its addresses, which the log has", async () => {
  expect(await adminOf({ voters: [["s1"]], learners: ["s2"], places }, ["add", "s2"], ["done"]))
    .toMatchObject({ code: 0, stdout: "s1, s2 vote\n", stderr: "s2 votes\n" })
})

const stays = "s2 stays a learner: repeat this command only with --learner, or run lockstep admin promote s2\n"

test.each([[[], stays], [["--learner"], ""]])("a learner that moves stays a learner: %j", async (flags, note) => {
  const before: Configuration = { voters: [["s1"]], learners: ["s2"], places: { s2: "{}" } }
  expect(await adminOf(before, ["add", "s2", ...place, ...flags], ["done", "done"])).toEqual({
    code: 0,
    stdout: "s1 votes; learners: s2\n",
    stderr: `${note}s2 is reached elsewhere\n`,
    asked: [`/members ${JSON.stringify({ voters: ["s1"], learners: ["s2"], places })}`]
  })
})

test("repeating an interrupted add with the same addresses promotes the learner", async () => {
  expect(await adminOf({ voters: [["s1"]], learners: ["s2"], places }, ["add", "s2", ...place], ["done"]))
    .toMatchObject({ code: 0, stdout: "s1, s2 vote\n", stderr: "s2 votes\n" })
})

test("a member's address is not changed to one at which another server replies", async () => {
  const other = createServer((_, response) =>
    void response.setHeader("content-type", "application/json").end(JSON.stringify({ ...status, id: "s4" }))
  ).listen(0, "127.0.0.1")
  await once(other, "listening")
  onTestFinished(() => void other.close())
  const http = `127.0.0.1:${(other.address() as AddressInfo).port}`
  expect(await admin(["add", "s1", ...place, "--http", http]))
    .toMatchObject({
      code: 2,
      stderr: `s1 is already a member, and is not reachable at ${http}: s4 is there\n`,
      asked: []
    })
})

test("a leader transfers leadership before it is removed", async () => {
  const two: Configuration = { voters: [["s1", "s2"]], learners: [] }
  expect(await adminOf(two, ["remove", "s1"], [{ type: "done", configuration: two }, "done"])).toEqual({
    code: 0,
    stdout: "s2 votes\n",
    stderr: "s1 lets s2 lead\ns1 goes\n",
    asked: [`/transfer ${JSON.stringify({ to: "s2" })}`, `/members ${JSON.stringify({ voters: ["s2"], learners: [] })}`]
  })
})

test("a leader that is removed passes over a successor that replays", async () => {
  const three: Configuration = { voters: [["s1", "s2", "s3"]], learners: [] }
  expect(await adminOf(three, ["remove", "s1"], [{ type: "done", configuration: three }, "done"], () => ["s2"]))
    .toMatchObject({ code: 0, stderr: "s1 lets s3 lead\ns1 goes\n" })
})

test("the removal of a leader waits while every successor replays, unless it is forced", async () => {
  const two: Configuration = { voters: [["s1", "s2"]], learners: [] }
  const remove = (...flags: ReadonlyArray<string>) =>
    adminOf(
      two,
      ["remove", "s1", ...flags],
      [{ type: "done", configuration: two }, "done"],
      () => said.includes("waits") ? [] : ["s2"]
    )
  expect(await remove())
    .toMatchObject({ code: 0, stderr: "waits until s2 has replayed the log\ns1 lets s2 lead\ns1 goes\n" })
  expect(await remove("--force")).toMatchObject({ code: 0, stderr: "s1 lets s2 lead\ns1 goes\n" })
})

test("a transfer with an unknown outcome exits with 3, and names the current leader", async () => {
  const two: Configuration = { voters: [["s1", "s2"]], learners: [] }
  expect(await adminOf(two, ["transfer", "s2"], [{ type: "unknown", reason: "s2 hasn't taken over yet" }]))
    .toMatchObject({ code: 3, stdout: "", stderr: "s1 leads: s2 hasn't taken over yet\n" })
})

test("--force is passed to the leader", async () => {
  const { asked } = await adminOf({ voters: [["s1", "s2"]], learners: [] }, ["remove", "s2", "--force"], ["done"])
  expect(asked).toEqual([`/members ${JSON.stringify({ voters: ["s1"], learners: [], force: true })}`])
})

test("a change that was based on outdated members is planned again", async () => {
  expect(await admin(["add", "s2", "--learner", ...place], "outdated", "done"))
    .toMatchObject({ code: 0, stdout: "s1 votes; learners: s2\n", stderr: "s2 becomes a learner\n" })
})

test.each<readonly [args: ReadonlyArray<string>, says: ReadonlyArray<Says>, stderr: string]>([
  [
    ["add", "s2", ...place],
    [{ type: "refused", reason: "s3 can't change members yet" }],
    "s2 becomes a learner\ns3 can't change members yet\n"
  ],
  [["remove", "s1"], [], "no voter would be left\n"],
  [["remove", "s9"], [], "s9 is not a member (there are s1)\n"],
  [["promote", "s3"], [], "s3 is not a member (there are s1)\n"],
  [["replace", "s3"], [], "s3 is not a member (there are s1)\n"],
  [["transfer", "s3"], [], "s3 is not a member (there are s1)\n"],
  [["add", "s2"], [], "FILE: no server s2: give its addresses with --peers and --clients\n"],
  [["add", "s2", "--peers", "127.0.0.1:3"], [], "an address for --peers and one for --clients are needed\n"],
  [["add", "s2", "--peers", "nowhere", "--clients", "127.0.0.1:4"], [], "--peers nowhere: expected HOST:PORT\n"],
  [["remove", "all"], [], "all: expected an id like s1\n"]
])("%j is refused in one line, with exit code 2", async (args, says, stderr) => {
  const found = await admin(args, ...says)
  expect(found).toMatchObject({ code: 2, stdout: "", stderr })
  expect(found.asked).toHaveLength(says.length)
})
