/**
 * In the search, the Sets and Maps of a state look up records by value. In Node they compare by identity. This file
 * runs a function on plain objects in either way, and reports whether the two can differ.
 */
import { isComposite, show } from "../values/index.ts"
import { isNumbered } from "../values/numbers.ts"
import { objectsIn } from "../values/objects.ts"
import { compositeNumber } from "./lookups.ts"

type Collection = ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>
type Method = (this: Collection, argument: unknown) => unknown

interface Call {
  readonly states: ReadonlyArray<object>
  readonly byValue: boolean
  /** The objects in the states. */
  objects?: ReadonlySet<object>
  miss?: string
}

let current: Call | undefined

/** The collection's own key that equals this one, if the collection is part of a state and the lookup is by value. */
const keyFor = (collection: Collection, key: unknown, method: string): unknown => {
  const call = current
  if (call === undefined || !isComposite(key)) return key
  // The functions below make lookups themselves.
  current = undefined
  try {
    const isInState = (): boolean => (call.objects ??= objectsIn(call.states)).has(collection)
    // A result of `same` has its number at hand, so the search for an equal key is the cheaper test.
    if (collection.has(key) || (!isNumbered(key) && !isInState())) return key
    const wanted = compositeNumber(key)
    const equal = wanted < 0 ? undefined : [...collection.keys()].find((other) => compositeNumber(other) === wanted)
    if (equal === undefined || !isInState()) return key
    call.miss ??= `${method}(${show(key)})`
    return call.byValue ? equal : key
  } finally {
    current = call
  }
}

const replaced = (kind: SetConstructor | MapConstructor, names: ReadonlyArray<string>, takesSet = false) =>
  names.map((name) => {
    const original = Reflect.get(kind.prototype, name) as Method
    const title = `${kind.name}.${name}`
    const method: Method = function(argument) {
      if (!takesSet) return original.call(this, keyFor(this, argument, title))
      const keys = [...(argument as Collection).keys()]
      const own = keys.map((key) => keyFor(this, key, title))
      return original.call(this, own.every((key, k) => key === keys[k]) ? argument : new Set(own))
    }
    return { prototype: kind.prototype, name, original, method }
  })

const methods = [
  ...replaced(Set, ["has"]),
  ...replaced(Map, ["has", "get"]),
  ...replaced(Set, ["difference", "intersection", "symmetricDifference", "union"], true),
  ...replaced(Set, ["isDisjointFrom", "isSubsetOf", "isSupersetOf"], true)
]

/** Installs the methods that `lookingUp` needs. One installation serves many calls. */
export const withWatchedLookups = <R>(call: () => R): R => {
  const before = methods.map(({ name, prototype }) => Reflect.get(prototype, name) as unknown)
  for (const { method, name, prototype } of methods) Reflect.set(prototype, name, method)
  try {
    return call()
  } finally {
    methods.forEach(({ name, prototype }, k) => Reflect.set(prototype, name, before[k]))
  }
}

/** The result of a call, and its first lookup that misses an equal key in a collection of the states. */
export const lookingUp = <R>(
  states: ReadonlyArray<object>,
  byValue: boolean,
  run: () => R
): readonly [result: R, miss: string | undefined] => {
  const call: Call = current = { states, byValue }
  try {
    return [run(), call.miss]
  } finally {
    current = undefined
  }
}
