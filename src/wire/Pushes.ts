/**
 * The messages that a server sends on a connection without a request. A push follows the replies of all commands that
 * have begun, and precedes the replies of later commands.
 */
import type { Bytes } from "./Resp.ts"

/** A source of pushes, such as the watches or the subscriptions of a connection. */
export interface PushSource {
  /** The buffer was full, and has room again. */
  readonly onDrain: () => void
  /** The connection was closed or reset. The source is removed, and must send nothing more. */
  readonly onEnd: () => void
}

/** The connection that takes the pushes. */
export interface PushTarget {
  /** The buffer is no longer empty. */
  readonly wake: () => void
  readonly close: () => void
}

/** The bytes at which the buffer is full. */
const bufferLimit = 65_536

export class Pushes {
  readonly #sources = new Set<PushSource>()
  #target: PushTarget | undefined
  #buffer: Bytes = ""
  #owesDrain = false

  /** A source that finds the buffer full waits for `onDrain`, or closes the connection. */
  get isFull(): boolean {
    return this.#buffer.length >= bufferLimit
  }

  /** Appends encoded values, also to a full buffer. Returns whether there is room for more. */
  send(bytes: Bytes): boolean {
    if (this.#buffer === "") this.#target?.wake()
    this.#buffer += bytes
    this.#owesDrain ||= this.isFull
    return !this.isFull
  }

  /** Registers a source. Returns the function that removes it. */
  add(source: PushSource): () => void {
    this.#sources.add(source)
    return () => void this.#sources.delete(source)
  }

  /** Ends all sources. The pushes in the buffer are still sent. */
  endSources(): void {
    for (const source of this.#sources) {
      this.#sources.delete(source)
      source.onEnd()
    }
  }

  /** Closes the connection, even if the client does not read. */
  close(): void {
    this.endSources()
    this.#target?.close()
  }

  // The remaining methods are for the connection.

  attach(target: PushTarget): void {
    this.#target = target
  }

  /** Empties the buffer. */
  take(): Bytes {
    const bytes = this.#buffer
    this.#buffer = ""
    return bytes
  }

  /** Calls `onDrain` of each source if the buffer was full and is not full now. */
  reportDrain(): void {
    if (!this.#owesDrain || this.isFull) return
    this.#owesDrain = false
    for (const source of this.#sources) source.onDrain()
  }
}
