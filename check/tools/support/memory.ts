/** A bound on the resident memory of the process. Large tables are allocated here, so that none grows beyond it. */

/** A search keeps this room for what it takes between two looks at the memory, and for its result. */
const spareBytes = 16 * 2 ** 20
/** Smaller tables are left to those looks. */
const smallTableBytes = 2 ** 20

let boundBytes = Infinity
let hasRefused = false

/** A table would have taken the process beyond its bound. */
export class TableRefused extends RangeError {}

/** Sets the bound for this thread. Only a command does that, because it owns its process. */
export const boundMemory = (bytes: number): void => {
  boundBytes = bytes
}

/** Whether the process stays within a bound if it takes so many more bytes. */
export const hasMemoryFor = (bytes: number, bound = boundBytes): boolean =>
  bound === Infinity || process.memoryUsage.rss() + bytes + spareBytes <= bound

/** An array of zeros. Throws a `TableRefused` if there is no room for it. */
export const newInts = (length: number): Int32Array<ArrayBuffer> => {
  if (4 * length < smallTableBytes || hasMemoryFor(4 * length)) return new Int32Array(length)
  hasRefused = true
  throw new TableRefused("allocation failed")
}

/** Whether `newInts` has thrown, even if that was caught. After it, a table may be incomplete, and no result counts. */
export const wasTableRefused = (): boolean => hasRefused
