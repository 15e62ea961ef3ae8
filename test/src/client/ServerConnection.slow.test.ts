// Goal: callers share one connection to a server, a lost one is replaced, and a server that is down is not flooded.
// Method: a server on the loopback that is stopped and started, and a clock that the test sets.
import type * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Scope from "effect/Scope"
import { once } from "node:events"
import * as net from "node:net"
import { setImmediate as nextTurn } from "node:timers/promises"
import { expect, onTestFinished, test } from "vitest"
import { link } from "../../../src/client/ServerConnection.ts"
import { freePorts } from "../../../check/tools/support/freePorts.ts"

const setUp = async () => {
  const [port] = await freePorts(1)
  const sockets: Array<net.Socket> = []
  const server = net.createServer((socket) => {
    // The only commands are those that check the connection.
    sockets.push(socket.on("error", () => {}).on("data", () => socket.write("*0\r\n$0\r\n\r\n")))
  })
  const time = { ms: 0 }
  const clock = { monotonicTimeNanosUnsafe: () => BigInt(time.ms * 1e6) } as Clock.Clock
  const scope = Scope.makeUnsafe()
  const linked = link({ address: { host: "127.0.0.1", port: port! } }, scope, clock)
  const close = () => Effect.runPromise(Scope.close(scope, Exit.void))
  onTestFinished(async () => {
    await close()
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  /** Resolves when the link has also finished with a failed attempt. */
  const connect = () =>
    Effect.runPromise(Effect.match(linked.connection, { onFailure: (e) => e, onSuccess: (c) => c }))
      .finally(nextTurn)
  return {
    linked,
    time,
    close,
    connect,
    start: () => once(server.listen(port, "127.0.0.1"), "listening"),
    stop: async () => {
      const connection = linked.present!
      while (sockets.length === 0) await nextTurn()
      server.close()
      for (const socket of sockets.splice(0)) socket.destroy()
      await Effect.runPromise(connection.lost)
      await nextTurn()
    }
  }
}

test("callers share one connection, even if the first one is interrupted, until the scope closes", async () => {
  const { close, connect, linked, start } = await setUp()
  await start()
  expect([linked.present, linked.fails]).toEqual([undefined, false])
  const first = Effect.runFork(linked.connection)
  const others = Promise.all([connect(), connect()])
  await Effect.runPromise(Fiber.interrupt(first))
  for (const connection of [...await others, await connect()]) expect(connection).toBe(linked.present)
  const { lost } = linked.present!
  await close()
  expect(linked.present).toBeUndefined()
  expect(await Effect.runPromise(lost)).toMatchObject({ reason: "closed" })
})

test("the pause between failed attempts doubles from 20 ms to 1 s, and a success resets it", async () => {
  const { connect, linked, start, stop, time } = await setUp()
  /** During a pause callers get the error of the latest attempt. */
  const expectPauses = async (pausesMs: ReadonlyArray<number>) => {
    let error = await connect()
    for (const pauseMs of pausesMs) {
      expect(error).toMatchObject({ reason: "connection refused" })
      expect(linked.fails).toBe(true)
      time.ms += pauseMs - 1
      expect(await connect()).toBe(error)
      time.ms += 1
      const next = await connect()
      expect(next).not.toBe(error)
      error = next
    }
  }
  await expectPauses([20, 40, 80, 160, 320, 640, 1_000, 1_000])
  await start()
  time.ms += 1_000
  expect(await connect()).toBe(linked.present)
  expect(linked.fails).toBe(false)
  await stop()
  expect([linked.present, linked.fails]).toEqual([undefined, false])
  await expectPauses([20, 40])
})
