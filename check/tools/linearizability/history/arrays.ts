// Memory for columns and searches.
import { int32s } from "./scratch.ts"

export const NO_INTEGERS = new Int32Array(0)

type Int32Arrays<L> = { -readonly [K in keyof L]: Int32Array<ArrayBuffer> }

/** Scratch arrays of these lengths. */
export const int32Arrays = <const L extends ReadonlyArray<number>>(...lengths: L): Int32Arrays<L> =>
  lengths.map((length) => int32s(length)) as Int32Arrays<L>

/** A longer copy of an array, 0 at the end. */
export const longer = <A extends Int32Array | Uint16Array | Uint8Array | Float64Array>(array: A, length: number): A => {
  const larger = new (array.constructor as new (length: number) => A)(length)
  larger.set(array)
  return larger
}
