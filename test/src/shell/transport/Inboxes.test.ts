// Goal: what arrives comes to its group, whole and in order, and what waits is bounded. Method: connections that only know
// whether they are read.
import * as Effect from "effect/Effect"
import type { Socket } from "node:net"
import { expect, test } from "vitest"
import type { Parcel } from "../../../../src/shell/Transport.ts"
import { Inbox, Inboxes } from "../../../../src/shell/transport/Inboxes.ts"
import { vote } from "./transports.ts"

class Connection {
  isRead = true
  pause(): void {
    this.isRead = false
  }
  resume(): void {
    this.isRead = true
  }
  get socket(): Socket {
    return this as unknown as Socket
  }
}

const of = (group: string | undefined, number: number): Parcel => ({
  ...vote("s2", "s1", number),
  ...group === undefined ? {} : { group }
})
const many = (group: string | undefined) => Array.from({ length: 5000 }, (_, n) => of(group, n + 1))

test("each group receives its own; what comes for others is lost", async () => {
  const inboxes = new Inboxes()
  const [first, orders] = [inboxes.open("default"), inboxes.open("orders")]
  const waiting = Effect.runPromise(first)
  inboxes.put([of(undefined, 1), of("orders", 1), of("nobody", 1), of(undefined, 2)], 100, new Connection().socket)
  expect(await waiting).toEqual([of(undefined, 1), of(undefined, 2)])
  expect(await Effect.runPromise(orders)).toEqual([of("orders", 1)])
})

test("a connection isn't read while its only group has too much, until that has received it, or ended, or isn't alone", async () => {
  const inboxes = new Inboxes()
  const [busy, other] = [new Connection(), new Connection()]
  const first = inboxes.open("default")
  const fill = () => {
    inboxes.put(many(undefined), 100, busy.socket)
    expect(busy.isRead).toBe(false)
  }
  fill()
  inboxes.put([of("stock", 1)], 100, other.socket)
  expect(other.isRead).toBe(true)
  expect(await Effect.runPromise(first)).toHaveLength(5000)
  expect(busy.isRead).toBe(true)

  fill()
  inboxes.open("orders")
  expect(busy.isRead).toBe(true)
  inboxes.close("orders")

  fill()
  inboxes.close("default")
  expect(busy.isRead).toBe(true)
})

test("where groups share connections, what comes for one that has too much is lost, and the others go on", async () => {
  const inboxes = new Inboxes()
  const [slow, orders] = [inboxes.open("default"), inboxes.open("orders")]
  const connection = new Connection()
  const { socket } = connection
  for (let n = 0; n < 10; n++) inboxes.put([...many(undefined), of("orders", n)], 100, socket)
  for (let n = 0; n < 10; n++) inboxes.put([of("orders", n)], 10 ** 6, socket)
  expect(connection.isRead).toBe(true)
  expect(await Effect.runPromise(orders)).toHaveLength(20)
  // The first ones, without a gap.
  expect(await Effect.runPromise(slow)).toEqual(many(undefined))
  inboxes.put([of(undefined, 7)], 100, socket)
  expect(await Effect.runPromise(slow)).toEqual([of(undefined, 7)])
})

test("every listener hears each message, and the first one empties a full queue", () => {
  const inbox = new Inbox<string>()
  const heard: Array<string> = []
  inbox.put(["early"], 2 ** 30)
  for (const name of ["a", "b"]) inbox.listen((message) => heard.push(`${name} ${message}`))
  inbox.put(["late"], 1)
  expect([heard, inbox.isFull]).toEqual([["a early", "a late", "b late"], false])
})
