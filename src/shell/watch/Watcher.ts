/** One watch, and the state of its connection. */
import type { Answer } from "../../client/Servers.ts"
import type { ViewPart, WatchSink } from "../../client/WatchEvents.ts"
import { watchMetrics } from "./WatchMetrics.ts"

/** A collection of watchers. */
export interface Home {
  readonly delete: (watcher: Watcher) => unknown
}

/** The cost of a `send`, in the units of a `Task`. */
export const sendCost = 32

export class Watcher {
  readonly prefix: string
  /** Whether the client waits for the last part of a view, or for its first view. */
  isMidView = true
  /** Whether the connection takes no part until it resumes. */
  isFull = false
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

  /** Leaves the previous home. The watcher leaves the new one when it closes. */
  moveTo(home: Home | undefined): void {
    this.#home?.delete(this)
    this.#home = home
  }

  send(part: ViewPart): void {
    this.isMidView = !part.isLast
    this.isFull = !this.#sink.send(part)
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
