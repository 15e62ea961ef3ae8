// Goal: a connection's replies leave in the order of its commands, one for each, however they are completed. Method:
// random pipelines over a store whose replies the test releases in any order, to a client that reads irregularly.
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import * as References from "effect/References"
import { expect, test } from "vitest"
import { Random } from "../../../../check/tools/support/Random.ts"
import type { Front } from "../../../../src/client/Frontend.ts"
import { Gateway } from "../../../../src/client/Gateway.ts"
import type { Fork } from "../../../../src/shell/resp/Conversation.ts"
import { MemoryGateway, memoryReplica, serverOf, Terminal, testClient, testServer } from "./fakes.ts"

const silently: Fork = (effect) => Effect.runFork(Effect.provideService(effect, References.MinimumLogLevel, "None"))
const bulkOf = (text: string): string => `$${text.length}\r\n${text}\r\n`

test.each([1, 2, 3, 4])("each reply belongs to the command at its position (seed %i)", async (seed) => {
  const random = new Random(seed)
  const held: Array<() => void> = []
  const soonOrLater = (work: () => void): void => random.percent(30) ? work() : void held.push(work)
  const valued = <A>(value: A): Effect.Effect<A> =>
    Effect.callback((resume) => soonOrLater(() => resume(Effect.succeed(value))))
  // Each key's value is its name.
  const front: Front["Service"] = {
    ...memoryReplica(),
    ask: (request) => {
      const response = request.type === "command" && "key" in request.operation ? request.operation.key : null
      return valued({ type: "replied", reply: { status: "OK", session: 1, seq: 1, response } })
    },
    read: (keys, _mode, _shard, tell) =>
      soonOrLater(() => tell(random.percent(50) ? keys : valued({ type: "replied", reply: keys })))
  }
  const gateway = Gateway.of({ execute: () => Effect.die("nothing is written"), read: valued, free: () => Effect.void })
  const terminal = new Terminal(testServer(gateway, memoryReplica(), front))
  const commands = Array.from({ length: 300 }, (_, n) => ({
    text: `${
      random.of(["ECHO", "GET", "LOCKSTEP.READ linearizable", "LOCKSTEP.READ stale", "LOCKSTEP.DO 1 1 1 get"])
    } k${n}\r\n`,
    isSkipped: random.percent(10)
  }))
  let input = commands.map(({ isSkipped, text }) => isSkipped ? `CLIENT REPLY SKIP\r\n${text}` : text).join("")
  for (let step = 0; step < 20_000 && !terminal.ended; step++) {
    const bytes = random.below(80)
    await terminal.hear(input.slice(0, bytes), random.below(2))
    input = input.slice(bytes)
    if (input === "") terminal.conversation.heardAll()
    if (held.length > 0) held.splice(random.below(held.length), 1)[0]!()
    terminal.takes = random.percent(70)
    if (random.percent(50)) terminal.conversation.drained()
  }
  expect(terminal.output).toBe(commands.map(({ isSkipped }, n) => isSkipped ? "" : bulkOf(`k${n}`)).join(""))
})

test("a command that throws gets an error in its place, and aborts its transaction", async () => {
  const server = {
    ...testServer(),
    get limits() {
      if (isBroken) throw new Error("on purpose")
      return testServer().limits
    }
  }
  let isBroken = false
  const terminal = new Terminal(server, testClient(), silently)
  await terminal.hear("MULTI\r\n")
  isBroken = true
  expect(await terminal.hear("SET k v\r\n")).toMatch(/^-UNKNOWN .*internal error\r\n$/)
  isBroken = false
  expect(await terminal.hear("EXEC\r\nPING\r\n")).toMatch(/^-EXECABORT .*\r\n\+PONG\r\n$/)
})

test("a protocol error gets one reply and ends the connection, also if the client does not read", async () => {
  const terminal = new Terminal(testServer(), testClient(), silently)
  terminal.takes = false
  expect(await terminal.hear("*x\r\nPING\r\n")).toMatch(/^-ERR Protocol error.*\r\n$/)
  expect(terminal.ended).toBe(true)
})

test.each(["SET k v", "SET k v NX", "MULTI\r\nSET k v\r\nEXEC"])(
  "a pipelined read sees the slow write %j before it",
  async (write) => {
    const gate = Latch.makeUnsafe(false)
    const terminal = new Terminal(serverOf(new MemoryGateway(({ op }) => op === "get" ? Effect.void : gate.await)))
    await terminal.hear(`${write}\r\nGET k\r\n`)
    gate.openUnsafe()
    expect(await terminal.hear("")).toMatch(/\+OK\r\n\$1\r\nv\r\n$/)
  }
)
