/**
 * Bytes that have come in and wait to be understood. However they are cut into chunks, each is copied a bounded number
 * of times on average, and looked at once for the end of a line; a chunk that arrives when nothing waits isn't copied.
 */
import { Buffer } from "node:buffer"

/**
 * Bytes of the wire as a string with one character per byte (latin1). Replicas hold keys and values like this, too: so
 * all of it is binary-safe, and a length is a length in bytes. Who has text makes bytes of it first (UTF-8), and back.
 */
export type Bytes = string

const nothing = Buffer.alloc(0)
const lineFeed = 10
const carriageReturn = 13
const zero = 48
/** Of numbers that are read without a string. */
const mostDigits = 9
/** A buffer of this size is not worth freeing. */
const keptBytes = 1024

export class Incoming {
  /** Those from `#at` up to `#end` wait. What lies behind is room for more, if the buffer is our own. */
  #bytes: Buffer = nothing
  #at = 0
  #end = 0
  /** Up to here there is no end of a line. */
  #searched = 0

  /** How many bytes wait. */
  get length(): number {
    return this.#end - this.#at
  }

  /** The first of them, if any. */
  get first(): Bytes {
    return this.#bytes.toString("latin1", this.#at, Math.min(this.#at + 1, this.#end))
  }

  /** `chunk` must not be changed afterwards. */
  push(chunk: Buffer): void {
    const waiting = this.length
    if (waiting === 0) {
      this.#bytes = chunk
      this.#at = this.#searched = 0
      this.#end = chunk.length
      return
    }
    if (this.#end + chunk.length > this.#bytes.length) {
      // Twice what is needed: so the next move is as many bytes away.
      const roomy = Buffer.allocUnsafeSlow(2 * (waiting + chunk.length))
      this.#bytes.copy(roomy, 0, this.#at, this.#end)
      this.#bytes = roomy
      this.#searched = Math.max(0, this.#searched - this.#at)
      this.#at = 0
      this.#end = waiting
    }
    chunk.copy(this.#bytes, this.#end)
    this.#end += chunk.length
  }

  /** Frees a buffer that is mostly consumed. Otherwise an idle connection would keep the room of its longest value. */
  trim(): void {
    if (this.#bytes.length <= keptBytes + 4 * this.length) return
    const rest = this.length === 0 ? nothing : Buffer.from(this.#bytes.subarray(this.#at, this.#end))
    this.#at = this.#end
    this.push(rest)
  }

  /**
   * The next line, without its end (LF or CR LF). `undefined` when there is none within `limit` bytes, end included: it
   * isn't here yet, or, if as many bytes wait, it is too long.
   */
  line(limit: number): Bytes | undefined {
    const last = Math.min(this.#end, this.#at + limit)
    const from = Math.max(this.#searched, this.#at)
    // A line is short as a rule: a loop is quicker than `indexOf`, which looks at the whole buffer.
    let end = from
    while (end < last && this.#bytes[end] !== lineFeed) end++
    if (end >= last) {
      this.#searched = last
      return undefined
    }
    const stop = end > this.#at && this.#bytes[end - 1] === carriageReturn ? end - 1 : end
    const line = this.#bytes.toString("latin1", this.#at, stop)
    this.#at = end + 1
    return line
  }

  /**
   * The number N of the next line, if that is `mark` and N, as `readInteger` reads it, and all here; else `undefined`, and `line` has it. So
   * most lines need no string.
   */
  count(mark: number): number | undefined {
    const bytes = this.#bytes
    const first = this.#at + 1
    const last = Math.min(this.#end, first + mostDigits)
    let n = 0
    let at = first
    while (at < last && bytes[at]! >= zero && bytes[at]! < zero + 10) n = 10 * n + bytes[at++]! - zero
    const isNumber = at === first + 1 || (at > first && bytes[first] !== zero)
    if (!isNumber || at + 2 > this.#end || bytes[first - 1] !== mark || bytes[at] !== carriageReturn || bytes[at + 1] !== lineFeed) return undefined
    this.#at = at + 2
    return n
  }

  /**
   * Whether `count` RESP strings are all here, of which the first has `length` bytes and no header. It consumes nothing,
   * and checks no syntax.
   */
  hasBlocks(count: number, length: number): boolean {
    const bytes = this.#bytes
    let at = this.#at + length + 2
    for (let left = count - 1; left > 0 && at < this.#end; left--) {
      let next = 0
      while (++at < this.#end && bytes[at]! >= zero) next = 10 * next + bytes[at]! - zero
      at += (bytes[at] === carriageReturn ? 2 : 1) + next + 2
      if (left === 1) return at <= this.#end
    }
    return count === 1 && at <= this.#end
  }

  /** Drops the next bytes, `count` of them or as many as there are; how many those were. */
  skip(count: number): number {
    const skipped = Math.min(count, this.length)
    this.#at += skipped
    return skipped
  }

  /** The next `count` bytes, which CR LF follows. `undefined`: they aren't all here. `null`: something else follows. */
  block(count: number): Bytes | null | undefined {
    const stop = this.#at + count
    if (this.#end < stop + 2) return undefined
    if (this.#bytes[stop] !== carriageReturn || this.#bytes[stop + 1] !== lineFeed) return null
    const block = this.#bytes.toString("latin1", this.#at, stop)
    this.#at = stop + 2
    return block
  }
}
