// Goal: django-redis gets no error reply that it would take for an overflow, after which it overwrites the counter.
// Method: a store that refuses. Intake.test.ts has the refusals of scripts that have not begun.
import * as Effect from "effect/Effect"
import { describe, expect, test } from "vitest"
import { notDone } from "../../../../src/client/Gateway.ts"
import { encodeCommand } from "../../../../src/wire/Resp.ts"
import { MemoryGateway, serverOf, Terminal } from "./fakes.ts"

const unknown = Effect.fail({ _tag: "OutcomeUnknown", message: "outcome unknown" })

/** A connection to a server that has the script under the digest `d`. Each write to its store first runs `write`. */
const connect = (fingerprint, write, value = "1") => {
  const gateway = new MemoryGateway(({ op }) => op === "get" ? Effect.void : write)
  gateway.execute({ op: "put", key: "k", value })
  return new Terminal({ ...serverOf(gateway), scripts: new Map([["d", fingerprint]]) })
}

const increment = encodeCommand(["EVALSHA", "d", "1", "k", "1"])

describe.each([
  ["for a key that exists", "b547dcb8ff8d81cffc47456a3d6d53498f815adc"],
  ["with ignore_key_check", "42f906b2cfa5868b7f07deef39428ecebe04d1c6"]
])("the increment of django-redis %s", (_, script) => {
  test("gets LOADING if it had no effect, and the connection goes on", async () => {
    const terminal = connect(script, Effect.fail(notDone("no leader")))
    expect(await terminal.hear(`${increment}PING\r\n`)).toMatch(/^-LOADING .*no leader\r\n\+PONG\r\n$/)
  })

  test.each([["a timeout", unknown], ["a defect", Effect.die("on purpose")]])(
    "closes the connection after %s, and no later command runs",
    async (_, write) => {
      const terminal = connect(script, write)
      expect(await terminal.hear(`PING\r\n${increment}PING\r\n`)).toBe("+PONG\r\n")
      expect(terminal.ended).toBe(true)
    }
  )

  test("gets no reply from a server that stops", async () => {
    const terminal = connect(script, Effect.never)
    await terminal.hear(increment)
    terminal.conversation.stop()
    await terminal.hear("")
    expect([terminal.output, terminal.ended]).toEqual(["", true])
  })

  test("gets the error of an overflow", async () => {
    expect(await connect(script, Effect.void, "9223372036854775807").hear(increment)).toMatch(/^-ERR .*overflow/)
  })
})

test("EVAL gets the same replies as EVALSHA", async () => {
  const command = encodeCommand(["EVAL", "return redis.call('INCRBY', KEYS[1], ARGV[1])", "1", "k", "1"])
  expect(await connect("", Effect.fail(notDone("no leader"))).hear(command)).toMatch(/^-LOADING /)
  expect(await connect("", unknown).hear(command)).toBe("")
})

test("the same increment of another library gets BUSY and UNKNOWN", async () => {
  const ofGoRedis = "350853a41e3940b47f29a6d14b7e3792dd506b6e"
  expect(await connect(ofGoRedis, Effect.fail(notDone("no leader"))).hear(increment)).toMatch(/^-BUSY /)
  expect(await connect(ofGoRedis, unknown).hear(increment)).toMatch(/^-UNKNOWN /)
})
