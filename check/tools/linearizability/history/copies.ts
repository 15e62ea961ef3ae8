// A client may refill a Buffer or edit a row after its call, and the checker reads both again later.
import { hasToJson, isPlain } from "./json.ts"
import { isObject } from "./keyOrder.ts"

const { inspect, isDeepStrictEqual } = process.getBuiltinModule("node:util")

/** Copies arrays, bytes, dates and plain objects. An instance of any other class stays as it is, with its methods. */
export const copyOf = <A>(value: A): A => deepCopy(value, undefined)

/** `sources` gets the original of each plain object's copy. */
const deepCopy = <A>(value: A, sources: WeakMap<object, unknown> | undefined): A => {
  if (!isObject(value)) return value
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value) as A
  if (Object.getPrototypeOf(value) === Date.prototype) return new Date(value as unknown as Date) as A
  if (hasToJson(value)) return value
  if (Array.isArray(value)) return value.map((item: unknown) => deepCopy(item, sources)) as A
  if (!isPlain(value)) return value
  const copy: Record<string, unknown> = { ...value }
  for (const field of Object.keys(copy)) if (isObject(copy[field])) copy[field] = deepCopy(copy[field], sources)
  sources?.set(copy, value)
  return copy as A
}

const originals = new WeakMap<object, unknown>()

export const copyOfKey = <Key>(key: Key): Key => {
  const copy = deepCopy(key, originals)
  if (isObject(copy)) originals.set(copy, key)
  return copy
}

/** A custom `step` may know a key by its identity, so it gets the original of a copy, unless that has changed. */
export const originalKey = <Key>(copy: Key): Key => {
  const original = isObject(copy) && originals.has(copy) ? originals.get(copy) as Key : copy
  return original === copy || isDeepStrictEqual(copy, copyOf(original)) ? original : copy
}

/**
 * Refuses a plain object that returns in a key with other fields. It may be one account with a new balance, or be reused for
 * another account. As two keys, the first meaning would hide a lost write.
 */
export class ChangedKeys {
  readonly #firstForms = new WeakMap<object, unknown>()

  /** Takes the key of a call, or its copy. Throws a TypeError. */
  add(part: unknown): void {
    if (Array.isArray(part)) return part.forEach((item) => this.add(item))
    if (!isObject(part) || !isPlain(part)) return
    let source: object = part
    while (originals.has(source) && originals.get(source) !== source) source = originals.get(source) as object
    const first = this.#firstForms.getOrInsertComputed(source, () => copyOf(part))
    if (!isDeepStrictEqual(first, copyOf(part))) {
      throw new TypeError(
        `the key ${inspect(first)} has changed to ${inspect(part)}, and may be the same key or another one: `
          + "pass an id, such as account.id, or a copy for each call"
      )
    }
    this.add(Object.values(part))
  }
}
