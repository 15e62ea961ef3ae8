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
export const compare = (a: unknown, b: unknown): number => {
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
