// Goal: EXEC runs all of a transaction or nothing, on what was read at one moment. Method: a store in memory.
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, serverOf, Terminal } from "./fakes.ts"

test.each([
  ["a command over the size limit", encodeCommand(["SET", "b", "x".repeat(1000)])],
  ["a value over the size limit", encodeCommand(["SET", "b", "x".repeat(257)])],
  ["a key over the size limit", encodeCommand(["SET", "x".repeat(65), "1"])],
  ["a transaction over the size limit", encodeCommand(["SET", "b", "x".repeat(256)]).repeat(3)],
  ["an unknown command", "NOPE\r\n"],
  ["a command with too few arguments", "GET\r\n"],
  ["a command that cannot be queued", "SELECT 0\r\n"]
])("%s aborts the transaction", async (_, refused) => {
  const gateway = new MemoryGateway()
  const terminal = new Terminal(serverOf(gateway))
  const replies = await terminal.hear(`MULTI\r\nSET a 1\r\n${refused}SET c 3\r\nEXEC\r\n`)
  expect(replies).toMatch(/\r\n-ERR [^\r]*\r\n(.*\r\n)-EXECABORT [^\r]*\r\n$/)
  expect(gateway.operations).toEqual([])
  expect(await terminal.hear("MULTI\r\nSET a 1\r\nEXEC\r\n")).toBe("+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n")
})

test("a transaction that saw no TTL on an absent key is retried when the key gets one", async () => {
  let interferes = true
  const gateway: MemoryGateway = new MemoryGateway(({ op }) =>
    Effect.sync(() => {
      if (op === "get" || !interferes) return
      interferes = false
      gateway.execute({ op: "swap", from: [], to: [["k", "other"]], lives: [["k", 700]] })
    })
  )
  await runDialogue([
    ["MULTI", "+OK"],
    ["SET k v KEEPTTL", "+QUEUED"],
    ["PTTL k", "+QUEUED"],
    ["EXEC", "*2 | +OK | :700"],
    ["PTTL k", ":700"]
  ], serverOf(gateway))
})

test("a WATCH over the size limit adds no key, and a key that is watched twice counts once", async () => {
  const keys = Array.from({ length: 11 }, (_, n) => `${n}`.padEnd(64, "x"))
  await runDialogue([
    ...[1, 2, 3].map(() => [`WATCH ${keys.slice(0, 9).join(" ")}`, "+OK"] as const),
    [`WATCH ${keys.slice(9).join(" ")}`, "-ERR watched keys of more than 640 bytes"],
    [`WATCH ${keys[10]}`, "+OK"],
    ["MULTI", "+OK"],
    ["EXEC", "*-1"],
    [`WATCH ${keys.slice(2).join(" ")}`, "+OK"]
  ])
})
