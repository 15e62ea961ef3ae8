// Goal: the commands of a pipeline share fsyncs, and each has the effect and the reply that it would have alone. Method:
// a real replica on virtual time, with and without shards; and a store in memory that refuses or delays operations.
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import { describe, expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import type { Front } from "../../../../src/client/Frontend.ts"
import { notDone, rejected } from "../../../../src/client/Gateway.ts"
import type { Refusal } from "../../../../src/client/Gateway.ts"
import type { InternalReadMode } from "../../../../src/client/ReadMode.ts"
import { writes } from "../../../../src/kv/Demands.ts"
import { operationBytes } from "../../../../src/kv/Limits.ts"
import { keysOf } from "../../../../src/kv/Map.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import { shardOfBytes } from "../../../../src/shards/shardOf.ts"
import { table } from "../../../../src/shell/resp/Commands.ts"
import { integer, simple } from "../../../../src/wire/Resp.ts"
import type { RespValue } from "../../../../src/wire/Resp.ts"
import { long } from "../../../support/long.ts"
import { exampleParts } from "./examples.ts"
import { MemoryGateway, memoryReplica, Terminal, testClient, testServer } from "./fakes.ts"
import { runSmall, shards, startSmallServer, topologies } from "./SmallServer.ts"

type Words = ReadonlyArray<string>

const times = <A>(count: number, make: (n: number) => A): Array<A> => Array.from({ length: count }, (_, n) => make(n))
const keysOfShard = (shard: number, count: number): Words =>
  times(10 * count, (n) => `k${n}`).filter((key) => shardOfBytes(key, shards, false) === shard).slice(0, count)
const lines = (...commands: Words): string => commands.map((command) => `${command}\r\n`).join("")

describe.each(topologies)("%s", (topology) => {
  test("1,000 writes to one shard, in pipelines of 50, take about 20 fsyncs", () =>
    runSmall(Effect.gen(function*() {
      const server = yield* startSmallServer(topology)
      const send = yield* server.connect
      const keys = keysOfShard(1, 50)
      const before = yield* server.saves
      for (let round = 0; round < 20; round++) {
        const replies = yield* send.pipeline(times(50, (n) => ["SET", keys[n]!, `${round}`]))
        expect(replies).toEqual(times(50, () => simple("OK")))
      }
      const saves = (yield* server.saves) - before
      expect(saves).toBeGreaterThanOrEqual(20)
      expect(saves).toBeLessThan(25)
    })))

  test.each([1, 2, 3])("a pipeline replies and writes as its commands do one by one (seed %i)", long, (seed) => {
    const random = new Random(seed)
    const keys = ["a", "b", "c", "d"]
    // The replies of these depend on the time or on the log.
    const known = [...table].filter(([name, { does }]) =>
      does !== undefined && !/TTL|TIME|EXPIRE|EX$|LOCKSTEP/.test(name)
    )
    const others: ReadonlyArray<Words> = [
      ["SET", "a", "text"],
      ["SET", "b", "9223372036854775807"],
      ["SET", "c", "1", "NX", "EX", "1000"],
      ["SET", "d", "2", "KEEPTTL"],
      ["SET", "a", "1", "NONSENSE"],
      ["SET", "k".repeat(65), "1"],
      ["SETRANGE", "b", "1020", "long"],
      ["EXPIRE", "a", "1000"],
      ["EXPIRE", "b", "0"],
      ["EXPIRE", "d", "1000", "NX"],
      ["PERSIST", "a"],
      ["PERSIST", "c"],
      ["GET"],
      ["PING"]
    ]
    const commands = times(400, (): Words => {
      const [name, command] = random.of(known)
      return random.percent(30) ? random.of(others) : [name, ...exampleParts(command, () => random.of(keys))]
    }).concat([["MGET", ...keys], ...keys.map((key) => ["PERSIST", key])])
    const run = (isPipelined: boolean): { readonly replies: ReadonlyArray<RespValue>; readonly entries: number } =>
      runSmall(Effect.gen(function*() {
        const { connect, entries } = yield* startSmallServer(topology)
        const send = yield* connect
        const replies = yield* isPipelined
          ? send.pipeline(commands)
          : Effect.forEach(commands, (words) => send(...words))
        return { replies, entries: entries.length }
      }))
    const [together, apart] = [run(true), run(false)]
    expect(together.replies).toEqual(apart.replies)
    expect(together.entries).toBeLessThan(apart.entries)
  })

  test("each write takes effect once and in order, although the leader loses every other reply", () =>
    runSmall(Effect.gen(function*() {
      let asked = 0
      const forgetful = (front: Front["Service"]): Front["Service"] => ({
        ...front,
        ask: (...request) =>
          Effect.map(
            front.ask(...request),
            (answer) => asked++ % 2 === 0 ? { type: "notLeader", leader: null } : answer
          )
      })
      const send = yield* (yield* startSmallServer(topology, forgetful)).connect
      const keys = [...keysOfShard(1, 2), ...keysOfShard(2, 2)]
      const replies = yield* send.pipeline(times(40, (n) => ["APPEND", keys[n % 4]!, `${n % 10}`]))
      expect(replies).toEqual(times(40, (n) => integer(1 + (n >> 2))))
      expect(yield* send("GET", keys[1]!)).toMatchObject({ value: "1593715937" })
      expect(asked).toBeGreaterThan(3)
    })))
})

const start = (before: (operation: Operation) => Effect.Effect<void, Refusal> = () => Effect.void) => {
  const gateway = new MemoryGateway(before)
  const clock = { ms: 0 }
  const reads: Array<{ readonly keys: number; readonly mode: InternalReadMode }> = []
  const read: typeof gateway.service.read = (keys, timeoutMs, mode = "linearizable") => {
    reads.push({ keys: keys.length, mode })
    return gateway.service.read(keys, timeoutMs, mode)
  }
  const server = {
    ...testServer({ ...gateway.service, read }, undefined, undefined, () => clock.ms),
    limits: { key: 64, value: 2 ** 23 }
  }
  const written = (): Words => gateway.operations.map(({ op }) => op).filter((op) => op !== "get")
  return { clock, gateway, reads, server, terminal: new Terminal(server), written }
}

test("at the quota only the writes get OOM, and deletions and reads succeed", async () => {
  const { gateway, terminal } = start((operation) =>
    writes(operation) ? Effect.fail(rejected("OOM full")) : Effect.void
  )
  gateway.execute({ op: "put", key: "a", value: "1" })
  expect(await terminal.hear(lines("DEL a", "SET b 1", "GET a", "SET c 1"))).toBe(
    lines(":1", "-OOM full", "$-1", "-OOM full")
  )
})

test("pipelined deletions do not copy large old values into the log", async () => {
  const { gateway, terminal } = start()
  const keys = times(50, (n) => `k${n}`)
  for (const key of keys) gateway.execute({ op: "put", key, value: "v".repeat(3000) })
  const before = gateway.operations.length
  expect(await terminal.hear(lines(...keys.map((key) => `DEL ${key}`)))).toBe(lines(":1").repeat(50))
  expect(gateway.operations.slice(before).reduce((sum, one) => sum + operationBytes(one), 0)).toBeLessThan(30_000)
})

test("after a conflict the commands run alone, as do the next ones, and later ones share an entry again", async () => {
  let conflicts = 1
  const { gateway, terminal, written } = start(({ op }) =>
    Effect.sync(() => void (op === "cas" && conflicts-- > 0 && gateway.execute({ op: "put", key: "n", value: "10" })))
  )
  expect(await terminal.hear(lines("INCR n", "INCR n"))).toBe(lines(":11", ":12"))
  await terminal.hear(lines("INCR n").repeat(300))
  expect(written()).toEqual(["put", "cas", ...times(258, () => "add"), "swap"])
  expect(terminal.output.endsWith(":312\r\n")).toBe(true)
})

test("after a conflict, the writes that read nothing still share an entry, and reads a round", async () => {
  let conflicts = 1
  const { gateway, reads, terminal, written } = start(({ op }) =>
    Effect.sync(() => void (op === "swap" && conflicts-- > 0 && gateway.execute({ op: "put", key: "n", value: "10" })))
  )
  const sets = times(20, (n) => `SET k${n} 1`)
  expect(await terminal.hear(lines(...sets, "INCR n"))).toBe(lines("+OK").repeat(20) + lines(":11"))
  expect(written()).toEqual(["put", "swap", "put", "swap", "add"])
  const commands = ["SET a 1 EX 9", "MSET b 1 c 1", "SET a 2 NX", "SET b 2", "SET c 2", "STRLEN a", "STRLEN b"]
  expect(await terminal.hear(lines(...commands))).toBe(lines("+OK", "+OK", "$-1", "+OK", "+OK", ":1", ":1"))
  expect(written().slice(5)).toEqual(["swap", "cas", "swap"])
  expect(reads.at(-1)).toMatchObject({ keys: 2 })
})

test("a full store is asked for few batches", async () => {
  let batches = 0
  const { terminal } = start(({ op }) => {
    if (op === "swap") batches++
    return Effect.fail(rejected("OOM full"))
  })
  expect(await terminal.hear(lines(...times(200, (n) => `SET k${n} 1`)))).toBe(lines("-OOM full").repeat(200))
  expect(batches).toBe(2)
})

describe("pipelined reads", () => {
  const gets = (count: number): Words => times(count, (n) => `GET k${n}`)
  const withValues = (count: number, bytes: number): ReturnType<typeof start> & { readonly replies: string } => {
    const started = start()
    const values = times(count, (n) => `${n}`.padEnd(bytes, "v"))
    for (const [n, value] of values.entries()) started.gateway.execute({ op: "put", key: `k${n}`, value })
    return { ...started, replies: values.map((value) => lines(`$${bytes}`, value)).join("") }
  }

  test.each(["linearizable", "stale"])("share a read of the store, in the connection's mode: %s", async (mode) => {
    const { reads, replies, terminal } = withValues(250, 8)
    expect(await terminal.hear(lines(`LOCKSTEP.READ ${mode}`, ...gets(250)))).toBe(lines("+OK") + replies)
    expect(reads).toEqual([{ keys: 16, mode }, { keys: 234, mode }])
  })

  test("are linearizable between writes, in any mode", async () => {
    const { reads, terminal } = start()
    await terminal.hear(lines("LOCKSTEP.READ stale", "SETNX a 1", "GET b", "SETNX c 1"))
    expect(reads).toEqual([{ keys: 3, mode: "linearizable" }])
  })

  test("before and after the writes see them in order, and stay out of their log entry", async () => {
    const { gateway, reads, terminal } = start()
    const lengths = ["STRLEN a", "STRLEN b"]
    expect(await terminal.hear(lines(...lengths, "SET a 1", "SET b 22", ...lengths)))
      .toBe(lines(":0", ":0", "+OK", "+OK", ":1", ":2"))
    expect(reads.map(({ keys }) => keys)).toEqual([2, 2])
    expect(gateway.operations.find(({ op }) => op === "swap")).toMatchObject({ from: [] })
  })

  test("that arrive during a batch see what was written before they arrived", async () => {
    const { gateway, server } = start()
    const reply = Latch.makeUnsafe(false)
    const read: typeof server.gateway.read = (...all) => Effect.tap(gateway.service.read(...all), reply.await)
    const terminal = new Terminal(testServer({ ...gateway.service, read }))
    await terminal.hear(lines("STRLEN a", "STRLEN a"))
    gateway.execute({ op: "put", key: "a", value: "1" })
    await terminal.hear(lines("STRLEN a", "STRLEN a"))
    reply.openUnsafe()
    expect(await terminal.hear("")).toBe(lines(":0", ":0", ":1", ":1"))
  })

  test("of 10 KB each form batches of less than 1 MiB", async () => {
    const { reads, replies, server, terminal } = withValues(200, 10_000)
    expect(await terminal.hear(lines(...gets(200))) === replies).toBe(true)
    expect(reads).toHaveLength(5)
    expect(server.intake.budget.held).toBe(0)
  })

  test("of large values run alone after one attempt, and later writes still share an entry", async () => {
    const { reads, replies, terminal, written } = withValues(40, 100_000)
    expect(await terminal.hear(lines(...gets(40), "SET a 1", "SET b 1")) === replies + lines("+OK", "+OK")).toBe(true)
    expect(reads.map(({ keys }) => keys)).toEqual([16, ...times(40, () => 1)])
    expect(written().at(-1)).toBe("swap")
  })

  test("and writes of a silent shard do not end the batches of another", async () => {
    const [down, up] = [keysOfShard(1, 3), keysOfShard(2, 3)]
    const isDown = (operation: Operation): boolean => keysOf(operation).some((key) => down.includes(key))
    const { reads, server, written } = start((one) => isDown(one) ? Effect.fail(notDone("silent")) : Effect.void)
    const gateway = { ...server.gateway, hasSilentShard: (key: string) => down.includes(key) }
    const commands = [down, up].flatMap((keys) => [...keys.map((k) => `SET ${k} 1`), ...keys.map((k) => `STRLEN ${k}`)])
    expect(await new Terminal({ ...server, gateway, front: { ...server.front, shards } }).hear(lines(...commands)))
      .toBe(["-BUSY not done: silent", "+OK", ":1"].map((line, n) => lines(line).repeat(n === 0 ? 6 : 3)).join(""))
    expect([written(), reads.at(-1)!.keys]).toEqual([["swap"], 3])
  })
})

test.each([
  ["makes", times(3, (n) => `SETRANGE k${n} 600000 v`)],
  ["reads", ["DEL large", "SET a 1", "DEL larger"]]
])("commands run alone if their batch %s more than 1 MiB", async (_, commands) => {
  const { gateway, terminal, written } = start()
  for (const key of ["large", "larger"]) gateway.execute({ op: "put", key, value: "v".repeat(600_000) })
  expect(await terminal.hear(lines(...commands))).not.toContain("-")
  expect(written()).toHaveLength(5)
  expect(Math.max(...gateway.operations.map(operationBytes))).toBeLessThan(2 ** 20)
})

test("a batch with an unknown outcome is not repeated, and no read in it gets UNKNOWN", async () => {
  let attempts = 0
  const lost = Effect.suspend(() => Effect.fail<Refusal>({ _tag: "OutcomeUnknown", message: `lost ${++attempts}` }))
  const { terminal } = start(({ op }) => op === "get" ? Effect.void : lost)
  expect(await terminal.hear(lines("SET a 1", "GET a", "SET b 1", "GET b"))).toMatch(
    /^-UNKNOWN lost 1\r\n-BUSY .*\r\n-UNKNOWN lost 1\r\n\$-1\r\n$/
  )
})

test("a command whose batch has used up its time gets BUSY and never runs", async () => {
  const { clock, gateway, terminal } = start(({ op }) =>
    op === "swap" ? Effect.andThen(Effect.sync(() => clock.ms += 1000), Effect.fail(notDone("no leader"))) : Effect.void
  )
  expect(await terminal.hear(lines("SET a 1", "SET b 1"))).toMatch(/^-BUSY .*\r\n\+OK\r\n$/)
  expect(gateway.operations).toEqual([{ op: "put", key: "b", value: "1" }])
})

test("a planned stop finishes the batch in flight, and begins nothing new", async () => {
  const store = Latch.makeUnsafe(false)
  const { server, terminal, written } = start(() => store.await)
  await terminal.hear(lines("SET a 1", "SET b 1", "PING", "SET c 1"))
  terminal.conversation.drain()
  await terminal.hear(lines("SET d 1"))
  expect([terminal.output, terminal.ended, terminal.conversation.isBusy]).toEqual(["", false, true])
  store.openUnsafe()
  expect(await terminal.hear("")).toBe(lines("+OK", "+OK"))
  expect([written(), terminal.ended, server.intake.budget.held]).toEqual([["swap"], true, 0])
})

test("if a batch has no effect during a planned stop, the commands without a reply have not run", async () => {
  const store = Latch.makeUnsafe(false)
  const { terminal, written } = start(({ op }) =>
    op === "swap" ? Effect.andThen(store.await, Effect.fail(notDone("no leader"))) : Effect.void
  )
  await terminal.hear(lines("SET a 1", "SET b 1", "SET c 1"))
  terminal.conversation.drain()
  store.openUnsafe()
  expect([await terminal.hear(""), written(), terminal.ended]).toEqual([lines("+OK"), ["put"], true])
})

test("a planned stop redirects a session's command at once, since its client retries safely", async () => {
  const terminal = new Terminal(testServer(undefined, memoryReplica(undefined, Effect.never)))
  await terminal.hear(lines("LOCKSTEP.DO 1 1 1 put k v"))
  terminal.conversation.drain()
  await terminal.hear("")
  expect([terminal.output, terminal.ended]).toEqual([lines("-NOTLEADER"), true])
})

test("a server that waits no longer replies to every command of a batch in flight, and to no later one", async () => {
  const { terminal } = start(() => Effect.never)
  await terminal.hear(lines("SET a 1", "SET b 1", "SET c 1", "GET a"))
  terminal.conversation.stop()
  expect(await terminal.hear("").then(() => terminal.output)).toMatch(/^(-UNKNOWN .*\r\n){3}$/)
  expect(terminal.ended).toBe(true)
})

test("the batch of a client that has gone counts until the store has replied, and no longer", async () => {
  const store = Latch.makeUnsafe(false)
  const { server, terminal, written } = start(() => store.await)
  await terminal.hear(lines(...times(500, (n) => `SET k${n} 1`)))
  terminal.conversation.abandon()
  expect(server.intake.budget.held).toBeGreaterThan(200_000)
  store.openUnsafe()
  await terminal.hear("")
  expect([server.intake.budget.held, written()]).toEqual([0, ["swap"]])
})

test("a batch gives a read-only client no write", async () => {
  const { server, written } = start()
  const terminal = new Terminal(server, { ...testClient(), role: "read-only" })
  expect(await terminal.hear(lines("GET a", "SET a 1", "SET b 1"))).toMatch(/^\$-1\r\n(-NOPERM .*\r\n){2}$/)
  expect(written()).toEqual([])
})

test("a batch ends at a command that changes the connection, and skips the replies that are not wanted", async () => {
  const { terminal, written } = start()
  const commands = ["CLIENT REPLY SKIP", "SET a 1", "INCR a", "MULTI", "SET b 1", "SET c 1", "DISCARD", "SELECT 1"]
  expect(await terminal.hear(lines(...commands, "SET d 1", "SET e 1"))).toMatch(
    /^:2\r\n\+OK\r\n(\+QUEUED\r\n){2}\+OK\r\n(-ERR .*\r\n){3}$/
  )
  expect(written()).toEqual(["put"])
})

test("a read of a silent shard does not hold up the pipeline at a replica that has no quorum", async () => {
  const { server } = start()
  const refusal = Effect.fail(notDone("silent"))
  const gateway = { ...server.gateway, hasSilentShard: () => true, read: () => refusal }
  const front = { ...server.front, shards, read: () => expect.unreachable("the replica would not reply") }
  expect(await new Terminal({ ...server, front, gateway }).hear(lines("GET k", "PING")))
    .toBe("-BUSY not done: silent\r\n+PONG\r\n")
})

test("a batch stays within one shard", async () => {
  const { server, written } = start()
  const [[a, b], [c, d]] = [keysOfShard(1, 2), keysOfShard(2, 2)] as [Words, Words]
  const commands = [
    `SET ${a} 1`,
    `SET ${b} 1`,
    `SET ${c} 1`,
    `SET ${d} 1`,
    `SET ${a} 2`,
    "OBJECT ENCODING",
    `SET ${b} 2`
  ]
  const replies = await new Terminal({ ...server, front: { ...server.front, shards } }).hear(lines(...commands))
  expect(written()).toEqual(["swap", "swap", "put", "put"])
  expect(replies).toContain("-ERR wrong number of arguments for 'object|encoding' command")
})
