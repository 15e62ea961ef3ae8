/**
 * The Sets and Maps of a state look up records by value, but their copies and arrays compare by identity. A lookup that
 * misses for this reason would silently disable an action, so audited calls run with checking versions of the methods.
 */
import { isProxy } from "node:util/types"
import { numberOf, ProtocolError, show, valueOf } from "../values/index.ts"
import { refuse } from "../values/refusal.ts"

type Collection = ReadonlyArray<unknown> | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>
type Kind = ArrayConstructor | SetConstructor | MapConstructor
type Lookup = (this: Collection, key: unknown, ...more: ReadonlyArray<unknown>) => unknown

const methodsOf = (role: "lookup" | "comparison", kind: Kind, names: ReadonlyArray<string>) =>
  names.map((name) => ({ role, kind, name, original: Reflect.get(kind.prototype, name) as Lookup }))

const methods = [
  ...methodsOf("lookup", Set, ["has", "delete"]),
  ...methodsOf("lookup", Map, ["has", "get", "delete"]),
  ...methodsOf("lookup", Array, ["includes", "indexOf"]),
  ...methodsOf("comparison", Set, ["difference", "intersection", "symmetricDifference"]),
  ...methodsOf("comparison", Set, ["isDisjointFrom", "isSupersetOf"])
]

/** The number of a record, tuple, Set or Map; -1 for anything else. */
export const compositeNumber = (value: unknown): number => {
  try {
    return typeof value === "object" && value !== null ? numberOf(value) : -1
  } catch {
    return -1
  }
}

/** Whether this is a composite value other than the one object that `same` returns for it. */
export const isCopy = (value: unknown): boolean => {
  const number = compositeNumber(value)
  return number >= 0 && valueOf(number) !== value
}

/** Calls a function while lookups throw if they miss an equal value. `onRisk` is told of each lookup that could. */
export const withCheckedLookups = <R>(call: () => R, onRisk: () => void): R => {
  // `numberOf` uses these methods itself.
  let checking = false
  const check = (collection: Collection, key: unknown, method: string): void => {
    // Immer searches its collections for a draft or its original, and relies on a miss of the other.
    const wanted = isProxy(key) ? -1 : compositeNumber(key)
    if (wanted < 0) return
    const keys = Array.isArray(collection) ? collection : [...collection.keys()]
    if (isCopy(key) || keys.some(isCopy)) onRisk()
    if (keys.includes(key) || !keys.some((other) => !isProxy(other) && compositeNumber(other) === wanted)) return
    const remedy = "pass both through same()"
    refuse(new ProtocolError(`${method}(${show(key)}) compares by identity and misses an equal value: ${remedy}`))
  }
  const before = methods.map(({ kind, name }) => Reflect.get(kind.prototype, name) as Lookup)
  for (const { kind, name, original, role } of methods) {
    const checked: Lookup = function(key, ...more) {
      // A subclass, such as a draft of Immer, may have its own rules.
      if (typeof key !== "object" || checking || Object.getPrototypeOf(this) !== kind.prototype) {
        return original.call(this, key, ...more)
      }
      checking = true
      try {
        const keys = role === "lookup" ? [key] : (key as Collection).keys()
        for (const wanted of keys) check(this, wanted, `${kind.name}.${name}`)
      } finally {
        checking = false
      }
      return original.call(this, key, ...more)
    }
    Reflect.set(kind.prototype, name, checked)
  }
  try {
    return call()
  } finally {
    methods.forEach(({ kind, name }, k) => Reflect.set(kind.prototype, name, before[k]))
  }
}
