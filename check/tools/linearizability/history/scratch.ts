// Typed arrays for the work on one history. A buffer for each takes longer than the check of a small history, so
// small arrays are consecutive pieces of one buffer. No piece is given out twice. A piece keeps its whole buffer alive:
// results, and arrays that go to other threads, are allocated in the usual way.

const SLAB_BYTES = 2 ** 16
/** V8 keeps arrays up to this size on its own heap, which is faster still. */
const TINY_BYTES = 64

let slab = new ArrayBuffer(0)
let used = 0

const isPiece = (bytes: number): boolean => bytes > TINY_BYTES && bytes <= SLAB_BYTES / 8

/** Reserves so many bytes of `slab`, which may be a new one afterwards; returns their offset. */
const reserve = (bytes: number): number => {
  if (used + bytes > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES)
    used = 0
  }
  const offset = used
  used += (bytes + 7) & ~7
  return offset
}

export const uint8s = (length: number): Uint8Array<ArrayBuffer> => {
  if (!isPiece(length)) return new Uint8Array(length)
  const offset = reserve(length)
  return new Uint8Array(slab, offset, length)
}

export const int32s = (length: number): Int32Array<ArrayBuffer> => {
  if (!isPiece(4 * length)) return new Int32Array(length)
  const offset = reserve(4 * length)
  return new Int32Array(slab, offset, length)
}

export const float64s = (length: number): Float64Array<ArrayBuffer> => {
  if (!isPiece(8 * length)) return new Float64Array(length)
  const offset = reserve(8 * length)
  return new Float64Array(slab, offset, length)
}
