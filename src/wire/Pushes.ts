/**
 * The messages that a server sends on a connection without a request. A push follows the replies of all commands that
 * have begun, and precedes the replies of later commands.
 */
import type { Chunk, PushPool } from "./PushPool.ts"
import { sliceBytes } from "./replyParts.ts"
import type { Bytes } from "./Resp.ts"

/** A source of pushes, such as the watches or the subscriptions of a connection. */
export interface PushSource {
  /** The buffer was full, and has room again. */
  readonly onDrain?: () => void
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

/** Shorter texts are joined into chunks of this size, because a string costs far more than a few bytes. */
export const chunkBytes = 4096

export class Pushes {
  readonly #sources = new Set<PushSource>()
  readonly #pool: PushPool
  readonly #onDrop: () => void
  #target: PushTarget | undefined
  /** The buffer: the chunks from `#offset` in the first one on, and then the tail. */
  readonly #chunks: Array<Chunk> = []
  #offset = 0
  #tail: Array<Bytes> = []
  #tailBytes = 0
  #length = 0
  /** The bytes at the front of the buffer that `claim` has given away. */
  #claimed = 0
  #owesDrain = false
  #isDiscarded = false

  constructor(pool: PushPool, onDrop: () => void) {
    this.#pool = pool
    this.#onDrop = onDrop
  }

  get length(): number {
    return this.#length
  }

  /** A source that can pause waits for `onDrain` when it finds the buffer full. */
  get isFull(): boolean {
    return this.#length >= bufferLimit
  }

  /**
   * Appends encoded values, also to a full buffer: `own`, and then `shared`, which other connections may send too.
   * Returns whether there is room for more.
   */
  send(own: Bytes, shared: ReadonlyArray<Bytes> = []): boolean {
    if (this.#isDiscarded) return false
    if (this.#length === 0) this.#target?.wake()
    this.#append(own, false)
    for (const bytes of shared) this.#append(bytes, bytes.length >= chunkBytes)
    this.#owesDrain ||= this.isFull
    this.#pool.behind.add(this)
    this.#pool.shed()
    return !this.isFull
  }

  #append(bytes: Bytes, isShared: boolean): void {
    this.#length += bytes.length
    if (isShared) {
      this.#seal()
      this.#chunks.push(this.#pool.hold(bytes))
    } else {
      this.#pool.take(bytes.length)
      this.#tail.push(bytes)
      if ((this.#tailBytes += bytes.length) >= chunkBytes) this.#seal()
    }
  }

  #seal(): void {
    if (this.#tailBytes === 0) return
    this.#chunks.push({ bytes: this.#tail.join(""), holders: 1 })
    this.#tail = []
    this.#tailBytes = 0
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

  /** Closes the connection for lack of memory. */
  drop(): void {
    this.#onDrop()
    this.discard()
    this.close()
  }

  // The remaining methods are for the connection.

  attach(target: PushTarget): void {
    this.#target = target
  }

  /** Ends all sources, and frees the buffer for good. */
  discard(): void {
    this.#isDiscarded = true
    this.endSources()
    while (this.#length > 0) this.take(2 ** 24)
  }

  /** Removes a slice from the buffer, possibly up to the middle of a push. A short rest goes with its slice. */
  take(maxBytes: number = this.#length < 1.25 * sliceBytes ? Infinity : sliceBytes): Bytes {
    if (this.#length === 0) return ""
    this.#seal()
    let taken = ""
    while (taken.length < maxBytes && this.#chunks.length > 0) {
      const { bytes } = this.#chunks[0]!
      const end = Math.min(bytes.length, this.#offset + maxBytes - taken.length)
      taken += bytes.slice(this.#offset, end)
      this.#offset = end % bytes.length
      if (end === bytes.length) this.#pool.letGo(this.#chunks.shift()!)
    }
    if ((this.#length -= taken.length) === 0) this.#pool.behind.delete(this)
    return taken
  }

  /** The slices of all pushes since the last claim. They stay in the buffer until they are read, in order. */
  claim(): Iterator<Bytes, undefined> | undefined {
    const bytes = this.#length - this.#claimed
    if (bytes <= 0) return undefined
    this.#claimed += bytes
    return this.#slices(bytes)
  }

  *#slices(bytes: number): Generator<Bytes, undefined> {
    for (let left = bytes; left > 0; left -= sliceBytes) {
      const length = Math.min(left, sliceBytes)
      this.#claimed -= length
      yield this.take(length)
    }
  }

  /** Calls `onDrain` of each source if the buffer was full and is not full now. */
  reportDrain(): void {
    if (!this.#owesDrain || this.isFull) return
    this.#owesDrain = false
    for (const source of this.#sources) source.onDrain?.()
  }
}
