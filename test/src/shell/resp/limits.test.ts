// Goal: a request beyond a limit is refused at once and without effect, and the server goes on. Method: one server with
// small limits on virtual time, and conversations over fakes.
import * as Effect from "effect/Effect"
import type * as Scope from "effect/Scope"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../../src/client/Clerk.ts"
import type { Front } from "../../../../src/client/Frontend.ts"
import { lock } from "../../../../src/client/Lock.ts"
import { Servers } from "../../../../src/client/Servers.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { exceeded, maxDurationMs } from "../../../../src/kv/Limits.ts"
import { writes } from "../../../../src/kv/Demands.ts"
import { shardOf } from "../../../../src/shards/shardOf.ts"
import { array, bulk, encode, encodeCommand, error, integer, nil } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import { nowMs } from "../../../check/runs/simulation/replicas/virtualTime.ts"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, memoryReplica, serverOf, Terminal, testServer } from "./fakes.ts"
import { commandTimeout, runSmall, shards, smallLimits, startSmallServer, topologies } from "./SmallServer.ts"
import type { Send, SmallServer, Topology } from "./SmallServer.ts"

type Words = ReadonlyArray<string>

const longest = "v".repeat(smallLimits.value)
const keysIn = (shard: number, count: number): Words =>
  Array.from({ length: 400 }, (_, n) => `k${n}`).filter((key) => shardOf(key, shards) === shard).slice(0, count)
const [a, b] = [keysIn(1, 1)[0]!, keysIn(2, 1)[0]!]

const withServer = <A>(
  topology: Topology,
  use: (send: Send, server: SmallServer) => Generator<Effect.Effect<unknown, unknown, Scope.Scope | Servers>, A, never>,
  wrap?: (front: Front["Service"]) => Front["Service"]
): A =>
  runSmall(Effect.gen(function*() {
    const server = yield* startSmallServer(topology, wrap)
    const send = yield* server.connect
    return yield* Effect.provideService(Effect.gen(() => use(send, server)), Servers, server.servers)
  }))

const exec = (send: Send, commands: ReadonlyArray<Words>): Effect.Effect<RespValue> =>
  Effect.andThen(Effect.forEach([["MULTI"], ...commands], (words) => send(...words)), send("EXEC"))

const numberIn = (reply: RespValue): number =>
  Number(reply.type === "integer" ? reply.value : reply.type === "simple" ? reply.text : NaN)

describe.each(topologies)("%s", (topology) => {
  test("a transaction whose entry would exceed the limit is refused, and a smaller one succeeds", () =>
    withServer(topology, function*(send) {
      const keys = keysIn(1, 9)
      for (const key of keys) yield* send("SET", key, longest)
      expect(yield* exec(send, [["DEL", b, ...keys]])).toEqual(error(exceeded.entry(smallLimits)))
      expect(yield* send("EXISTS", ...keys)).toEqual(integer(9))
      expect(yield* exec(send, [["DEL", ...keys.slice(0, 7)]])).toEqual(array([integer(7)]))
    }))

  test("a reply beyond the limit is refused, and its transaction has no effect", () =>
    withServer(topology, function*(send) {
      yield* send("SET", a, longest)
      const most = Array.from({ length: smallLimits.reply / smallLimits.value }, () => a)
      const refused = error(exceeded.reply(smallLimits))
      expect(yield* send("MGET", ...most)).toEqual(array(most.map(() => bulk(longest))))
      expect(yield* send("MGET", ...most, a)).toEqual(refused)
      expect(yield* send("LOCKSTEP.READ", "ends", ...most, a)).toEqual(refused)
      expect(yield* exec(send, [["SET", b, "1"], ["MGET", ...most], ["GET", a]])).toEqual(refused)
      expect(yield* send("GET", b)).toEqual(nil)
    }))

  test("the library cannot append beyond the value limit", () =>
    withServer(topology, function*(send) {
      const clerk = yield* makeClerk()
      yield* clerk.append(a, longest)
      const refusal = yield* Effect.flip(clerk.append(a, "v"))
      expect(refusal).toMatchObject({ _tag: "Unavailable", reason: `s1: ${exceeded.grownValue(smallLimits)}` })
      expect(yield* send("GET", a)).toEqual(bulk(longest))
    }))

  test("a swap that is longer than any string is refused", () =>
    withServer(topology, function*(send) {
      const value = "v".repeat(2 ** 28)
      const refusal = yield* Effect.flip((yield* makeClerk()).swap([], [[a, value], [a, value], [a, value], [b, "1"]]))
      expect(refusal.message).toBe(`not done: ${exceeded.entry(smallLimits)}`)
      expect(yield* send("GET", b)).toEqual(nil)
    }))

  test("a lease of Number.MAX_SAFE_INTEGER counts as the longest one", () =>
    withServer(topology, function*(send) {
      yield* lock(yield* makeClerk(), "job", { lease: Number.MAX_SAFE_INTEGER })
      const left = numberIn(yield* send("PTTL", "job"))
      expect([left > maxDurationMs - 1000, left <= maxDurationMs]).toEqual([true, true])
    }))

  test.each([maxDurationMs + 1, -1, 1.5, NaN])(
    "the library refuses a TTL of %d without an entry",
    (ttl) =>
      withServer(topology, function*(_, { entries }) {
        const to = [[a, "1"], [b, "1"]] as const
        const refusal = yield* Effect.flip(
          (yield* makeClerk()).execute({ op: "swap", from: [], to, lives: [[a, ttl]] })
        )
        expect(refusal).toMatchObject({ _tag: "Unavailable", message: expect.stringContaining(exceeded.duration) })
        expect(entries.filter(({ value }) => value.includes(`:${a} `))).toEqual([])
      })
  )
})

test("LOCKSTEP.DO and LOCKSTEP.TXN shorten an endless TTL, which earlier libraries send, and refuse an endless timeout", () =>
  withServer("intents", function*(send) {
    const session = `${numberIn(yield* send("LOCKSTEP.OPEN", "60000", "1"))}`
    const endless = ["put", a, "1", "last", a, `${Number.MAX_SAFE_INTEGER}`]
    const requests: ReadonlyArray<Words> = [
      ["LOCKSTEP.DO", session, "1", "1", "swap", ...endless],
      ["LOCKSTEP.TXN", "1", "decide", `1:${session}:2`, "2", ...endless]
    ]
    for (const words of requests) {
      yield* send("DEL", a)
      expect((yield* send(...words)).type).not.toBe("error")
      expect(Math.abs(numberIn(yield* send("PTTL", a)) - maxDurationMs)).toBeLessThan(1000)
    }
    const prepare = (ms: number) => send("LOCKSTEP.TXN", "1", "prepare", "2:1:1", session, "3", `${ms}`, ...endless)
    expect(yield* prepare(maxDurationMs + 1)).toEqual(error(exceeded.duration))
    expect((yield* prepare(maxDurationMs)).type).not.toBe("error")
  }))

test("the error of a cross-shard write states the outcome once", () =>
  withServer("intents", function*(send) {
    expect(yield* send("MSET", a, "1", b, "1")).toEqual(error("BUSY not done: s1: full"))
    expect((yield* Effect.flip((yield* makeClerk()).swap([], [[a, "1"], [b, "1"]]))).message).toBe("not done: s1: full")
  }, (front) => ({ ...front, ask: () => Effect.succeed({ type: "refused", reason: "full" }) })))

describe.each([["APPEND", "k", "2"], ["SET", "k", "12", "KEEPTTL"], ["SETRANGE", "k", "1", "2"]])("%s", (...words) => {
  const refusingSwaps = (reason: () => string | undefined) => (front: Front["Service"]): Front["Service"] => ({
    ...front,
    ask: (request, ...rest) =>
      request.type === "command" && request.operation.op === "swap" && reason() !== undefined
        ? Effect.succeed<Answer>({ type: "refused", reason: reason()! })
        : front.ask(request, ...rest)
  })

  test("a refusal by the quota does not drop the TTL", () => {
    let reason: string | undefined
    withServer("unsharded", function*(send) {
      yield* send("SET", "k", "1", "EX", "100")
      reason = "OOM full"
      expect([yield* send(...words), yield* send("TTL", "k")]).toEqual([error("OOM full"), integer(100)])
    }, refusingSwaps(() => reason))
  })
})

test("a command is not refused for the size of another in its batch", () =>
  withServer("unsharded", function*(send, { connect }) {
    const keys = keysIn(1, 9)
    for (const key of keys) yield* send("SET", key, longest)
    const [large, small] = [yield* connect, yield* connect]
    yield* Effect.forEach([["MULTI"], ["DEL", "n", ...keys]], (words) => large(...words))
    const replies = yield* Effect.all([send("APPEND", "n", "1"), large("EXEC"), small("APPEND", "n", "2")], {
      concurrency: "unbounded"
    })
    expect(replies).toEqual([integer(1), error(exceeded.entry(smallLimits)), integer(2)])
  }))

test("a deletion is not refused because a write in its batch meets the quota", () => {
  const full = (front: Front["Service"]): Front["Service"] => ({
    ...front,
    ask: (request, ...rest) =>
      request.type === "command" && writes(request.operation) && request.operation.op !== "put"
        ? Effect.succeed<Answer>({ type: "refused", reason: "OOM full" })
        : front.ask(request, ...rest)
  })
  withServer("unsharded", function*(send, { connect }) {
    yield* send("SET", "k", "1")
    const [deleter, writer] = [yield* connect, yield* connect]
    const commands = [send("APPEND", "k", "2"), deleter("GETDEL", "k"), writer("APPEND", "k", "3")]
    expect(yield* Effect.all(commands, { concurrency: "unbounded" })).toEqual([
      error("OOM full"),
      bulk("1"),
      error("OOM full")
    ])
  }, full)
})

test.each([
  ["GET", "k"],
  ["MGET", "k", "l"],
  ["TTL", "k"],
  ["EXISTS", "k"],
  ["WATCH", "k"],
  ["APPEND", "k", "v"],
  ["SET", "k", "v"],
  ["DBSIZE"],
  ["LOCKSTEP.READ", "follower", "k"],
  ["LOCKSTEP.OPEN", "1000"],
  ["LOCKSTEP.DO", "1", "1", "1", "get", "k"]
])("%s ends by commandTimeout at a replica that never replies", (...words) => {
  const silent = (front: Front["Service"]): Front["Service"] => ({
    ...front,
    ask: (_, patience = Infinity) => Effect.as(Effect.sleep(patience), { type: "unreachable", reason: "silent" }),
    read: () => {},
    map: Effect.never
  })
  withServer("unsharded", function*(send) {
    const start = yield* nowMs
    expect((yield* send(...words)).type).toBe("error")
    expect((yield* nowMs) - start).toBeLessThanOrEqual(1.1 * commandTimeout)
  }, silent)
})

describe("the memory of a connection", () => {
  const limits = { key: 64, value: 2 ** 23 }

  test("a long reply leaves in parts, as the client takes them", async () => {
    const [gateway, value] = [new MemoryGateway(), "v".repeat(100_000)]
    gateway.execute({ op: "put", key: "k", value })
    const terminal = new Terminal({ ...serverOf(gateway), limits })
    terminal.takes = false
    expect((await terminal.hear("MGET k k k none\r\nPING\r\n")).length).toBeLessThan(2 * value.length)
    terminal.takes = true
    terminal.conversation.drained()
    expect(terminal.output).toBe(`${encode(array([bulk(value), bulk(value), bulk(value), nil]), 2)}+PONG\r\n`)
  })

  test("large session commands wait while 64 MiB of them are in flight", () => {
    let asked = 0
    const replica = memoryReplica(
      undefined,
      Effect.suspend(() => Effect.andThen(Effect.sync(() => asked++), Effect.never))
    )
    const terminal = new Terminal({ ...testServer(undefined, replica), limits })
    const command = encodeCommand(["LOCKSTEP.DO", "1", "1", "1", "put", "k", "v".repeat(limits.value)])
    for (let sent = 0; sent < 12 && !terminal.paused; sent++) terminal.send(command)
    terminal.conversation.abandon()
    expect([asked, terminal.paused]).toEqual([8, true])
  })

  const smallHeap = () => {
    const server = testServer()
    Object.assign(server.intake.budget, { maxWords: 8, maxMadeBytes: 300 })
    return server
  }
  const tooMuch = "-ERR transaction makes more than 300 bytes of values"

  test("the heap bounds the arguments of a command and of a transaction, and the watched keys", () =>
    runDialogue([
      [encodeCommand("EXISTS 1 2 3 4 5 6 7".split(" ")).trimEnd(), ":0"],
      [encodeCommand("EXISTS 1 2 3 4 5 6 7 8".split(" ")).trimEnd(), "-ERR command of more than 8 words or 640 bytes"],
      ["WATCH 1 2 3 4 5 6 7", "+OK"],
      ["WATCH 7 8", "+OK"],
      ["WATCH 9", "-ERR more than 8 watched keys"],
      ["MULTI", "+OK"],
      [`MGET "" "" "" "" "" "" ""`, "+QUEUED"],
      ["PING", "-ERR transaction of more than 8 words"]
    ], smallHeap()))

  test("the heap bounds the values that a transaction makes, with those that only its reply keeps", () =>
    runDialogue([
      ["MULTI", "+OK"],
      ["SETBIT a 1600 1", "+QUEUED"],
      ["SETBIT b 1600 1", "+QUEUED"],
      ["EXEC", tooMuch],
      ["MULTI", "+OK"],
      ["SETBIT a 1600 1", "+QUEUED"],
      ["GET a", "+QUEUED"],
      ["EXEC", tooMuch],
      ["EXISTS a b", ":0"]
    ], smallHeap()))

  test("BITOP and COMMAND refuse work that only repeats one argument", () =>
    withServer("unsharded", function*(send) {
      yield* send("SET", "k", longest)
      const reply = yield* send("BITOP", "OR", "to", ...Array.from({ length: 65 }, () => "k"))
      expect(reply).toEqual(error(`ERR BITOP sources of more than ${smallLimits.reply} bytes`))
      expect(yield* send("COMMAND", "INFO", ...Array.from({ length: 10_001 }, () => ""))).toEqual(
        error("ERR more than 10000 command names")
      )
    }))
})

test("an exception on the fast path of a read does not reach the replica", async () => {
  const replica = memoryReplica()
  let finish = (): void => {}
  // A value with an expiry that is no text makes TTL throw.
  const front: Front["Service"] = {
    ...replica,
    read: (_keys, _mode, _shard, tell) => finish = () => tell([0 as unknown as string])
  }
  const terminal = new Terminal(testServer(undefined, replica, front))
  terminal.send("TTL k\r\n")
  finish()
  await terminal.hear("QUIT\r\n")
  expect(terminal.output).toBe(":-2\r\n+OK\r\n")
})
