// Goal: details of commands that clients rely on, which the long dialogues reach late or never. Method: a store in memory.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Latch from "effect/Latch"
import { expect, onTestFinished, test, vi } from "vitest"
import type { Job } from "../../../../src/shell/resp/OptimisticCommands.ts"
import { RequestMetrics, requestMetrics } from "../../../../src/shell/resp/RequestMetrics.ts"
import { encodeCommand, error, nil } from "../../../../src/wire/Resp.ts"
import { runDialogue } from "./dialogue.ts"
import { MemoryGateway, serverOf, Terminal, testLimits, testServer } from "./fakes.ts"

const writing = (keys: ReadonlyArray<string>, value: string, weight = 1): Job => ({
  keys,
  weight,
  run: (view) => {
    for (const key of keys) view.set(key, value)
    return nil
  }
})

test("a value of the maximum size is stored, echoed and described", () => {
  const value = "v".repeat(testLimits.value)
  return runDialogue([
    [`SET k ${value}`, "+OK"],
    [`ECHO ${value}`, `$${value.length} | ${value}`],
    ["OBJECT ENCODING k", "$3 | raw"],
    ["QUIT with words", "+OK"]
  ])
})

test("EXPIRETIME and PEXPIRETIME add the TTL to the wall clock", () => {
  const clock = vi.spyOn(Date, "now").mockReturnValue(1_000_000)
  onTestFinished(() => clock.mockRestore())
  return runDialogue([["SET k v PX 2500", "+OK"], ["PEXPIRETIME k", ":1002500"], ["EXPIRETIME k", ":1003"]])
})

test("a loaded script stays known when another one is loaded", async () => {
  const terminal = new Terminal(testServer())
  const script = `if redis.call("get",KEYS[1]) == ARGV[1] then return redis.call("del",KEYS[1]) else return 0 end`
  const digests: Array<string> = []
  for (const text of [script, `${script} `]) {
    digests.push((await terminal.hear(encodeCommand(["SCRIPT", "LOAD", text]))).split("\r\n")[1]!)
  }
  expect(await terminal.hear(encodeCommand(["SCRIPT", "EXISTS", ...digests]))).toBe("*2\r\n:1\r\n:1\r\n")
})

test.each([false, true])(
  "a command does not overtake a waiting one, and is dropped if its client leaves: %s",
  async (leaves) => {
    const gate = Latch.makeUnsafe(false)
    const gateway = new MemoryGateway(() => gate.await)
    const { turns } = serverOf(gateway)
    const [first, second, third] = [["a"], ["a", "b"], ["b"]].map((keys, n) =>
      Effect.runFork(turns.take(writing(keys, `${n}`)))
    )
    if (leaves) await Effect.runPromise(Fiber.interrupt(third!))
    gate.openUnsafe()
    await Effect.runPromise(Fiber.awaitAll([first!, second!, third!]))
    expect(gateway.execute({ op: "get", key: "b" })).toBe(leaves ? "1" : "2")
  }
)

test("error replies are counted by their first word", () => {
  const metrics = new RequestMetrics()
  for (const reply of [error("OOM full"), nil, error("OOM"), error("WHAT ever")]) metrics.count(reply)
  expect([metrics.replies, [...metrics.errors].filter(([, count]) => count !== 0)]).toEqual([4, [
    ["OOM", 2],
    ["other", 1]
  ]])
})

test("a reply that waits for the store is counted, unless its client has left", async () => {
  const gate = Latch.makeUnsafe(false)
  const server = serverOf(new MemoryGateway(() => gate.await))
  const [stays, leaves] = [new Terminal(server), new Terminal(server)]
  const before = requestMetrics.replies
  for (const terminal of [stays, leaves]) await terminal.hear("SET k v\r\n")
  leaves.conversation.abandon()
  await stays.hear("")
  expect(requestMetrics.replies).toBe(before)
  gate.openUnsafe()
  expect([await stays.hear(""), requestMetrics.replies]).toEqual(["+OK\r\n", before + 1])
})

test.each([
  ["on one key share an entry", ["a", "a"], 1, 1],
  ["on different keys, perhaps of different shards, do not", ["a", "b"], 1, 2],
  ["that are large do not", ["a", "a"], 2 ** 20, 2]
])("waiting commands %s", async (_, keys, weight, entries) => {
  const gate = Latch.makeUnsafe(false)
  const gateway = new MemoryGateway(() => gate.await)
  const { turns } = serverOf(gateway)
  const fibers = [["a", "b"], ...keys.map((key) => [key])].map((own) =>
    Effect.runFork(turns.take(writing(own, "v", weight)))
  )
  gate.openUnsafe()
  await Effect.runPromise(Fiber.awaitAll(fibers))
  expect(gateway.operations).toHaveLength(1 + entries)
})
