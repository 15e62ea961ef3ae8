/**
 * The fragmentation of a long frame, which lets other frames overtake it. Each fragment is the body of a frame:
 *
 *     part = mark number bytes     mark: 0 in the first fragment of a frame, 1 in all others
 *                                  number: the previous fragment's number plus one; 32 bits
 *
 * The concatenated bytes of all fragments are the frame. Flow control: the receiver acknowledges each fragment, and the
 * number of fragments in flight is limited. This limit bounds the data ahead of other frames, in any buffer.
 */
import { usualSliceSizes } from "../SliceSizes.ts"
import { FrameSplitter, headerOf, longestFrame } from "./Frames.ts"

/** The maximum number of fragments in flight: 1 MiB, which takes 0.1 s on a link of 10 MB/s. */
export const maxFragmentsInFlight = 16

const fragmentHeaderBytes = 5

/** Splits the frame bodies of one connection into fragments, one body at a time. */
export class Fragmenter {
  readonly #length: number
  #number = 0
  #remaining: Buffer | undefined
  #isFirst = false
  #bodyBytes = 0

  constructor(length = usualSliceSizes.fragmentBytes) {
    this.#length = length
  }

  /** Whether the whole body has been returned as fragments. */
  get done(): boolean {
    return this.#remaining === undefined
  }

  /** The size of the body, which stays in memory until its last fragment. */
  get held(): number {
    return this.done ? 0 : this.#bodyBytes
  }

  /** Starts to fragment a frame with this body. */
  begin(body: Buffer): void {
    this.#remaining = body
    this.#bodyBytes = body.length
    this.#isFirst = true
  }

  /** The next fragment, as the buffers of a frame, so that its bytes are not copied. `done` must be false. */
  next(): ReadonlyArray<Buffer> {
    const remaining = this.#remaining!
    const bytes = remaining.subarray(0, this.#length)
    const header = Buffer.allocUnsafe(fragmentHeaderBytes)
    header.writeUInt8(this.#isFirst ? 0 : 1)
    header.writeUInt32BE(this.#number, 1)
    this.#number = (this.#number + 1) % 2 ** 32
    const first = this.#isFirst ? [header, headerOf(remaining.length)] : [header]
    this.#isFirst = false
    this.#remaining = remaining.length > this.#length ? remaining.subarray(this.#length) : undefined
    const length = first.reduce((sum, piece) => sum + piece.length, bytes.length)
    return [Buffer.concat([headerOf(length), ...first]), bytes]
  }
}

export const isFragment = (body: Buffer): boolean => body[0] === 0 || body[0] === 1

/** Reassembles the frames of one connection. A frame that lacks a fragment is dropped, as any message may be. */
export class Reassembler {
  #splitter = new FrameSplitter(longestFrame)
  /** The number of the next expected fragment. */
  #expected: number | undefined

  /** The number of buffered bytes of an incomplete frame. */
  get held(): number {
    return this.#splitter.held
  }

  /**
   * Returns the frame bodies that this fragment completes, which are valid until the next call. A string is the reason
   * why the fragment is malformed.
   */
  push(fragment: Buffer): ReadonlyArray<Buffer> | string {
    if (fragment.length <= fragmentHeaderBytes) return "malformed frame: an empty fragment"
    const number = fragment.readUInt32BE(1)
    if (fragment[0] === 0) this.#splitter = new FrameSplitter(longestFrame)
    else if (number !== this.#expected) return []
    this.#expected = (number + 1) % 2 ** 32
    return this.#splitter.push(fragment.subarray(fragmentHeaderBytes))
  }
}
