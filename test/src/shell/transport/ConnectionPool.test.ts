// Goal: a listener never holds more connections than its capacity, and closes only idle ones, oldest first. Method: fake
// sockets.
import { EventEmitter } from "node:events"
import type { Server, Socket } from "node:net"
import { expect, test } from "vitest"
import { ConnectionPool } from "../../../../src/shell/transport/ConnectionPool.ts"

const poolOf = (capacity: number) => {
  const listener = new EventEmitter()
  const closed: Array<number> = []
  /** Another object for the same connection, as a TLS socket is. */
  const socketAt = (remotePort: number): Socket =>
    Object.assign(new EventEmitter(), { remotePort, destroy: () => closed.push(remotePort) }) as unknown as Socket
  const connect = (...ports: ReadonlyArray<number>): ReadonlyArray<Socket> =>
    ports.map(socketAt).filter((socket) => listener.emit("connection", socket))
  return { closed, connect, pool: new ConnectionPool(listener as Server, capacity), socketAt }
}

test("a new connection replaces the one that has been idle longest", () => {
  const { closed, connect, pool, socketAt } = poolOf(3)
  connect(1, 2, 3)
  pool.markBusy(socketAt(1))
  connect(4)
  pool.markIdle(socketAt(1))
  connect(5, 6, 7)
  expect(closed).toEqual([2, 3, 4, 1])
})

test("a new connection is closed if all others are busy, until one of them ends", () => {
  const { closed, connect, pool } = poolOf(1)
  const [first] = connect(1)
  pool.markBusy(first!)
  connect(2)
  first!.emit("close")
  connect(3)
  expect(closed).toEqual([2])
})

test("an exempt connection is neither counted nor replaced", () => {
  const { closed, connect, pool, socketAt } = poolOf(1)
  connect(1)
  pool.exempt(socketAt(1))
  pool.markIdle(socketAt(1))
  connect(2, 3)
  expect(closed).toEqual([2])
})
