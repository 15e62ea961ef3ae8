/**
 * The fragmentation of a long frame, which lets other frames overtake it. Each fragment is the body of a frame:
 *
 *     part = mark number bytes     mark: 0 in the first fragment of a frame, 1 in all others
 *                                  number: the previous fragment's number plus one; 32 bits
 *
 * The concatenated bytes of all fragments are the frame. Flow control: the receiver acknowledges each fragment, and the
 * number of fragments in flight is limited. This limit bounds the data ahead of other frames, in any buffer.
 */
import { FrameSplitter, headerOf, longestFrame } from "./Frames.ts"

/** The number of frame bytes in a fragment: the size of one socket read. */
export const fragmentBytes = 2 ** 16

/** The maximum number of fragments in flight: 1 MiB, which takes 0.1 s on a link of 10 MB/s. */
export const maxFragmentsInFlight = 16

const partHeader = 5

/** Splits the frame bodies of one connection into fragments, one body at a time. */
export class Fragmenter {
  readonly #length: number
  #number = 0
  #left: Buffer | undefined
  #isFirst = false

  constructor(length = fragmentBytes) {
    this.#length = length
  }

  /** Whether there is nothing left to cut. */
  get done(): boolean {
    return this.#left === undefined
  }

  /** To be cut next: a frame with this body. */
  begin(body: Buffer): void {
    this.#left = body
    this.#isFirst = true
  }

  /** The next part, as the pieces of a frame: nothing long is copied. There is one until it is `done`. */
  next(): ReadonlyArray<Buffer> {
    const left = this.#left!
    const bytes = left.subarray(0, this.#length)
    const header = Buffer.allocUnsafe(partHeader)
    header.writeUInt8(this.#isFirst ? 0 : 1)
    header.writeUInt32BE(this.#number, 1)
    this.#number = (this.#number + 1) % 2 ** 32
    const first = this.#isFirst ? [header, headerOf(left.length)] : [header]
    this.#isFirst = false
    this.#left = left.length > this.#length ? left.subarray(this.#length) : undefined
    const length = first.reduce((sum, piece) => sum + piece.length, bytes.length)
    return [Buffer.concat([headerOf(length), ...first]), bytes]
  }
}

export const isFragment = (body: Buffer): boolean => body[0] === 0 || body[0] === 1

/** Reassembles the frames of one connection. A frame that lacks a fragment is dropped, as any message may be. */
export class Reassembler {
  #splitter = new FrameSplitter(longestFrame)
  /** Of the part that goes on with what has come. */
  #next: number | undefined

  /** How many bytes are kept for a frame whose end hasn't come. */
  get held(): number {
    return this.#splitter.held
  }

  /** The bodies that this part completes, of use until the next call; a string says why it is no part of a frame. */
  push(part: Buffer): ReadonlyArray<Buffer> | string {
    if (part.length <= partHeader) return "a part of nothing"
    const number = part.readUInt32BE(1)
    if (part[0] === 0) this.#splitter = new FrameSplitter(longestFrame)
    else if (number !== this.#next) return []
    this.#next = (number + 1) % 2 ** 32
    return this.#splitter.push(part.subarray(partHeader))
  }
}
