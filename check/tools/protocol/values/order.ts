/** A total order of values, so that the order of a Set or Map does not depend on what the process has seen before. */

const rankOf = (value: unknown): string =>
  value === null ? "null" : Array.isArray(value) ? "array" : value instanceof Set
    ? "set"
    : value instanceof Map
    ? "table"
    : typeof value

const partsOf = (value: object): ReadonlyArray<unknown> =>
  Array.isArray(value) ? value : value instanceof Set || value instanceof Map ? [...value] : Object.entries(value)

/** Compares two values that `same` has returned. */
const compare = (a: unknown, b: unknown): number => {
  if (a === b) return 0
  const rankA = rankOf(a)
  const rankB = rankOf(b)
  if (rankA !== rankB) return rankA < rankB ? -1 : 1
  if (typeof a !== "object") return (a as string) < (b as string) ? -1 : 1
  const partsA = partsOf(a!)
  const partsB = partsOf(b!)
  for (let k = 0; k < partsA.length && k < partsB.length; k++) {
    const order = compare(partsA[k], partsB[k])
    if (order !== 0) return order
  }
  return partsA.length - partsB.length
}

/** Recent comparisons. A slot has four words: two numbers of values, their order, and one that is not used. */
const recent = new Int32Array(4 << 14)

/** Compares the values with two numbers. The same few elements occur in many sets, so most results are known. */
export const compareNumbered = (a: number, b: number, valueOf: (n: number) => unknown): number => {
  const slot = Math.imul(Math.imul(a, 0x85ebca6b) + b, 0x9e3779b1) >>> 18 << 2
  if (recent[slot] === a && recent[slot + 1] === b) return recent[slot + 2]!
  const order = compare(valueOf(a), valueOf(b))
  recent[slot] = a
  recent[slot + 1] = b
  return recent[slot + 2] = order
}
