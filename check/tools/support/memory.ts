/** A bound on the resident memory of the process. Large tables are allocated here, so that none grows beyond it. */

/** Smaller tables are left to the regular look at the memory. */
const smallTableBytes = 2 ** 20

let boundBytes = Infinity

/** A table would have taken the process beyond its bound. */
export class MemoryBoundReached extends RangeError {}

/** Sets the bound for the tables of this thread. Only a command does that, because it owns its process. */
export const boundMemory = (bytes: number): void => {
  boundBytes = bytes
}

/** Whether the process stays within its bound if it takes so many more bytes. */
export const hasMemoryFor = (bytes: number): boolean =>
  boundBytes === Infinity || process.memoryUsage.rss() + bytes <= boundBytes

/** An array of zeros. Throws a `MemoryBoundReached` if there is no room for it. */
export const newInts = (length: number): Int32Array<ArrayBuffer> => {
  if (4 * length >= smallTableBytes && !hasMemoryFor(4 * length)) throw new MemoryBoundReached("allocation failed")
  return new Int32Array(length)
}
