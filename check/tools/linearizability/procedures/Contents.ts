// A list of all the parts of one state. It shows whether a model has changed the state in place, and can undo that.
import { hasToJson, isPlain } from "../history/json.ts"
import { isObject } from "../history/keyOrder.ts"

const { isMap, isSet, isTypedArray } = process.getBuiltinModule("node:util").types

/** A model with `hash` may have long or cyclic states, so the list ends after so many values. */
const MAX_VALUES_WITH_HASH = 1000
/** Any other state must be JSON, and is tested for a cycle when it has so many objects. */
const MANY_OBJECTS = 2 ** 20

/** The first comparison is faster, and the second knows NaN. */
const isSame = (a: unknown, b: unknown): boolean => a === b || Object.is(a, b)

/** The parts of an object that is no plain record. Undefined for an instance of a class, which may hide its data. */
const itemsOf = (object: object): ReadonlyArray<unknown> | undefined => {
  if (Array.isArray(object)) return object
  if (hasToJson(object)) return [JSON.stringify(object)]
  if (isMap(object)) return [...object.keys(), ...object.values()]
  return isSet(object) || isTypedArray(object) ? [...object] : undefined
}

const isPlainArray = (object: object): boolean => {
  const prototype = Object.getPrototypeOf(object) as object
  return prototype === Array.prototype || Array.isArray(object) && isPlain(prototype)
}

/** The arrays are reused for each state. The loops run at each step of a model, so they call little. */
export class Contents {
  /** Whether the list has all parts of the state. */
  isComplete = false
  readonly #maxValues: number
  /** The state and the objects in it. For each one: whether it is a plain record, and where its parts end in `#parts`. */
  readonly #objects: Array<object> = []
  readonly #isRecord: Array<boolean> = []
  readonly #ends: Array<number> = []
  #count = 0
  /** The items of the objects, or their keys and values. */
  readonly #parts: Array<unknown> = []
  /** Whether an item is undefined, and so may be a hole. */
  #mayHaveHoles = false

  constructor(hasHash: boolean) {
    this.#maxValues = hasHash ? MAX_VALUES_WITH_HASH : Infinity
  }

  get state(): unknown {
    return this.#count === 0 ? undefined : this.#objects[0]
  }

  get objects(): ReadonlyArray<object> {
    return this.#objects.slice(0, this.#count)
  }

  list(state: object): void {
    const objects = this.#objects
    const parts = this.#parts
    const limit = this.#maxValues
    let isComplete = true
    let found = 1
    let end = 0
    let k = 0
    this.#count = 0
    this.#mayHaveHoles = false
    objects[0] = state
    for (; k < found && end <= limit; k++) {
      if (k === MANY_OBJECTS) JSON.stringify(state)
      const object = objects[k]!
      const isRecord = !Array.isArray(object) && !hasToJson(object) && isPlain(object)
      if (isRecord) {
        for (const key in object) {
          const part: unknown = object[key as never]
          parts[end++] = key
          parts[end++] = part
          if (isObject(part)) objects[found++] = part
        }
      } else {
        const items = itemsOf(object)
        if (items === undefined) isComplete = false
        else {
          for (let i = 0; i < items.length; i++) {
            const part = items[i]
            parts[end++] = part
            if (isObject(part)) objects[found++] = part
            else if (part === undefined) this.#mayHaveHoles = true
          }
        }
      }
      this.#isRecord[k] = isRecord
      this.#ends[k] = end
    }
    this.isComplete = isComplete && k === found
    this.#count = k
  }

  /** Whether the state differs from what was listed. */
  isChanged(): boolean {
    const parts = this.#parts
    for (let at = 0, k = 0; k < this.#count; k++) {
      const object = this.#objects[k]!
      if (this.#isRecord[k]!) {
        for (const key in object) if (key !== parts[at++] || !isSame(object[key as never], parts[at++])) return true
      } else {
        const items = itemsOf(object) ?? []
        for (let i = 0; i < items.length; i++) if (!isSame(items[i], parts[at++])) return true
      }
      if (at !== this.#ends[k]) return true
    }
    return false
  }

  /** Whether the state has only arrays and records. None may be frozen, which hides an assignment outside strict mode. */
  isRestorable(): boolean {
    if (!this.isComplete || this.#mayHaveHoles) return false
    for (let k = 0; k < this.#count; k++) {
      const object = this.#objects[k]!
      if (!(this.#isRecord[k]! || isPlainArray(object)) || !Object.isExtensible(object)) return false
    }
    return true
  }

  /** Gives each object its listed parts again. False if that fails, because a changed object was also frozen. */
  restore(): boolean {
    for (const [k, object] of this.objects.entries()) {
      const parts = this.#parts.slice(this.#ends[k - 1] ?? 0, this.#ends[k])
      if (Array.isArray(object)) {
        Reflect.set(object, "length", parts.length)
        parts.forEach((part, i) => Reflect.set(object, i, part))
        continue
      }
      // Keys keep the order of their insertion.
      for (const key in object) Reflect.deleteProperty(object, key)
      const field = { configurable: true, enumerable: true, writable: true }
      for (let i = 0; i < parts.length; i += 2)
        Reflect.defineProperty(object, parts[i] as string, { ...field, value: parts[i + 1] })
    }
    return !this.isChanged()
  }
}
