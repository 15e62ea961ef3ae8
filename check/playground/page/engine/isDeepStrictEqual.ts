/** Replaces `node:util` in the browser. The states of models are plain objects, arrays, maps and sets. */
const isObject = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null

export const isDeepStrictEqual = (a: unknown, b: unknown): boolean => {
  if (Object.is(a, b)) return true
  if (!isObject(a) || !isObject(b) || Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false
  if ((a instanceof Map && b instanceof Map) || (a instanceof Set && b instanceof Set)) {
    const others = [...b]
    return a.size === b.size && [...a].every((entry) => others.some((other) => isDeepStrictEqual(entry, other)))
  }
  const keys = Object.keys(a)
  return keys.length === Object.keys(b).length
    && keys.every((key) => Object.hasOwn(b, key) && isDeepStrictEqual(a[key], b[key]))
}
