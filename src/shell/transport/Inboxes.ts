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

/** The capacity of a queue. The frame that exceeds it is still accepted. */
const limit = { messages: 4096, bytes: 16 * 2 ** 20 }

export class Inbox<A> {
  #queue: Array<A> = []
  /** The size of the frames in which the queued messages arrived. */
  #bytes = 0
  readonly #arrived = Latch.makeUnsafe(false)
  readonly #onEmptied: () => void
  readonly #listeners: Array<(message: A) => void> = []

  constructor(onEmptied: () => void = () => {}) {
    this.#onEmptied = onEmptied
  }

  get isFull(): boolean {
    return this.#queue.length >= limit.messages || this.#bytes >= limit.bytes
  }

  /** Waits for at least one message, and takes all queued messages. */
  readonly receive: Effect.Effect<ReadonlyArray<A>> = Effect.andThen(
    this.#arrived.await,
    Effect.sync(() => {
      const queued = this.#queue
      this.#queue = []
      this.#bytes = 0
      this.#arrived.closeUnsafe()
      this.#onEmptied()
      return queued
    })
  )

  /** Adds a listener, which hears each message as it arrives. The first listener also gets the queued messages. */
  readonly listen = (listener: (message: A) => void): void => {
    this.#listeners.push(listener)
    this.#bytes = 0
    this.#queue.splice(0).forEach(listener)
  }

  /** Adds the messages of one frame of `bytes` bytes. A waiting receiver may resume at once. */
  put(messages: ReadonlyArray<A>, bytes: number): void {
    if (this.#listeners.length > 0) {
      for (const message of messages) for (const listener of this.#listeners) listener(message)
      return
    }
    for (const message of messages) this.#queue.push(message)
    this.#bytes += bytes
    this.#arrived.openUnsafe()
  }
}

export class Inboxes {
  readonly #inboxes = new Map<GroupId, Inbox<Parcel>>()
  /** The connections that are paused for backpressure. */
  readonly #paused = new Set<Socket>()

  /** Starts to queue the messages for this group. */
  open(group: GroupId): Effect.Effect<ReadonlyArray<Parcel>> {
    const inbox = new Inbox<Parcel>(() => this.#resume())
    this.#inboxes.set(group, inbox)
    this.#resume()
    return inbox.receive
  }

  /** Drops all further messages for this group. */
  close(group: GroupId): void {
    this.#inboxes.delete(group)
    this.#resume()
  }

  /** Adds the messages of one frame of `bytes` bytes, which arrived on `socket`. */
  put(parcels: ReadonlyArray<Parcel>, bytes: number, socket: Socket): void {
    const isOnlyGroup = this.#inboxes.size === 1
    for (const [group, messages] of Map.groupBy(parcels, ({ group = defaultGroup }) => group)) {
      const inbox = this.#inboxes.get(group)
      if (inbox === undefined || (inbox.isFull && !isOnlyGroup)) continue
      inbox.put(messages, bytes)
      if (inbox.isFull && isOnlyGroup) {
        socket.pause()
        this.#paused.add(socket)
      }
    }
  }

  /** Forgets a closed connection. */
  forget(socket: Socket): void {
    this.#paused.delete(socket)
  }

  #resume(): void {
    for (const socket of this.#paused) socket.resume()
    this.#paused.clear()
  }
}
