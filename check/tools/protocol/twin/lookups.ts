/**
 * The Sets and Maps of a state look up records by value, but their copies and arrays compare by identity. A lookup that
 * misses for this reason would silently disable an action, so audited calls run with checking versions of the methods.
 */
import { numberOf, ProtocolError, show, valueOf } from "../values/index.ts"

type Collection = ReadonlyArray<unknown> | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>
type Lookup = (this: Collection, key: unknown, ...more: ReadonlyArray<unknown>) => unknown

const methods = ([
  [Set, "has"], [Set, "delete"], [Map, "has"], [Map, "get"], [Map, "delete"], [Array, "includes"], [Array, "indexOf"]
] as const).map(([kind, name]) => ({ kind, name, original: Reflect.get(kind.prototype, name) as Lookup }))

/** The number of a record, tuple, Set or Map; -1 for anything else. */
const compositeNumber = (value: unknown): number => {
  try {
    return typeof value === "object" && value !== null ? numberOf(value) : -1
  } catch {
    return -1
  }
}

/** Whether this is a composite value other than the one object that `same` returns for it. */
const isCopy = (value: unknown): boolean => {
  const number = compositeNumber(value)
  return number >= 0 && valueOf(number) !== value
}

/** Calls a function while lookups throw if they miss an equal value. `onRisk` is told of each lookup that could. */
export const withCheckedLookups = <R>(call: () => R, onRisk: () => void): R => {
  // `numberOf` uses these methods itself.
  let checking = false
  const check = (collection: Collection, key: unknown, method: string): void => {
    const wanted = compositeNumber(key)
    if (wanted < 0) return
    const keys = Array.isArray(collection) ? collection : [...collection.keys()]
    if (isCopy(key) || keys.some(isCopy)) onRisk()
    if (keys.includes(key) || !keys.some((other) => compositeNumber(other) === wanted)) return
    throw new ProtocolError(
      `${method}(${show(key)}) compares by identity and misses an equal value: pass both through same()`
    )
  }
  for (const { kind, name, original } of methods) {
    const checked: Lookup = function(key, ...more) {
      // A Set or Map of a state has its own prototype, and has already made the key comparable.
      if (typeof key === "object" && !checking && Object.getPrototypeOf(this) === kind.prototype) {
        checking = true
        try {
          check(this, key, `${kind.name}.${name}`)
        } finally {
          checking = false
        }
      }
      return original.call(this, key, ...more)
    }
    Reflect.set(kind.prototype, name, checked)
  }
  try {
    return call()
  } finally {
    for (const { kind, name, original } of methods) Reflect.set(kind.prototype, name, original)
  }
}
