/** One watch, and the state of its connection. */
import type { Answer } from "../../client/Servers.ts"
import type { ViewPart, WatchSink } from "../../client/WatchEvents.ts"
import { watchMetrics } from "./WatchMetrics.ts"

/** A collection of watchers. */
export interface Home {
  readonly delete: (watcher: Watcher) => unknown
}

/** The cost of a `send` and of its write to a socket, in the units of a `Task`. */
export const sendCost = 128

export class Watcher {
  readonly prefix: string
  /** Whether the client waits for the last part of a view, or for its first view. */
  isMidView = true
  /** While the connection is full: the changes of the latest part, which the connection may still hold. */
  held: ViewPart["changes"] | undefined
  /** When a keepalive first found the connection full. */
  fullSince: number | undefined
  isClosed = false
  readonly #sink: WatchSink
  readonly #onClose: () => void
  #home: Home | undefined

  constructor(prefix: string, sink: WatchSink, onClose: () => void) {
    this.prefix = prefix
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
    if (!this.#sink.send(part)) this.held = part.changes
  }

  close(): void {
    if (this.isClosed) return
    this.isClosed = true
    this.moveTo(undefined)
    this.#onClose()
  }

  end(answer: Answer<never>): void {
    if (this.isClosed) return
    this.close()
    this.#sink.end(answer)
  }

  endForLag(): void {
    if (!this.isClosed) watchMetrics.endedByLag++
    this.end({ type: "busy" })
  }
}
