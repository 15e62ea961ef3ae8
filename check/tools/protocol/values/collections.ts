/** The Sets and Maps of states: they cannot be changed, and they look up records and tuples by value. */
import { ProtocolError } from "./ProtocolError.ts"
import { refuse } from "./refusal.ts"

const comparisons = [
  "difference",
  "intersection",
  "isDisjointFrom",
  "isSubsetOf",
  "isSupersetOf",
  "symmetricDifference",
  "union"
] as const

/** An audit replaces the prototype's method. */
export const setHas = Reflect.get(Set.prototype, "has")

/** How many lookups have found a key by its value, where Node would have missed it. */
export const lookupsByValue = { count: 0 }

/** While `note` is set, it gets the result of each operation on a Set of a state, such as `union`. */
export const results: { note: ((result: unknown) => void) | undefined } = { note: undefined }

type Method = (this: never, argument: unknown) => unknown
export type Methods = Readonly<Record<string, Method>>

/**
 * A function that gives a collection these methods as hidden properties. A prototype would be cheaper to set, but Node
 * then takes five times as long for `[...set]` and `new Set(set)`.
 */
export const adding = (methods: Methods): (collection: object) => object => {
  const properties = Object.entries(methods).map(([name, value]) => ({ name, descriptor: { value } }))
  return (collection) => {
    for (const { descriptor, name } of properties) Reflect.defineProperty(collection, name, descriptor)
    return collection
  }
}

const refusing = (kind: string, writes: ReadonlyArray<string>): Methods =>
  Object.fromEntries(writes.map((name) => [
    name,
    () => refuse(new ProtocolError(`a ${kind} of the state is changed in place by ${name}(): change a copy of it`))
  ]))

/** The `lookups` of `base`, with their argument passed through `convert`. */
const converting = (
  base: object,
  lookups: ReadonlyArray<string>,
  convert: (argument: unknown, collection: object) => unknown
): Methods =>
  Object.fromEntries(lookups.map((name) => {
    const original = Reflect.get(base, name) as (this: object, argument: unknown) => unknown
    return [name, function(this: object, argument: unknown): unknown {
      const result = original.call(this, convert(argument, this))
      results.note?.(result)
      return result
    }]
  }))

/** The methods of Sets and of Maps whose elements and keys have all been returned by `same`. */
export const methodsBy = (same: (value: unknown) => unknown): { readonly set: Methods; readonly map: Methods } => {
  const key = (value: unknown, collection: object): unknown => {
    const found = typeof value === "object" ? same(value) : value
    if (found !== value && (collection as ReadonlySet<unknown>).has(found)) lookupsByValue.count++
    return found
  }
  const elements = (other: unknown, collection: object): unknown =>
    same(new Set([...(other as ReadonlySet<unknown>).keys()].map((element) => key(element, collection))))
  return {
    set: {
      ...refusing("Set", ["add", "delete", "clear"]),
      has(this: ReadonlySet<unknown>, element: unknown): boolean {
        return setHas.call(this, typeof element === "object" ? key(element, this) : element)
      },
      ...converting(Set.prototype, comparisons, elements)
    },
    map: { ...refusing("Map", ["set", "delete", "clear"]), ...converting(Map.prototype, ["has", "get"], key) }
  }
}
