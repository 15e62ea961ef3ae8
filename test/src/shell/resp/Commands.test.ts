// Goal: each command answers as Redis does, in its bytes, and does to the map what it says, at one moment. Method: what
// one types and what comes back, over a map in memory; somebody who gets in between; refusals.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import { createHash } from "node:crypto"
import { describe, expect, test } from "vitest"
import { defaultLimits } from "../../../../src/kv/Limits.ts"
import { keysOf, valueOf } from "../../../../src/kv/Map.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { until } from "../../../../check/tools/support/until.ts"
import { memoryReplica, slowRead, MemoryGateway, serverOf, Terminal, testClient, testServer } from "./fakes.ts"
import { tableOf } from "../../../../src/kv/Table.ts"
import { taskRunnerWith } from "../../../../src/wire/Tasks.ts"
import { long } from "../../../support/long.ts"
import { runDialogue } from "./dialogue.ts"
import type { Dialogue } from "./dialogue.ts"

describe("on keys", () => {
  test.each<[string, Dialogue]>([
    ["GET, SET", [
      ["GET k", "$-1"], ["SET k v", "+OK"], ["GET k", "$1 | v"], ["set k 'a b'", "+OK"], ["gEt k", "$3 | a b"],
      ["SET '' ''", "+OK"], ["GET ''", "$0 | "], ["GET constructor", "$-1"]
    ]],
    ["SET NX", [
      ["SET k 1 NX", "+OK"], ["SET k 2 nx", "$-1"], ["GET k", "$1 | 1"], ["SET k 3 NX GET", "$1 | 1"], ["GET k", "$1 | 1"],
      ["SET other 4 GET NX", "$-1"], ["GET other", "$1 | 4"]
    ]],
    ["SET XX", [
      ["SET k 1 XX", "$-1"], ["GET k", "$-1"], ["SET k 1 XX GET", "$-1"], ["GET k", "$-1"], ["SET k 2", "+OK"],
      ["SET k 3 XX", "+OK"], ["SET k 4 GET XX", "$1 | 3"], ["GET k", "$1 | 4"]
    ]],
    ["SET GET", [["SET k 1 GET", "$-1"], ["SET k 2 GET", "$1 | 1"], ["SET k 2 GET", "$1 | 2"], ["GET k", "$1 | 2"]]],
    ["SET IFEQ, IFNE", [
      ["SET k 1 IFEQ 0", "$-1"], ["GET k", "$-1"], ["SET k 1 IFNE 0", "+OK"], ["SET k 2 IFEQ 0", "$-1"], ["SET k 2 IFEQ 1", "+OK"],
      ["SET k 3 ifeq 1 get", "$1 | 2"], ["SET k 3 GET IFEQ 2", "$1 | 2"], ["SET k 4 IFNE 3", "$-1"], ["GET k", "$1 | 3"]
    ]],
    ["SET that asks for nothing more", [["SET k 1 KEEPTTL", "+OK"], ["SET k 2 NX keepttl", "$-1"], ["GET k", "$1 | 1"]]],
    ["SETNX, GETSET, GETDEL", [
      ["SETNX k a", ":1"], ["SETNX k b", ":0"], ["GETSET k c", "$1 | a"], ["GETSET l c", "$-1"], ["GETDEL k", "$1 | c"], ["GETDEL k", "$-1"],
      ["EXISTS k l", ":1"]
    ]],
    ["DELEX, UNLINK, TOUCH", [
      ["SET k a", "+OK"], ["DELEX k IFEQ b", ":0"], ["TOUCH k l", ":1"], ["DELEX k IFEQ a", ":1"], ["DELEX k IFEQ a", ":0"],
      ["SET k a", "+OK"], ["DELEX k IFEQ", "-ERR wrong number of arguments for 'delex' command"], ["DELEX k IFNE b", "-ERR DELEX option IFNE is not supported"],
      ["DELEX k", ":1"], ["SET k a", "+OK"], ["UNLINK k l", ":1"], ["GET k", "$-1"]
    ]],
    ["SET as it can't be", [
      ["SET k 1 NX XX", "-ERR syntax error"], ["SET k 1 FOO", "-ERR syntax error"], ["SET k 1 GET GET", "$-1"],
      ["SET k 1 EX 0", "-ERR invalid expire time in 'set' command"], ["SET k 1 EX", "-ERR syntax error"], ["SET k 1 EX x", "-ERR value is not an integer or out of range"], ["SET k 1 EX 10 PX 10", "-ERR syntax error"], ["SET k 1 KEEPTTL EX 1", "-ERR syntax error"], ["SET k 1 IFEQ", "-ERR syntax error"], ["SET k 1 NX IFEQ 1", "-ERR syntax error"],
      ["SET k 1 IFDEQ x", "-ERR SET option IFDEQ is not supported"],
      ["SET k", "-ERR wrong number of arguments for 'set' command"],
      ["GET k", "$1 | 1"]
    ]],
    ["APPEND, STRLEN", [
      ["STRLEN k", ":0"], ["APPEND k ab", ":2"], ["APPEND k \"\\xff\\x00\"", ":4"], ["STRLEN k", ":4"], ["GET k", "$4 | ab\xff\0"],
      ["APPEND k ''", ":4"]
    ]],
    ["DEL, EXISTS", [
      ["DEL k", ":0"], ["SET a 1", "+OK"], ["SET b 2", "+OK"], ["EXISTS a b c a", ":3"], ["DEL a c b a", ":2"], ["EXISTS a", ":0"]
    ]],
    ["MGET, MSET, MSETNX", [
      ["MGET k", "*1 | $-1"], ["MSET k v l w k x", "+OK"], ["MGET k k m l", "*4 | $1 | x | $1 | x | $-1 | $1 | w"], ["MSETNX m 1 l 2", ":0"],
      ["MSETNX m 1 n 2", ":1"], ["MGET m n", "*2 | $1 | 1 | $1 | 2"], ["MSET k", "-ERR wrong number of arguments for 'mset' command"],
      ["MSET k v l", "-ERR wrong number of arguments for 'mset' command"], ["MSETNX k v l", "-ERR wrong number of arguments for 'msetnx' command"]
    ]],
    ["INCR, DECR, INCRBY, DECRBY", [
      ["INCR k", ":1"], ["INCRBY k 41", ":42"], ["DECR k", ":41"], ["DECRBY k 50", ":-9"], ["GET k", "$2 | -9"],
      ["SET k 9223372036854775806", "+OK"], ["INCR k", ":9223372036854775807"], ["INCR k", "-ERR increment or decrement would overflow"],
      ["INCRBY k 01", "-ERR value is not an integer or out of range"], ["SET k ' 1'", "+OK"], ["INCR k", "-ERR value is not an integer or out of range"]
    ]],
    ["INCRBYFLOAT", [
      ["INCRBYFLOAT k 10.50", "$4 | 10.5"], ["INCRBYFLOAT k 0.1", "$4 | 10.6"], ["INCRBYFLOAT k -5", "$3 | 5.6"], ["SET k 5.0e3", "+OK"],
      ["INCRBYFLOAT k 2.0e2", "$4 | 5200"], ["INCRBYFLOAT k x", "-ERR value is not a valid float"],
      ["SET k 1e4932", "+OK"], ["INCRBYFLOAT k 1e4932", "-ERR increment would produce NaN or Infinity"]
    ]],
    ["GETRANGE, SETRANGE", [
      ["SET k 'This is a string'", "+OK"], ["GETRANGE k 0 3", "$4 | This"], ["GETRANGE k -3 -1", "$3 | ing"], ["SUBSTR k 10 100", "$6 | string"],
      ["GETRANGE k 5 3", "$0 | "], ["GETRANGE k 0 -100", "$1 | T"], ["GETRANGE k -1 -100", "$0 | "], ["GETRANGE l 0 -1", "$0 | "], ["SETRANGE k 10 xyz", ":16"], ["GETRANGE k 8 13", "$6 | a xyzi"],
      ["SETRANGE l 2 a", ":3"], ["GET l", "$3 | \0\0a"], ["SETRANGE m 5 ''", ":0"], ["EXISTS m", ":0"], ["SETRANGE l -1 a", "-ERR offset is out of range"],
      ["SETRANGE l 256 a", "-ERR value would be longer than 256 bytes"]
    ]],
    ["TYPE, RENAME, RENAMENX, COPY", [
      ["TYPE k", "+none"], ["SET k 1", "+OK"], ["TYPE k", "+string"], ["RENAME k l", "+OK"], ["MGET k l", "*2 | $-1 | $1 | 1"], ["RENAME k l", "-ERR no such key"],
      ["RENAME l l", "+OK"], ["SET m 2", "+OK"], ["RENAMENX l m", ":0"], ["RENAMENX l n", ":1"], ["RENAMENX l n", "-ERR no such key"], ["COPY n m", ":0"],
      ["COPY n m REPLACE", ":1"], ["COPY k m REPLACE", ":0"], ["COPY n m ALL", "-ERR syntax error"], ["COPY n n REPLACE", "-ERR source and destination objects are the same"], ["MGET l m n", "*3 | $-1 | $1 | 1 | $1 | 1"]
    ]],
    ["wrong numbers of words", [
      ["GET", "-ERR wrong number of arguments for 'get' command"], ["GET k l", "-ERR wrong number of arguments for 'get' command"],
      ["APPEND k", "-ERR wrong number of arguments for 'append' command"], ["DEL", "-ERR wrong number of arguments for 'del' command"],
      ["STRLEN", "-ERR wrong number of arguments for 'strlen' command"], ["MGET", "-ERR wrong number of arguments for 'mget' command"],
      ["EXISTS", "-ERR wrong number of arguments for 'exists' command"]
    ]]
  ])("%s", (_, dialogue) => runDialogue(dialogue))

  test("null has bytes of its own in RESP3", async () => {
    const terminal = new Terminal(testServer())
    expect(await terminal.hear("HELLO 3\r\n")).toMatch(/^%7\r\n/)
    expect(await terminal.hear("GET k\r\nMGET k\r\nSET k v XX\r\n")).toBe("_\r\n*1\r\n_\r\n_\r\n")
    expect(await terminal.hear("RESET\r\nGET k\r\n")).toBe("+RESET\r\n$-1\r\n")
  })

  test("as long as the limits is allowed, one more is refused and changes nothing", async () => {
    const gateway = new MemoryGateway()
    const terminal = new Terminal(testServer(gateway.service))
    const [key, value] = ["k".repeat(64), "v".repeat(256)]
    expect(await terminal.hear(encodeCommand(["SET", key, value]))).toBe("+OK\r\n")
    expect(await terminal.hear(encodeCommand(["SET", `${key}k`, "v"]))).toBe("-ERR key longer than 64 bytes\r\n")
    expect(await terminal.hear(encodeCommand(["DEL", "a", `${key}k`]))).toBe("-ERR key longer than 64 bytes\r\n")
    expect(await terminal.hear(encodeCommand(["SET", "k", `${value}v`]))).toBe("-ERR value longer than 256 bytes\r\n")
    expect(await terminal.hear(encodeCommand(["APPEND", key, "v"]))).toBe("-ERR value would be longer than 256 bytes\r\n")
    expect(gateway.data).toEqual(tableOf([[key, value]]))
    expect(gateway.operations.map(({ op }) => op)).toEqual(["put", "get"])
  })
})

describe("transactions", () => {
  const crossed = "-EXECABORT Transaction discarded because of previous errors."

  test("take effect at one moment, and answer each of their commands", async () => {
    const gateway = new MemoryGateway()
    const terminal = new Terminal(testServer(gateway.service))
    expect(await terminal.hear("MULTI\r\nSET k 1\r\nINCR k\r\nINCR l\r\nGET k\r\nPING\r\nDEL m l\r\nEXEC\r\nGET k\r\n"))
      .toBe(`${["+OK", ...Array(6).fill("+QUEUED"), "*6", "+OK", ":2", ":1", "$1", "2", "+PONG", ":1", "$1", "2"].join("\r\n")}\r\n`)
    expect(gateway.operations.filter(({ op }) => op !== "get")).toEqual([{ op: "swap", from: [["l", null], ["m", null]], to: [["k", "2"], ["l", null]] }])
  })

  test("one after the other", () =>
    runDialogue([
      ["EXEC", "-ERR EXEC without MULTI"], ["DISCARD", "-ERR DISCARD without MULTI"], ["MULTI", "+OK"], ["EXEC", "*0"],
      ["MULTI", "+OK"], ["set k v", "+QUEUED"], ["DISCARD", "+OK"], ["GET k", "$-1"], ["multi", "+OK"], ["SET k v", "+QUEUED"], ["exec", "*1 | +OK"],
      ["MULTI", "+OK"], ["RESET", "+RESET"], ["GET k", "$1 | v"]
    ]))

  test("a command that fails keeps no other from its effect", () =>
    runDialogue([
      ["SET k v", "+OK"], ["MULTI", "+OK"], ["INCR k", "+QUEUED"], ["SET l w", "+QUEUED"],
      ["EXEC", "*2 | -ERR value is not an integer or out of range | +OK"], ["MGET k l", "*2 | $1 | v | $1 | w"]
    ]))

  test.each([
    ["NOPE", "-ERR unknown command 'NOPE', with args beginning with: "], ["GET", "-ERR wrong number of arguments for 'get' command"],
    ["MULTI", "-ERR MULTI calls can not be nested"], ["WATCH k", "-ERR WATCH inside MULTI is not allowed"],
    ["LOCKSTEP.OPEN 1000", "-ERR LOCKSTEP.OPEN can't be part of a transaction"], ["SELECT 0", "-ERR SELECT can't be part of a transaction"]
  ])("nothing is done of one in which %s was refused", (typed, refused) =>
    runDialogue([["MULTI", "+OK"], ["SET k v", "+QUEUED"], [typed, refused], ["EXEC", crossed], ["GET k", "$-1"]]))

  test("none is longer than two of the longest values", async () => {
    const terminal = new Terminal(testServer())
    const value = "v".repeat(250)
    expect(await terminal.hear(`MULTI\r\nSET a ${value}\r\nSET b ${value}\r\nSET c ${value}\r\nEXEC\r\nGET a\r\n`))
      .toBe(`+OK\r\n+QUEUED\r\n+QUEUED\r\n-ERR transaction of more than 640 bytes\r\n${crossed}\r\n$-1\r\n`)
  })

  test("a watched key that was written forbids it, once", async () => {
    const server = testServer()
    const [mine, other] = [new Terminal(server), new Terminal(server, testClient(2))]
    const transaction = "MULTI\r\nSET l mine\r\nEXEC\r\n"
    const done = "+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n"
    const not = "+OK\r\n+QUEUED\r\n*-1\r\n"
    for (const [typed, between, answer] of [
      ["WATCH k", "SET k 1", not], ["WATCH k m", "SET k 1", not], ["WATCH k m", "DEL k", not], ["WATCH k", "SET m 1", done],
      ["WATCH k\r\nUNWATCH", "SET k 2", done], ["WATCH k\r\nMULTI\r\nDISCARD", "SET k 3", done]
    ] as const) {
      await mine.hear(`${typed}\r\n`)
      await other.hear(`${between}\r\n`)
      expect([typed, between, await mine.hear(transaction)]).toEqual([typed, between, answer])
      expect(await mine.hear(transaction)).toBe(done)
    }
  })
})

describe("what is refused has no effect", () => {
  test("a DEL is refused as a whole, unless its keys are in several shards", async () => {
    const gateway = new MemoryGateway((operation) =>
      keysOf(operation).includes("b") ? Effect.fail({ _tag: "Unavailable", message: "why not" }) : Effect.void)
    const server = testServer(gateway.service)
    await runDialogue([["SET a 1", "+OK"], ["DEL a b", "-BUSY why not"], ["GET a", "$1 | 1"]], server)
    await runDialogue([["DEL a b", "-UNKNOWN some of the keys may be deleted: why not"], ["DEL b", "-BUSY why not"]],
      { ...server, front: { ...server.front, shards: 64 } })
  })
})

test("DEL, EXISTS and MGET take as many keys as there are", long, async () => {
  const terminal = new Terminal({ ...testServer(), limits: { key: 64, value: 2 ** 20 } })
  const keys = Array.from({ length: 10_000 }, (_, n) => `k${n}`)
  await terminal.hear(keys.map((key) => `SET ${key} v\r\n`).join(""))
  expect(await terminal.hear(encodeCommand(["EXISTS", ...keys, "none"]), 100)).toBe(":10000\r\n")
  expect((await terminal.hear(encodeCommand(["MGET", ...keys]), 100)).length).toBe(8 + 10_000 * 7)
  expect((await terminal.hear(encodeCommand(["MGET", ...keys.map(() => "k0")]))).length).toBe(8 + 10_000 * 7)
  expect(await terminal.hear(encodeCommand(["DEL", "none", ...keys]))).toBe(":10000\r\n")
})

describe("on all keys", () => {
  test("DBSIZE, KEYS, SCAN, RANDOMKEY", () =>
    runDialogue([
      ["RANDOMKEY", "$-1"], ["DBSIZE", ":0"], ["SCAN 0", "*2 | $1 | 0 | *0"], ["MSET one 1 two 2", "+OK"], ["DBSIZE", ":2"], ["KEYS o*", "*1 | $3 | one"],
      ["SCAN 0 MATCH ?wo COUNT 100", "*2 | $1 | 0 | *1 | $3 | two"], ["SCAN 0 TYPE hash", "*2 | $1 | 0 | *0"], ["SCAN -1", "-ERR invalid cursor"],
      ["SCAN 0 COUNT 0", "-ERR syntax error"], ["SCAN 0 COUNT x", "-ERR value is not an integer or out of range"], ["SCAN 0 MATCH", "-ERR syntax error"],
      ["DEL one", ":1"], ["RANDOMKEY", "$3 | two"]
    ], serverOf(new MemoryGateway())))

  test("SCAN tells each key once that is there all the time, whatever comes and goes meanwhile", async () => {
    const gateway = new MemoryGateway()
    const terminal = new Terminal({ ...serverOf(gateway), limits: { key: 64, value: 2 ** 20 } })
    const lasting = Array.from({ length: 500 }, (_, n) => `lasting ${n}`)
    for (const key of lasting) gateway.execute({ op: "put", key, value: "" })
    const told: Array<string> = []
    let [cursor, calls] = ["0", 0]
    do {
      const answer = (await terminal.hear(`SCAN ${cursor} COUNT 7\r\n`)).split("\r\n")
      cursor = answer[2]!
      told.push(...answer.filter((line) => line.startsWith("lasting")))
      for (let n = 0; n < 20; n++) {
        gateway.execute({ op: "put", key: `${calls} ${n}`, value: "" })
        if (calls > 3) gateway.execute({ op: "delete", key: `${calls - 3} ${n}` })
      }
      calls++
    } while (cursor !== "0")
    expect(told.toSorted()).toEqual(lasting.toSorted())
    expect(calls).toBeGreaterThan(50)
  })

  test("FLUSHDB, FLUSHALL", () =>
    runDialogue([
      ["FLUSHDB", "+OK"], ["MSET one 1 two 2", "+OK"], ["FLUSHDB LATER", "-ERR syntax error"], ["DBSIZE", ":2"], ["FLUSHDB ASYNC", "+OK"], ["DBSIZE", ":0"],
      ["SET k v", "+OK"], ["SELECT 1", "-ERR DB index is out of range"], ["FLUSHALL", "-ERR DB index is out of range: this connection asked for another database than 0"],
      ["SELECT 0", "+OK"], ["GET k", "$1 | v"], ["FLUSHALL", "+OK"], ["GET k", "$-1"]
    ], serverOf(new MemoryGateway())))

  test("FLUSHDB deletes many keys with one operation", async () => {
    const gateway = new MemoryGateway()
    for (let n = 0; n < 10_001; n++) gateway.execute({ op: "put", key: `${n}`, value: "" })
    gateway.operations.length = 0
    await runDialogue([["FLUSHDB", "+OK"], ["DBSIZE", ":0"]], { ...serverOf(gateway), limits: defaultLimits })
    expect(gateway.operations).toEqual([{ op: "clear" }])
  })
})

test("names of locks between shards are refused where there are shards", async () => {
  const dialogue = (answer: string): Dialogue => [[`SET "\\x00lock k" v`, answer]]
  await runDialogue(dialogue("+OK"))
  const server = testServer(undefined, undefined, { ...memoryReplica(), read: slowRead(() => Effect.succeed({ type: "replied", reply: [null] })), shards: 10 })
  await runDialogue(dialogue("-ERR names of locks between shards are the servers' own"), server)
  // Clients with sessions see to locks themselves.
  await runDialogue([[`LOCKSTEP.READ linearizable "\\x00lock k"`, "$-1"]], server)
})

/** A number: so many milliseconds pass. */
const holdInTime = async (dialogue: ReadonlyArray<readonly [typed: string, answer: string] | number>) => {
  const gateway = new MemoryGateway()
  const terminal = new Terminal(serverOf(gateway))
  for (const step of dialogue) {
    if (typeof step === "number") gateway.pass(step)
    else await runDialogue([step], undefined, terminal)
  }
}

describe("keys that end", () => {
  test("SET EX, PX, KEEPTTL, SETEX, PSETEX, TTL, PTTL", () =>
    holdInTime([
      ["SET k v EX 10", "+OK"], ["TTL k", ":10"], 3000, ["TTL k", ":7"], ["PTTL k", ":7000"], ["SET k w KEEPTTL", "+OK"], ["PTTL k", ":7000"], 7000, ["GET k", "$1 | w"],
      1, ["GET k", "$-1"], ["TTL k", ":-2"], ["SET k v PX 500", "+OK"], ["SET k v", "+OK"], ["TTL k", ":-1"], ["SETEX k 1 a", "+OK"], ["PTTL k", ":1000"],
      ["PSETEX k 20 b", "+OK"], ["PTTL k", ":20"], ["SETEX k 0 a", "-ERR invalid expire time in 'setex' command"], 21, ["EXISTS k", ":0"]
    ]))

  test("a lock with a time limit", () =>
    holdInTime([
      ["SET lock a NX PX 1000", "+OK"], 500, ["SET lock b NX PX 1000", "$-1"], ["DELEX lock IFEQ a", ":1"], ["SET lock b NX PX 1000", "+OK"], 1001,
      ["SET lock c NX PX 1000", "+OK"], ["DELEX lock IFEQ b", ":0"], ["SET lock d NX GET EX 5", "$1 | c"], ["PTTL lock", ":1000"]
    ]))

  test("EXPIRE, PEXPIRE, PERSIST, GETEX", () =>
    holdInTime([
      ["EXPIRE k 10", ":0"], ["SET k v", "+OK"], ["EXPIRE k 10", ":1"], ["TTL k", ":10"], ["PERSIST k", ":1"], ["PERSIST k", ":0"], ["PERSIST l", ":0"], ["TTL k", ":-1"],
      ["PEXPIRE k 50", ":1"], ["GETEX k", "$1 | v"], ["PTTL k", ":50"], ["GETEX k PX 70", "$1 | v"], ["PTTL k", ":70"], ["GETEX k PERSIST", "$1 | v"], ["TTL k", ":-1"],
      ["GETEX k EX", "-ERR syntax error"], ["EXPIRE k x", "-ERR value is not an integer or out of range"],
      ["EXPIRE k -1", ":1"], ["EXISTS k", ":0"]
    ]))

  test("RENAME and COPY: a value ends when it would have", () =>
    holdInTime([
      ["SET k v PX 500", "+OK"], ["SET l w PX 900", "+OK"], ["COPY k m", ":1"], ["PTTL m", ":500"], 100, ["RENAME m l", "+OK"], ["PTTL l", ":400"],
      ["RENAME l l", "+OK"], ["PTTL l", ":400"], ["SET m x", "+OK"], ["COPY m l REPLACE", ":1"], ["TTL l", ":-1"], 401, ["MGET k l m", "*3 | $-1 | $1 | x | $1 | x"]
    ]))

  test("what is over already is gone at once, and no duration is 0", () =>
    holdInTime([
      ["SET k v", "+OK"], ["SET k v EXAT 1", "+OK"], ["GET k", "$-1"], ["SET k v EXAT 0", "-ERR invalid expire time in 'set' command"], ["SET k v", "+OK"],
      ["GETEX k PX -1", "-ERR invalid expire time in 'getex' command"], ["GETEX k PXAT 1", "$1 | v"], ["GETEX k PX -1", "$-1"]
    ]))

  test("EXPIRE with NX, XX, GT and LT, as Redis 7 has them", () =>
    holdInTime([
      ["EXPIRE k 10 NX", ":0"], ["SET k v", "+OK"], ["EXPIRE k 10 XX", ":0"], ["EXPIRE k 10 GT", ":0"], ["EXPIRE k 10 nx", ":1"], ["EXPIRE k 20 NX", ":0"], 1000,
      ["EXPIRE k 9 GT", ":0"], ["EXPIRE k 9 LT", ":0"], ["PTTL k", ":9000"], ["PEXPIRE k 9001 GT", ":1"], ["PEXPIRE k 9000 LT XX", ":1"], ["EXPIRE k 20 XX GT", ":1"],
      ["TTL k", ":20"], ["PERSIST k", ":1"], ["EXPIRE k 30 XX LT", ":0"], ["EXPIRE k 30 LT", ":1"], ["TTL k", ":30"], ["EXPIREAT k 1 GT", ":0"], ["EXPIREAT k 1 LT", ":1"],
      ["TTL k", ":-2"], ["EXPIRE k 1 YY", "-ERR Unsupported option YY"],
      ["EXPIRE k 1 NX XX", "-ERR NX and XX, GT or LT options at the same time are not compatible"],
      ["EXPIRE k 1 GT LT", "-ERR GT and LT options at the same time are not compatible"]
    ]))

  test("in a transaction: what keys have left, also by what was said before", () =>
    holdInTime([
      ["SET a 1 PX 500", "+OK"], ["SET b 1", "+OK"], ["MULTI", "+OK"], ["PTTL a", "+QUEUED"], ["TTL b", "+QUEUED"], ["TTL c", "+QUEUED"], ["EXEC", "*3 | :500 | :-1 | :-2"],
      ["MULTI", "+OK"], ["SET b 2 KEEPTTL", "+QUEUED"], ["TTL b", "+QUEUED"], ["EXPIRE b 7 GT", "+QUEUED"], ["EXPIRE b 7 NX", "+QUEUED"], ["TTL b", "+QUEUED"],
      ["INCR a", "+QUEUED"], ["PTTL a", "+QUEUED"], ["SET a 5", "+QUEUED"], ["PTTL a", "+QUEUED"], ["PERSIST a", "+QUEUED"], ["PERSIST b", "+QUEUED"], ["TTL b", "+QUEUED"],
      ["EXEC", "*12 | +OK | :-1 | :0 | :1 | :7 | :2 | :500 | +OK | :-1 | :0 | :1 | :-1"], 501, ["MGET a b", "*2 | $1 | 5 | $1 | 2"]
    ]))

  test("what a key has left is looked at again if somebody changes it meanwhile", async () => {
    const gateway = new MemoryGateway()
    const { read } = gateway.service
    let others = 2
    const service = { ...gateway.service, read: (...asked: Parameters<typeof read>) =>
      Effect.tap(read(...asked), () => Effect.sync(() => {
        if (others-- > 0) gateway.execute({ op: "swap", from: [], to: [["k", "v"]], lives: [["k", 1000 * (others + 5)]] })
      })) }
    const terminal = new Terminal(testServer(service))
    gateway.execute({ op: "put", key: "k", value: "v" })
    expect(await terminal.hear("EXPIRE k 9 NX\r\n")).toBe(":0\r\n")
    expect(await terminal.hear("PTTL k\r\n")).toBe(":5000\r\n")
  })

  test("EXPIRETIME and PEXPIRETIME tell the moment", async () => {
    const terminal = new Terminal(serverOf(new MemoryGateway()))
    const inAnHour = Math.floor(Date.now() / 1000) + 3600
    const heard = await terminal.hear(`SET k v EXAT ${inAnHour}\r\nEXPIRETIME k\r\nEXPIRETIME l\r\nSET k v\r\nPEXPIRETIME k\r\n`, 30)
    expect(heard).toBe(`+OK\r\n:${inAnHour}\r\n:-2\r\n+OK\r\n:-1\r\n`)
  })

  test("EXPIREAT, SET EXAT", async () => {
    const terminal = new Terminal(serverOf(new MemoryGateway()))
    const inAnHour = Math.floor(Date.now() / 1000) + 3600
    await terminal.hear(`SET k v EXAT ${inAnHour}\r\nSET l v\r\n`)
    expect(await terminal.hear(`EXPIREAT l ${inAnHour}\r\n`)).toBe(":1\r\n")
    for (const key of ["k", "l"]) expect(Number((await terminal.hear(`TTL ${key}\r\n`)).slice(1))).toBeGreaterThan(3500)
    expect(await terminal.hear("EXPIREAT l 1\r\nEXISTS l\r\n")).toBe(":1\r\n:0\r\n")
  })

  test("a value that changes in place ends when it would have, a new one doesn't", () =>
    holdInTime([
      ["SET k 1 PX 100", "+OK"], ["INCR k", ":2"], ["APPEND k 0", ":2"], ["SETRANGE k 0 3", ":2"], ["PTTL k", ":100"], ["GETSET k 5", "$2 | 30"], ["TTL k", ":-1"],
      ["SET k 1 PX 100", "+OK"], ["SET k 1 GET", "$1 | 1"], ["TTL k", ":-1"]
    ]))

  test("in a transaction: a counter for a limited time", () =>
    holdInTime([
      ["MULTI", "+OK"], ["INCR hits", "+QUEUED"], ["EXPIRE hits 60", "+QUEUED"], ["EXEC", "*2 | :1 | :1"], ["TTL hits", ":60"],
      ["MULTI", "+OK"], ["SET a 1 EX 5", "+QUEUED"], ["INCR a", "+QUEUED"], ["INCR hits", "+QUEUED"], ["EXEC", "*3 | +OK | :2 | :2"], ["TTL a", ":5"], ["TTL hits", ":60"],
      60_001, ["MGET a hits", "*2 | $-1 | $-1"]
    ]))
})

test("GETBIT, SETBIT and BITCOUNT, as in Redis", () =>
  runDialogue([
    ["SETBIT k 7 1", ":0"], ["SETBIT k 7 0", ":1"], ["SETBIT k 10 1", ":0"], ["GETBIT k 10", ":1"], ["GETBIT k 999", ":0"], ["STRLEN k", ":2"], ["SET k foobar", "+OK"],
    ["BITCOUNT k", ":26"], ["BITCOUNT k 0 0", ":4"], ["BITCOUNT k 1 1", ":6"], ["BITCOUNT k -2 -1 byte", ":7"], ["BITCOUNT k 5 30 BIT", ":17"], ["BITCOUNT none", ":0"],
    ["BITCOUNT k 3 1", ":0"], ["BITCOUNT k 0", "-ERR syntax error"], ["SETBIT k -1 1", "-ERR bit offset is not an integer or out of range"],
    ["SETBIT k 0 2", "-ERR bit is not an integer or out of range"], ["SETBIT k 4000 1", "-ERR value would be longer than 256 bytes"]
  ]))

test("BITOP, as in Redis", () =>
  runDialogue([
    // 0110 0001, 0110 0010, 0110 0100 0110 0001
    ["MSET a a b b c da", "+OK"], ["BITOP AND r a b", ":1"], ["GET r", "$1 | `"], ["BITOP OR r a b c", ":2"], ["GET r", "$2 | ga"], ["BITOP XOR r a b c", ":2"], ["GET r", "$2 | ga"],
    ["bitop not r a", ":1"], ["BITOP NOT r r", ":1"], ["GET r", "$1 | a"], ["BITOP DIFF r c a", ":2"], ["GET r", "$2 | \x04a"], ["BITOP DIFF1 r a b c", ":2"], ["GET r", "$2 | \x06a"],
    ["BITOP ANDOR r a b none", ":1"], ["GET r", "$1 | `"], ["BITOP ONE r a b c", ":2"], ["GET r", "$2 | \x07a"], ["BITOP OR r none", ":0"], ["EXISTS r", ":0"],
    ["BITOP NOT r a b", "-ERR BITOP NOT must be called with a single source key."], ["BITOP DIFF r a", "-ERR BITOP DIFF must be called with at least two source keys."],
    ["BITOP NOR r a b", "-ERR syntax error"]
  ]))

test("OBJECT and TIME", async () => {
  await runDialogue([
    ["SET k 12", "+OK"], ["OBJECT ENCODING k", "$3 | int"], ["SET k a", "+OK"], ["object encoding k", "$6 | embstr"], ["OBJECT REFCOUNT k", ":1"], ["OBJECT ENCODING none", "$-1"],
    ["OBJECT FREQ k", "-ERR OBJECT FREQ is not supported"]
  ])
  const [, , seconds] = (await new Terminal(testServer()).hear("TIME\r\n")).split("\r\n")
  expect(Math.abs(Number(seconds) - Date.now() / 1000)).toBeLessThan(60)
})

describe("scripts of locks", () => {
  // As people write them; the token is the key's, and then another.
  test.each([
    ["in one line", `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`],
    ["in several, with a comment", `-- release\n if redis.call('GET', KEYS[1]) == ARGV[1]\n then\n  redis.call('DEL', KEYS[1])\n  return 1\n else\n  return 0\n end\n`],
    ["with a variable", `local held = redis.call('get', KEYS[1])\nif not held or held ~= ARGV[1] then\n\treturn 0\nend\nredis.call('del', KEYS[1]);\nreturn 1`]
  ])("%s", async (_, script) => {
    const terminal = new Terminal(testServer())
    const say = (...words: ReadonlyArray<string>) => terminal.hear(encodeCommand(words))
    const digest = createHash("sha1").update(script).digest("hex")
    expect(await say("EVALSHA", digest, "1", "k", "a")).toBe("-NOSCRIPT No matching script. Please use EVAL.\r\n")
    expect(await say("SCRIPT", "LOAD", script)).toBe(`$40\r\n${digest}\r\n`)
    expect(await say("SCRIPT", "EXISTS", digest, "none")).toBe("*2\r\n:1\r\n:0\r\n")
    await say("SET", "k", "a")
    expect(await say("EVALSHA", digest, "1", "k", "b")).toBe(":0\r\n")
    expect(await say("EVALSHA", digest.toUpperCase(), "1", "k", "a")).toBe(":1\r\n")
    expect(await say("EVAL", script, "1", "k", "a")).toBe(":0\r\n")
    expect(await say("EVAL", script, "2", "k", "l", "a")).toBe("-ERR this script has one key and one argument\r\n")
  })

  test("renew a lock that is the own one, of redis-semaphore", async () => {
    const gateway = new MemoryGateway()
    const terminal = new Terminal(serverOf(gateway))
    const script = `local key = KEYS[1] local identifier = ARGV[1] local lockTimeout = ARGV[2] local value = redis.call('get', key)
      if value == identifier then redis.call('pexpire', key, lockTimeout) return 1 end return 0`
    const say = (...words: ReadonlyArray<string>) => terminal.hear(encodeCommand(words))
    await say("SET", "k", "a", "PX", "100")
    expect([await say("EVAL", script, "1", "k", "a", "5000"), await say("PTTL", "k"), await say("EVAL", script, "1", "k", "b", "9000"), await say("PTTL", "k")])
      .toEqual([":1\r\n", ":5000\r\n", ":0\r\n", ":5000\r\n"])
    expect([await say("EVAL", script, "1", "k", "a"), await say("EVAL", script, "1", "k", "a", "0"), await say("EVAL", script, "1", "k", "a", "x")]).toEqual([
      "-ERR this script has one key and 2 arguments\r\n",
      "-ERR invalid expire time in 'eval' command\r\n",
      "-ERR value is not an integer or out of range\r\n"
    ])
  })

  test.each([
    ["another one", "return 1"],
    ["another key", `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[2]) else return 0 end`],
    ["any other value", `if redis.call("get",KEYS[1]) ~= ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`],
    ["something more", `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end redis.call("set",KEYS[1],"x")`]
  ])("and no other: %s", async (_, script) => {
    const gateway = new MemoryGateway()
    const terminal = new Terminal(testServer(gateway.service))
    const refusal = "-ERR scripts are not supported, except those of libraries for locks and for limits of rates\r\n"
    expect(await terminal.hear(encodeCommand(["EVAL", script, "1", "k", "v"]))).toBe(refusal)
    expect(await terminal.hear(encodeCommand(["SCRIPT", "LOAD", script]))).toBe(refusal)
    expect(gateway.operations).toEqual([])
  })
})

describe("a command of several operations takes effect at one moment", () => {
  /** Somebody changes the key between the look and the change, so many times. */
  const interfering = (times: number) => {
    let left = times + 1
    const gateway: MemoryGateway = new MemoryGateway((operation) =>
      Effect.sync(() => {
        if (operation.op !== "cas" && operation.op !== "swap") return
        if (--left > 0) gateway.execute({ op: "put", key: keysOf(operation)[0]!, value: "!".repeat(left % 9) })
      })
    )
    return gateway
  }

  test.each<[string, Dialogue]>([
    ["APPEND", [["SET k a", "+OK"], ["APPEND k b", ":2"], ["GET k", "$2 | !b"]]],
    ["SET GET", [["SET k a", "+OK"], ["SET k b GET", "$1 | !"], ["GET k", "$1 | b"]]],
    ["SET XX", [["SET k a", "+OK"], ["SET k b XX", "+OK"], ["GET k", "$1 | b"]]],
    ["SET NX GET, which then finds the key", [["SET k a NX GET", "$2 | !!"], ["GET k", "$2 | !!"]]]
  ])("%s", (_, dialogue) => runDialogue(dialogue, testServer(interfering(2).service)))

  test("and gives up when it never can", async () => {
    const gateway = interfering(1000)
    let now = 0
    const terminal = new Terminal(testServer(gateway.service, undefined, undefined, () => now += 10))
    terminal.send("APPEND k b\r\n")
    await until("an answer", () => terminal.output.endsWith("\r\n"))
    expect(terminal.output).toBe("-BUSY others change the key all the time; nothing was stored\r\n")
    expect(now).toBeLessThan(1100)
    expect(valueOf(gateway.data, "k")).toMatch(/^!+$/)
  })

  test("SET XX of an absent key, and SET NX GET of one that is there, change nothing", async () => {
    const gateway = new MemoryGateway()
    await runDialogue([["SET k v XX", "$-1"], ["SET k v", "+OK"], ["SET k w NX GET", "$1 | v"]], testServer(gateway.service))
    expect(gateway.operations.map(({ op }) => op)).toEqual(["get", "put", "get"])
  })
})

describe("what went wrong is told by the first word", () => {
  const refusing = (_tag: "Unavailable" | "OutcomeUnknown" | "SessionExpired", op: Operation["op"]) =>
    testServer(new MemoryGateway((operation) =>
      operation.op === op ? Effect.fail({ _tag, message: "why not" }) : Effect.void).service)

  test("UNKNOWN: it may have happened", async () => {
    const answer = "-UNKNOWN why not"
    await runDialogue([["SET k v", answer], ["GET k", "$-1"]], refusing("OutcomeUnknown", "put"))
    await runDialogue([["DEL k", answer]], refusing("SessionExpired", "delete"))
    await runDialogue([["SET k v NX", answer], ["APPEND k v", answer]], refusing("OutcomeUnknown", "cas"))
  })

  test("BUSY: it has not", () => runDialogue([["SET k v", "-BUSY why not"]], refusing("Unavailable", "put")))

  test.each<[string, MemoryGateway]>([
    ["fails", new MemoryGateway(() => Effect.die(new Error("on purpose")))],
    ["throws", new MemoryGateway(() => {
      throw new Error("on purpose")
    })]
  ])("UNKNOWN: a mistake of ours, which %s, is no end of the connection", async (_, gateway) => {
    const logged: Array<string> = []
    const logger = Logger.layer([Logger.make(({ cause }) => logged.push(Cause.pretty(cause)))])
    const context = await Effect.runPromise(Effect.scoped(Layer.build(logger)))
    const terminal = new Terminal(testServer(gateway.service), testClient(), taskRunnerWith(context, "client command"))
    expect(await terminal.hear("SET k v\r\nPING\r\n")).toBe("-UNKNOWN outcome unknown: internal error\r\n+PONG\r\n")
    expect(logged.join()).toContain("on purpose")
  })
})
