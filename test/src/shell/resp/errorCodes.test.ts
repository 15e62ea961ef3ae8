// Goal: a Redis client gets the code of a server's refusal, and BUSY if it has none, whatever words its text has.
// Method: a conversation with the real gateway, in front of servers that give one answer to each kind of request.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { layerClerks } from "../../../../src/client/Clerks.ts"
import { Gateway } from "../../../../src/client/Gateway.ts"
import { Servers } from "../../../../src/client/Servers.ts"
import type { Answer } from "../../../../src/client/Servers.ts"
import { Terminal, testServer } from "./fakes.ts"

const replied = (reply: unknown) => Effect.succeed({ type: "replied", reply })

/** The reply to a command, if these requests get this answer and all others succeed. Key `a` has a shard of its own. */
const replyTo = (command: string, requests: string, answer: Answer): Promise<string> => {
  const unless = (type: string, reply: unknown) => type === requests ? Effect.succeed(answer) : replied(reply)
  const servers = {
    ids: ["s1"],
    shardOf: (key) => key === "a" ? 1 : 2,
    ask: (_, { type }) => unless(type, { status: "OPENED", session: 1 }),
    look: (_, keys) => unless("read", keys.map(() => null)),
    transact: (_, { type }) => unless(type, "yes")
  }
  const converse = (gateway: Gateway["Service"]) =>
    Effect.promise(async () => {
      const terminal = new Terminal(testServer(gateway))
      terminal.send(`${command}\r\n`)
      await expect.poll(() => terminal.output, { interval: 5, timeout: 60_000 }).not.toBe("")
      return terminal.output
    })
  return Gateway.use(converse).pipe(
    Effect.provide(layerClerks("s1", { patience: 30_000 })),
    Effect.provideService(Servers, servers),
    Effect.runPromise
  )
}

describe.each([
  ["SET a 1", "open"],
  ["SET a 1", "command"],
  ["TTL a", "read"],
  ["MSET a 1 b 1", "open"],
  ["MSET a 1 b 1", "prepare"],
  ["MSET a 1 b 1", "decide"]
])("%s, whose request `%s` is refused,", (command, requests) => {
  test.each(["ERR too large", "OOM full", "CROSSSLOT other shard"])("gets the error %s", async (reason) => {
    expect(await replyTo(command, requests, { type: "refused", reason })).toBe(`-${reason}\r\n`)
  })

  test("gets BUSY if the reason only mentions a code", async () => {
    const reason = "the shard is silent (earlier failure: s2: ERR max number of clients reached)"
    expect(await replyTo(command, requests, { type: "refused", reason })).toMatch(/^-BUSY not done: .* ERR /)
  })
})
