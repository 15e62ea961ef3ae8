// A client may refill a Buffer or edit a row after its call, and the checker reads both again later.
import { hasToJson, isPlain } from "./json.ts"
import { isObject } from "./keyOrder.ts"

const { isDeepStrictEqual } = process.getBuiltinModule("node:util")

/** Copies arrays, bytes, dates and plain objects. An instance of any other class stays as it is, with its methods. */
export const copyOf = <A>(value: A): A => {
  if (!isObject(value)) return value
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value) as A
  if (Object.getPrototypeOf(value) === Date.prototype) return new Date(value as unknown as Date) as A
  if (hasToJson(value)) return value
  if (Array.isArray(value)) return value.map(copyOf) as A
  if (!isPlain(value)) return value
  const copy: Record<string, unknown> = { ...value }
  for (const field of Object.keys(copy)) if (isObject(copy[field])) copy[field] = copyOf(copy[field])
  return copy as A
}

const originals = new WeakMap<object, unknown>()

export const copyOfKey = <Key>(key: Key): Key => {
  const copy = copyOf(key)
  if (isObject(copy)) originals.set(copy, key)
  return copy
}

/** A custom `step` may know a key by its identity, so it gets the original of a copy, unless that has changed. */
export const originalKey = <Key>(copy: Key): Key => {
  const original = isObject(copy) && originals.has(copy) ? originals.get(copy) as Key : copy
  return original === copy || isDeepStrictEqual(copy, copyOf(original)) ? original : copy
}
