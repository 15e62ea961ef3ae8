// Goal: a command's cost is linear in its keys. Method: a store that replies at once and keeps nothing; this thread's
// CPU time for one large command is compared with its time for the same keys in a hundred small commands.
import * as Effect from "effect/Effect"
import { setImmediate as turn } from "node:timers/promises"
import { expect, test } from "vitest"
import { Gateway } from "../../../../src/client/Gateway.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { long } from "../../../support/long.ts"
import { Terminal, testServer } from "./fakes.ts"
import { slowTest } from "../../../support/tier.ts"

type Commands = ReadonlyArray<ReadonlyArray<string>>

/** Every key has the value 1 and no TTL, and every write succeeds. */
const gateway = Gateway.of({
  execute: () => Effect.succeed(true),
  read: (keys, _, mode) =>
    Effect.succeed(keys.map(() => mode === "ends" ? "0  1" : mode?.startsWith("track") ? "v " : "1")),
  untrack: () => {},
  free: () => Effect.void
})

/** Runs the commands, none of which may fail, and returns the microseconds of CPU time that they took. */
const run = async (commands: Commands): Promise<number> => {
  const terminal = new Terminal({ ...testServer(gateway), limits: { key: 64, value: 2 ** 23 } })
  const bytes = commands.map(encodeCommand).join("")
  const before = process.threadCpuUsage()
  terminal.send(`${bytes}QUIT\r\n`)
  while (!terminal.ended) await turn()
  const { system, user } = process.threadCpuUsage(before)
  expect(/^(-|\*-1).*/m.exec(terminal.output)?.[0]).toBeUndefined()
  return system + user
}

const keysUpTo = (count: number): ReadonlyArray<string> => Array.from({ length: count }, (_, n) => `k${n}`)
const transaction = (commands: Commands): Commands => [["MULTI"], ...commands, ["EXEC"]]

test.each<[string, number, (keys: ReadonlyArray<string>) => Commands]>([
  ["MSET", 20_000, (keys) => [["MSET", ...keys.flatMap((key) => [key, "2"])]]],
  ["MGET", 20_000, (keys) => [["MGET", ...keys]]],
  ["DEL", 20_000, (keys) => [["DEL", ...keys]]],
  ["INCR in MULTI", 20_000, (keys) => transaction(keys.map((key) => ["INCR", key]))],
  ["one WATCH", 2_000, (keys) => [["WATCH", ...keys], ...transaction([])]],
  ["many WATCHes", 2_000, (keys) => [...keys.map((key) => ["WATCH", key]), ["UNWATCH"]]]
])("%s takes time linear in the keys", long, async (_, count, commandsOn) => {
  const inParts = await run(Array.from({ length: 100 }, () => commandsOn(keysUpTo(count / 100))).flat())
  const large = commandsOn(keysUpTo(count))
  // A quadratic cost is 100 times as high. The better of two runs leaves out a garbage collection.
  expect(Math.min(await run(large), await run(large)) / inParts).toBeLessThan(8)
})

slowTest("an MSET of 400,000 keys is accepted", () => run([["MSET", ...keysUpTo(400_000).flatMap((key) => [key, ""])]]))

test("a BITOP of more keys than fit on the stack is accepted", long, () => run([["BITOP", "OR", ...keysUpTo(150_000)]]))

test.each(["MSETNX", "MGET", "WATCH"])("the timeout of %s grows with its keys", async (name) => {
  const timeouts: Array<number | undefined> = []
  const read: typeof gateway.read = (keys, timeout, mode) => {
    timeouts.push(timeout)
    return gateway.read(keys, timeout, mode)
  }
  for (const count of [2, 2000]) {
    const terminal = new Terminal({ ...testServer({ ...gateway, read }), limits: { key: 64, value: 2 ** 23 } })
    await terminal.hear(encodeCommand([name, ...keysUpTo(count).flatMap((key) => name === "MSETNX" ? [key, ""] : key)]))
  }
  expect(timeouts).toEqual([1000, 1100])
})
