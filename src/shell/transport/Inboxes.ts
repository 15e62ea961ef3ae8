/** A bounded queue of control messages, which holds them until their receiver asks or listens. */
import * as Effect from "effect/Effect"
import * as Latch from "effect/Latch"

/** The capacity of a queue. The frame that exceeds it is still accepted. */
const limit = { messages: 4096, bytes: 16 * 2 ** 20 }

export class Inbox<A> {
  #queue: Array<A> = []
  /** The size of the frames in which the queued messages arrived. */
  #bytes = 0
  readonly #arrived = Latch.makeUnsafe(false)
  readonly #listeners: Array<(message: A) => void> = []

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
