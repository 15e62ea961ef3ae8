// Goal: the client encodes each request as servers expect, and never takes a malformed reply for a result. Method: a
// server on the loopback that gives the reply that the test sets.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Layer from "effect/Layer"
import * as Context from "effect/Context"
import * as Scope from "effect/Scope"
import { once } from "node:events"
import * as net from "node:net"
import { expect, onTestFinished, test } from "vitest"
import type { InternalReadMode } from "../../../src/client/ReadMode.ts"
import { layer } from "../../../src/client/RemoteServers.ts"
import { Servers } from "../../../src/client/Servers.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import { votes } from "../../../src/shards/Intents.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { array, bulk, CommandParser, encode, error, integer, nil, simple } from "../../../src/wire/Resp.ts"
import type { RespValue } from "../../../src/wire/Resp.ts"

const timeoutMs = 600_000
const open: Request = { type: "open", timeout: 500 }
const command = (operation: Operation): Request => ({ type: "command", session: 7, seq: 3, first: 2, operation })

/** A client of one server, s1, which replies to LOCKSTEP.SERVERS with `list`. */
const setUp = async (list: RespValue = nil) => {
  const received: Array<string> = []
  let reply: RespValue = nil
  let listings = 0
  const firstCommands = new Map<net.Socket, string>()
  const server = net.createServer((socket) => {
    const parser = new CommandParser({ arguments: 32, bytes: 1024 })
    socket.on("error", () => {}).on("data", (chunk) => {
      parser.push(chunk as Buffer)
      for (let words = parser.next(); Array.isArray(words); words = parser.next()) {
        if (!firstCommands.has(socket)) firstCommands.set(socket, words[0]!)
        if (words[0] === "INFO") {
          socket.write("$0\r\n\r\n")
          continue
        }
        const isListing = words[0] === "LOCKSTEP.SERVERS"
        if (!isListing) received.push(words.join(" "))
        else if (words.length === 1) listings++
        socket.write(encode(isListing ? list : reply, 2), "latin1")
      }
    })
  })
  await once(server.listen(0, "127.0.0.1"), "listening")
  const address = { host: "127.0.0.1", port: (server.address() as net.AddressInfo).port }
  const scope = Scope.makeUnsafe()
  onTestFinished(async () => {
    await Effect.runPromise(Scope.close(scope, Exit.void))
    server.close()
  })
  const built = Layer.buildWithScope(layer({ servers: new Map([["s1", address]]) }), scope)
  const servers = Context.get(await Effect.runPromise(built), Servers)
  const replying = <A>(value: RespValue, effect: Effect.Effect<A>): Promise<A> => {
    reply = value
    return Effect.runPromise(effect)
  }
  return {
    servers,
    received,
    firstCommands,
    listings: () => listings,
    ask: (request: Request, value: RespValue, shard?: number) =>
      replying(value, servers.ask("s1", request, timeoutMs, shard)),
    commit: (value: RespValue) =>
      replying(value, servers.transact!("s1", { type: "commit", id: "4:1:1" }, timeoutMs, 2)),
    read: (keys: ReadonlyArray<string>, value: RespValue, mode: InternalReadMode = "linearizable") =>
      replying(value, servers.look!("s1", keys, mode, timeoutMs))
  }
}

const numbers = { 0: integer(0), 1: integer(1), 2: integer(2) }
const values = { nil, bulk: bulk("v"), ok: simple("OK"), queued: simple("QUEUED"), ...numbers }
const [text, nothing, truth] = [{ nil: null, bulk: "v" }, { ok: null }, { 0: false, 1: true }]

test.each<[string, Operation, Record<string, unknown>]>([
  ["get k", { op: "get", key: "k" }, text],
  ["add k 1", { op: "add", key: "k", value: "1" }, text],
  ["put k v", { op: "put", key: "k", value: "v" }, nothing],
  ["append k v", { op: "append", key: "k", value: "v" }, nothing],
  ["delete k", { op: "delete", key: "k" }, truth],
  ["delete k old", { op: "cas", key: "k", from: "old", to: null }, truth],
  ["cas k new", { op: "cas", key: "k", from: null, to: "new" }, truth],
  ["cas k new old", { op: "cas", key: "k", from: "old", to: "new" }, truth]
])("%s has a result only if the reply fits it", async (words, operation, responses) => {
  const { ask, received } = await setUp()
  for (const [name, value] of Object.entries(values)) {
    expect(await ask(command(operation), value), name).toEqual(
      name in responses
        ? { type: "replied", reply: { status: "OK", session: 7, seq: 3, response: responses[name] } }
        : { type: "unreachable", reason: `answered by ${value.type}` }
    )
  }
  expect(new Set(received)).toEqual(new Set([`LOCKSTEP.DO 7 3 2 ${words}`]))
})

test("a session is opened only by a number, and only a command can be stale or expired", async () => {
  const { ask, received } = await setUp()
  expect(await ask(open, integer(9), 4)).toEqual({ type: "replied", reply: { status: "OPENED", session: 9 } })
  expect(await ask(open, simple("OK"))).toMatchObject({ type: "unreachable" })
  expect(received).toEqual(["LOCKSTEP.OPEN 500 4", "LOCKSTEP.OPEN 500"])
  for (const [word, status] of [["STALE", "STALE"], ["SESSIONEXPIRED", "SESSION_EXPIRED"]] as const) {
    expect(await ask(command({ op: "get", key: "k" }), error(`${word} why`)))
      .toEqual({ type: "replied", reply: { status, session: 7, seq: 3 } })
    expect(await ask(open, error(`${word} why`))).toEqual({ type: "refused", reason: `${word} why` })
  }
})

test("a shard's vote is decoded unchanged, and any other reply leaves the outcome unknown", async () => {
  const { commit, received } = await setUp()
  for (const vote of votes) expect(await commit(simple(vote))).toEqual({ type: "replied", reply: vote })
  for (const wrong of [simple("OK"), bulk("yes")]) expect(await commit(wrong)).toMatchObject({ type: "unreachable" })
  expect(await commit(error("BUSY LOCKED"))).toEqual({ type: "busy", locked: true })
  expect(new Set(received)).toEqual(new Set(["LOCKSTEP.TXN 2 commit 4:1:1"]))
})

test("a read has a result only if the reply has one value for each key", async () => {
  const { read } = await setUp()
  expect(await read(["a", "b"], array([bulk("v"), nil]))).toEqual({ type: "replied", reply: ["v", null] })
  for (const wrong of [bulk("v"), array([nil, nil, nil]), array([bulk("v"), integer(1)])]) {
    expect(await read(["a", "b"], wrong)).toMatchObject({ type: "unreachable" })
  }
  expect(await read(["a"], array([bulk("x"), bulk("y")]), "scan")).toEqual({ type: "replied", reply: ["x", "y"] })
  expect(await read(["a"], array([bulk("x"), integer(1)]), "scan")).toMatchObject({ type: "unreachable" })
})

test.each([
  ["NOTLEADER", { type: "notLeader", leader: null }],
  ["NOTLEADER s1", { type: "notLeader", leader: "s1" }],
  ["WRONGGROUP", { type: "elsewhere", server: null }],
  ["WRONGGROUP s2 127.0.0.1:1", { type: "elsewhere", server: "s2" }],
  ["BUSY try again", { type: "busy" }],
  ["OOM no room", { type: "refused", reason: "OOM no room" }]
])("the error %s means the same for requests and for reads", async (said, answer) => {
  const { ask, read } = await setUp()
  expect([await ask(open, error(said)), await read(["k"], error(said))]).toEqual([answer, answer])
})

test.each([["SHARDED", false], ["TAGGED", true]])("after %s, keys are routed as the servers do", async (word, tags) => {
  const { ask, received, servers } = await setUp()
  const keys = ["{a}1", "{a}2", "{a}3", "ключ"]
  expect(servers.shardOf!("k")).toBeUndefined()
  expect(await ask(open, error(`${word} 64 shards`))).toMatchObject({ type: "refused" })
  expect(keys.map(servers.shardOf!)).toEqual(keys.map((key) => shardOf(key, 64, tags)))
  expect(await ask(open, integer(1))).toMatchObject({ type: "refused" })
  expect(received).toHaveLength(1)
})

test("a server that the client does not know is not asked", async () => {
  const { servers } = await setUp()
  expect(await Effect.runPromise(servers.ask("s9", open, timeoutMs))).toMatchObject({ type: "unsent" })
})

test("the client learns only well-formed entries of the server list, and does not fetch it for every request", async () => {
  const entries = ["s2 127.0.0.1:1", "s3", "s4 nowhere", "s5 127.0.0.1:2 more"].map(bulk)
  const lists = [array([integer(1), ...entries, integer(5)]), array([bulk("1"), ...entries]), array([]), nil]
  for (const [n, list] of lists.entries()) {
    const { ask, listings, servers } = await setUp(list)
    const start = performance.now()
    for (let request = 0; request < 3; request++) await ask(open, integer(1))
    expect(servers.ids).toEqual(n === 0 ? ["s1", "s2"] : ["s1"])
    expect(listings()).toBeLessThanOrEqual(1 + (performance.now() - start) / 5_000)
  }
})

test("each connection begins with LOCKSTEP.SERVERS, so that no read of a locked key delays its other replies", async () => {
  const { ask, firstCommands } = await setUp()
  for (let request = 0; request < 2; request++) await ask(open, integer(1))
  for (const socket of firstCommands.keys()) socket.destroy()
  await expect.poll(() => ask(open, integer(1)), { timeout: timeoutMs }).toMatchObject({ type: "replied" })
  expect([...firstCommands.values()]).toEqual(["LOCKSTEP.SERVERS", "LOCKSTEP.SERVERS"])
})
