/** One watch, and the state of its connection. */
import type { Answer } from "../../client/Servers.ts"
import type { ViewPart, WatchRequest, WatchSink } from "../../client/WatchEvents.ts"
import type { Shard } from "../../shards/Configs.ts"

/** A collection of watchers. */
export interface Home {
  readonly delete: (watcher: Watcher) => unknown
}

/** The cost of a `send` and of its write to a socket, in the units of a `Task`. */
export const sendCost = 128

export class Watcher {
  readonly prefix: string
  readonly shard: Shard
  /** A subscriber gets no listing, and hears the events of each entry. It never pauses: its connection queues the parts. */
  readonly isSubscriber: boolean
  /** Whether the client waits for the last part of a view, or for its first view. */
  isMidView = true
  /** While the connection is full: the changes of the latest part, which the connection may still hold. */
  held: ViewPart["changes"] | undefined
  /** When a keepalive first found the connection full. */
  fullSince: number | undefined
  isClosed = false
  readonly #sink: WatchSink
  readonly #onClose: (lag?: string) => void
  #home: Home | undefined

  constructor({ lists, prefix, shard = 0 }: WatchRequest, sink: WatchSink, onClose: (lag?: string) => void) {
    this.prefix = prefix
    this.shard = shard
    this.isSubscriber = !lists
    this.#sink = sink
    this.#onClose = onClose
  }

  get isFull(): boolean {
    return this.held !== undefined
  }

  /** Leaves the previous home. The watcher leaves the new one when it closes. */
  moveTo(home: Home | undefined): void {
    this.#home?.delete(this)
    this.#home = home
  }

  send(part: ViewPart): void {
    this.isMidView = !part.isLast
    if (!this.#sink.send(part) && !this.isSubscriber) this.held = part.changes
  }

  /** `lag`: how the watcher has fallen behind, if that is the cause. */
  close(lag?: string): void {
    if (this.isClosed) return
    this.isClosed = true
    this.moveTo(undefined)
    this.#onClose(lag)
  }

  end(answer: Answer<never>, lag?: string): void {
    if (this.isClosed) return
    this.close(lag)
    this.#sink.end(answer)
  }
}
