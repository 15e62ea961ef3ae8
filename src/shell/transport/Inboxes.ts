/**
 * Bounded receive queues, one per group, that hold messages until the group's replica receives them. If a connection
 * serves only one group, a slow replica applies backpressure and no message is lost. If groups share the connections,
 * messages for a full queue are dropped for that group alone, and Raft retries.
 */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"
import type { Socket } from "node:net"
import { defaultGroup } from "../Transport.ts"
import type { GroupId, Parcel } from "../Transport.ts"

/** What may wait to be received, and the frame that exceeds it. */
const limit = { messages: 4096, bytes: 16 * 2 ** 20 }

export class Inbox<A> {
  #waiting: Array<A> = []
  /** Of the frames that they came in. */
  #bytes = 0
  readonly #arrived = Latch.makeUnsafe(false)
  readonly #emptied: () => void
  #listener: ((one: A) => void) | undefined

  constructor(emptied: () => void = () => {}) {
    this.#emptied = emptied
  }

  get isFull(): boolean {
    return this.#waiting.length >= limit.messages || this.#bytes >= limit.bytes
  }

  /** All that waits, and at least one. */
  readonly receive: Effect.Effect<ReadonlyArray<A>> = Effect.andThen(this.#arrived.await, Effect.sync(() => {
    const waiting = this.#waiting
    this.#waiting = []
    this.#bytes = 0
    this.#arrived.closeUnsafe()
    this.#emptied()
    return waiting
  }))

  /** Whoever listens hears each as it arrives, and first those that wait. */
  readonly listen = (listener: (one: A) => void): void => {
    this.#listener = listener
    this.#waiting.splice(0).forEach(listener)
  }

  /** Of one frame, of so many bytes. Whoever waits for them may go on at once. */
  put(some: ReadonlyArray<A>, bytes: number): void {
    if (this.#listener !== undefined) return some.forEach(this.#listener)
    for (const one of some) this.#waiting.push(one)
    this.#bytes += bytes
    this.#arrived.openUnsafe()
  }
}

export class Inboxes {
  readonly #inboxes = new Map<GroupId, Inbox<Parcel>>()
  /** Connections that aren't read. */
  readonly #paused = new Set<Socket>()

  /** Keeps what comes for this group from now on. */
  open(group: GroupId): Effect.Effect<ReadonlyArray<Parcel>> {
    const inbox = new Inbox<Parcel>(() => this.#resume())
    this.#inboxes.set(group, inbox)
    this.#resume()
    return inbox.receive
  }

  /** What comes for this group from now on is lost. */
  close(group: GroupId): void {
    this.#inboxes.delete(group)
    this.#resume()
  }

  /** Of one frame, of so many bytes, that this connection has brought. */
  put(parcels: ReadonlyArray<Parcel>, bytes: number, socket: Socket): void {
    const isAlone = this.#inboxes.size === 1
    for (const [group, some] of Map.groupBy(parcels, ({ group = defaultGroup }) => group)) {
      const inbox = this.#inboxes.get(group)
      if (inbox === undefined || (inbox.isFull && !isAlone)) continue
      inbox.put(some, bytes)
      if (inbox.isFull && isAlone) {
        socket.pause()
        this.#paused.add(socket)
      }
    }
  }

  /** The connection has ended. */
  forget(socket: Socket): void {
    this.#paused.delete(socket)
  }

  #resume(): void {
    for (const socket of this.#paused) socket.resume()
    this.#paused.clear()
  }
}
