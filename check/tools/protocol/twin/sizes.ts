/**
 * A Set or Map may get a record twice, since the numbering notices that. Its `size` is then wrong. This file finds that
 * by replacing the constructors: once `Set.prototype.add` has been replaced, Node copies Sets eight times as slowly.
 */
import { results } from "../values/collections.ts"
import { ProtocolError, show, valueOf } from "../values/index.ts"
import { objectsIn } from "../values/objects.ts"
import { withoutChance } from "./chance.ts"
import { compositeNumber, isCopy } from "./lookups.ts"

type Collection = ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>

const { Map, Set } = globalThis

const countedTwice = (collection: Collection): ProtocolError | undefined => {
  const numbers = [...collection.keys()].map(compositeNumber)
  const twice = numbers.find((number, k) => number >= 0 && numbers.indexOf(number) < k)
  if (twice === undefined) return undefined
  const remedy = "pass it through same() when you add it"
  return new ProtocolError(`${collection.constructor.name}.size counts ${show(valueOf(twice))} twice: ${remedy}`)
}

/**
 * Calls a function, and throws if it reads a size that counts a record twice. `onRisk` is told of each size that could.
 * The call's result is ignored, because the function may notice the replaced constructors.
 */
export const refuseWrongSizes = (call: () => unknown, onRisk: () => void): void => {
  let refusal: ProtocolError | undefined
  const watched = <C extends Collection>(collection: C): C => {
    const get = (): number => {
      const keys = [...collection.keys()]
      if (!keys.some(isCopy)) return keys.length
      onRisk()
      refusal ??= countedTwice(collection)
      return keys.length
    }
    return Object.defineProperty(collection, "size", { get, configurable: true })
  }
  const watching = <K extends SetConstructor | MapConstructor>(kind: K): K => {
    const proxy: K = new Proxy(kind, {
      construct: (target, args, subclass) =>
        subclass === proxy
          ? watched(Reflect.construct(target, args) as Collection)
          : Reflect.construct(target, args, subclass) as object
    })
    return proxy
  }
  const note = (part: unknown): void => {
    if ((part instanceof Set || part instanceof Map) && !Object.isFrozen(part)) watched(part)
  }
  results.note = note
  const before = { Map: globalThis.Map, Set: globalThis.Set, structuredClone }
  const union = Reflect.get(Set.prototype, "union")
  Object.assign(globalThis, {
    Map: watching(Map),
    Set: watching(Set),
    structuredClone: (value: unknown): unknown => {
      const clone = before.structuredClone.call(globalThis, value)
      objectsIn(clone).forEach(note)
      return clone
    }
  })
  Reflect.set(Set.prototype, "union", function(this: Set<unknown>, other: ReadonlySet<unknown>): unknown {
    return watched(union.call(this, other))
  })
  try {
    withoutChance(call)
  } catch {
    // The search's own call reports exceptions.
  } finally {
    results.note = undefined
    Object.assign(globalThis, before)
    Reflect.set(Set.prototype, "union", union)
  }
  if (refusal !== undefined) throw refusal
}
