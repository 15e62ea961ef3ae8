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

/** How many lookups have found a key by its value, where Node would have missed it. */
export const lookupsByValue = { count: 0 }

type Method = (this: object, argument: unknown) => unknown

/** A prototype below `base` whose `lookups` pass their argument through `convert`, and whose `writes` throw. */
const below = (
  base: object,
  writes: ReadonlyArray<string>,
  lookups: ReadonlyArray<string>,
  convert: (argument: unknown, collection: object) => unknown
): object => {
  const methods: PropertyDescriptorMap = {}
  const kind = base.constructor.name
  for (const name of writes) {
    const value: Method = () =>
      refuse(new ProtocolError(`a ${kind} of the state is changed in place by ${name}(): change a copy of it`))
    methods[name] = { value }
  }
  for (const name of lookups) {
    const original = Reflect.get(base, name) as Method
    const value: Method = function(argument) {
      return original.call(this, convert(argument, this))
    }
    methods[name] = { value }
  }
  return Object.create(base, methods) as object
}

/** The prototypes of Sets and of Maps whose elements and keys have all been returned by `same`. */
export const prototypesBy = (same: (value: unknown) => unknown): { readonly set: object; readonly map: object } => {
  const key = (value: unknown, collection: object): unknown => {
    const found = typeof value === "object" ? same(value) : value
    if (found !== value && (collection as ReadonlySet<unknown>).has(found)) lookupsByValue.count++
    return found
  }
  const elements = (other: unknown, collection: object): unknown =>
    same(new Set([...(other as ReadonlySet<unknown>).keys()].map((element) => key(element, collection))))
  return {
    set: below(below(Set.prototype, ["add", "delete", "clear"], ["has"], key), [], comparisons, elements),
    map: below(Map.prototype, ["set", "delete", "clear"], ["has", "get"], key)
  }
}
