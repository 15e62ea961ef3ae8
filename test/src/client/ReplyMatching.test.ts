// Goal: each request gets its own reply, whatever became of the requests around it. Method: a server on the loopback
// that echoes each request's last word, and whose replies the test releases in random portions.
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import * as Layer from "effect/Layer"
import { once } from "node:events"
import * as net from "node:net"
import { setFlagsFromString } from "node:v8"
import { runInNewContext } from "node:vm"
import { expect, onTestFinished, test, vi } from "vitest"
import { Random } from "../../../check/tools/support/Random.ts"
import { layer } from "../../../src/client/RemoteServers.ts"
import { connect, ConnectionLost } from "../../../src/client/RespConnection.ts"
import { Servers } from "../../../src/client/Servers.ts"
import { bulk, CommandParser, encode, error } from "../../../src/wire/Resp.ts"
import type { RespValue } from "../../../src/wire/Resp.ts"
import { long } from "../../support/long.ts"

const never = 600_000

const echoOf = (word: string): RespValue => word.endsWith("7") ? error(`ERR ${word}`) : bulk(word)

const until = (holds: () => boolean): Effect.Effect<void> =>
  Effect.promise(async () => {
    while (!holds()) await new Promise(setImmediate)
  })

const heldServer = async () => {
  const held: Array<string> = []
  const sockets: Array<net.Socket> = []
  const server = net.createServer({ noDelay: true }, (socket) => {
    const parser = new CommandParser({ arguments: 32, bytes: 1024 })
    sockets.push(socket)
    socket.on("error", () => {}).on("data", (chunk: Buffer) => {
      parser.push(chunk)
      for (let words; Array.isArray(words = parser.next());) {
        // The check of a new connection is answered at once.
        if (words[0] === "LOCKSTEP.SERVERS" && words.length > 1) socket.write("*0\r\n")
        else if (words[0] === "INFO") socket.write("$0\r\n\r\n")
        else held.push(encode(echoOf(words.at(-1)!), 2))
      }
    })
  })
  await once(server.listen(0, "127.0.0.1"), "listening")
  onTestFinished(() => void server.close())
  return { held, sockets, address: { host: "127.0.0.1", port: (server.address() as net.AddressInfo).port } }
}

test.each([1, 2, 3, 4, 5, 6])(
  "each request gets its own reply once, however the bytes are split, or fails with the connection (seed %i)",
  async (seed) => {
    const random = new Random(seed)
    const { address, held, sockets } = await heldServer()
    await Effect.runPromise(Effect.scoped(Effect.gen(function*() {
      const { lost, send } = yield* connect({ ...address, connectTimeout: never })
      const heard: Array<readonly [number, RespValue | "lost"]> = []
      let [sent, released] = [0, 0]
      const sendNext = (): void => {
        const n = sent++
        send([`${n}`], (reply) => {
          heard.push([n, reply instanceof ConnectionLost ? "lost" : reply])
          // A caller may send its next command while it is told.
          if (random.percent(20)) sendNext()
        })
      }
      let partial = ""
      for (let round = 0; round < 40; round++) {
        for (let n = random.below(8); n >= 0; n--) sendNext()
        yield* until(() => released + held.length === sent)
        const whole = held.splice(0, random.below(Math.min(held.length, 9)))
        // The portion ends inside the next reply.
        const next = held[0]!.slice(0, Math.max(whole.length === 0 ? partial.length : 0, random.below(5)))
        sockets[0]!.write((whole.join("") + next).slice(partial.length))
        partial = next
        released += whole.length
        yield* until(() => heard.length >= released)
      }
      sockets[0]!.destroy()
      yield* lost
      expect(sent).toBeGreaterThan(released)
      expect(heard.toSorted(([a], [b]) => a - b))
        .toEqual(Array.from({ length: sent }, (_, n) => [n, n < released ? echoOf(`${n}`) : "lost"]))
    })))
  }
)

test("a late reply, after a timeout or an interruption, is not taken for the reply to a later request", async () => {
  const { address, held, sockets } = await heldServer()
  await Effect.runPromise(Effect.scoped(Effect.gen(function*() {
    const servers = Context.get(yield* Layer.build(layer({ servers: new Map([["s1", address]]) })), Servers)
    const get = (key: string, seq: number, timeoutMs = never) =>
      servers.ask("s1", { type: "command", session: 4, seq, first: 1, operation: { op: "get", key } }, timeoutMs)
    const arrival = (key: string) => until(() => held.includes(encode(bulk(key), 2)))
    const first = yield* Effect.forkChild(get("first", 1))
    yield* arrival("first")
    expect(yield* get("timed out", 2, 1)).toMatchObject({ type: "unreachable" })
    const interrupted = yield* Effect.forkChild(get("interrupted", 3))
    yield* arrival("interrupted")
    yield* Fiber.interrupt(interrupted)
    const read = yield* Effect.forkChild(servers.look!("s1", ["read"], "linearizable", never))
    const last = yield* Effect.forkChild(get("last", 5))
    yield* Effect.andThen(arrival("read"), arrival("last"))
    sockets[0]!.write(held.splice(0).join(""))
    expect([yield* Fiber.join(first), yield* Fiber.join(read), yield* Fiber.join(last)]).toEqual([
      { type: "replied", reply: { status: "OK", session: 4, seq: 1, response: "first" } },
      { type: "replied", reply: ["read"] },
      { type: "replied", reply: { status: "OK", session: 4, seq: 5, response: "last" } }
    ])

    // A request on a lost connection may have taken effect, so it does not count as unsent.
    const cutOff = yield* Effect.forkChild(get("cut off", 6))
    yield* arrival("cut off")
    sockets[0]!.destroy()
    expect(yield* Fiber.join(cutOff)).toMatchObject({ type: "unreachable" })
  })))
})

test("an interrupted attempt to connect leaves no socket open", async () => {
  const { address } = await heldServer()
  const dial = vi.spyOn(net.Socket.prototype, "connect")
  onTestFinished(() => dial.mockRestore())
  const attempt = Effect.runFork(Effect.scoped(connect({ ...address, connectTimeout: never })))
  const socket = dial.mock.contexts[0] as net.Socket
  await Effect.runPromise(Fiber.interrupt(attempt))
  expect(socket.destroyed).toBe(true)
})

test.each([3, 10])(
  "a connection keeps nothing of the three requests of %i that it has answered",
  long,
  async (count) => {
    setFlagsFromString("--expose-gc")
    const collect = runInNewContext("gc") as () => void
    const { address, held, sockets } = await heldServer()
    await Effect.runPromise(Effect.scoped(Effect.gen(function*() {
      const { send } = yield* connect({ ...address, connectTimeout: never })
      let replies = 0
      const callers = Array.from({ length: count }, (_, n) => {
        const tell = (): void => void replies++
        send([`${n}`], tell)
        return new WeakRef(tell)
      })
      yield* until(() => held.length === count)
      sockets[0]!.write(held.slice(0, 3).join(""))
      yield* until(() => replies === 3)
      collect()
      expect(callers.slice(0, 3).filter((caller) => caller.deref() !== undefined)).toEqual([])
    })))
  }
)
