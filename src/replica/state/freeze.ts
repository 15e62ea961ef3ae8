/**
 * Makes a state read-only, so that a change in place throws. These changes go unnoticed: one to an
 * instance of a class that is no `Schema.Class`, to a private field, or to a Map, Set or Date that the user has passed
 * to `Object.freeze`; and a call such as `Map.prototype.set.call`. Outside strict mode, an assignment is ignored
 * instead of throwing. `bytes.ts` guards typed arrays.
 */
import * as Chunk from "effect/Chunk"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import { completed } from "../../raft/Machine.ts"
import type { Sliced } from "../../raft/Machine.ts"
import { holdsBytes, noteHolder } from "./bytes.ts"
import { partsOfChunk, partsOfHashMap, partsOfHashSet } from "./effectParts.ts"
import { isPlain } from "./objects.ts"
import { isFirstVisit } from "./visited.ts"

/** Methods that throw, in place of those that change a built-in object. `Object.freeze` does not stop those. */
const refusals = (
  type: { readonly name: string; readonly prototype: object },
  changes: RegExp
): PropertyDescriptorMap =>
  Object.fromEntries(
    Object.getOwnPropertyNames(type.prototype).filter((method) => changes.test(method)).map((method) => [method, {
      value: () => {
        throw new TypeError(`Cannot call ${method} on a frozen ${type.name}`)
      }
    }])
  )

const ofMap = refusals(Map, /^(set|delete|clear|getOrInsert.*)$/)
const ofSet = refusals(Set, /^(add|delete|clear)$/)
const ofDate = refusals(Date, /^set/)

const guard = (object: object, methods: PropertyDescriptorMap): void => {
  // Immer freezes a Map or a Set in the same way.
  if (Object.isExtensible(object)) Object.freeze(Object.defineProperties(object, methods))
}

function* keysAndValues(map: ReadonlyMap<unknown, unknown>): Generator<unknown> {
  yield* map.keys()
  yield* map.values()
}

export const isData = (object: object): boolean =>
  Option.isOption(object) || Result.isResult(object)
  || (Schema.isSchema(object.constructor) && !(object instanceof Error))

/**
 * Freezes one object, and returns what it holds. Other instances may cache in themselves, and stay as they are.
 * `before` gives the value that was in the object's place.
 */
const freezeOne = (object: object, before: () => unknown): Iterable<unknown> => {
  if (Array.isArray(object)) return Object.freeze(object)
  if (isPlain(object) || isData(object)) return Object.values(Object.freeze(object))
  if (object instanceof Map) {
    guard(object, ofMap)
    return keysAndValues(object)
  }
  if (object instanceof Set) {
    guard(object, ofSet)
    return object
  }
  if (object instanceof Date) guard(object, ofDate)
  if (HashMap.isHashMap(object)) return partsOfHashMap(object, before())
  if (HashSet.isHashSet(object)) return partsOfHashSet(object)
  return Chunk.isChunk(object) ? partsOfChunk(object) : []
}

const valuesInSlice = 2000

/** An object whose parts are being frozen. */
interface Level {
  readonly holder: object | undefined
  readonly parts: Iterator<unknown>
  /** The position of the current part. */
  position: number
  /** The parts of the object that was in the holder's place, once a HashMap below it has asked. */
  oldParts: ReadonlyArray<unknown> | undefined
}

const oldPartAt = ({ oldParts, position }: Level): unknown => oldParts![position]

const oldPartsOf = (old: unknown): ReadonlyArray<unknown> => {
  if (typeof old !== "object" || old === null) return []
  return Array.isArray(old) ? old : isPlain(old) || isData(old) ? Object.values(old) : []
}

/** `freeze` in slices. */
export function* freezing<A>(root: A, before?: unknown): Sliced<A> {
  const open: Array<Level> = [{ holder: undefined, parts: [root].values(), position: -1, oldParts: [before] }]
  /** The old value at the current position. An unrelated one is harmless, because it shares nothing. */
  const oldValue = (): unknown => {
    let depth = open.findLastIndex(({ oldParts }) => oldParts !== undefined)
    for (; depth + 1 < open.length; depth++) open[depth + 1]!.oldParts = oldPartsOf(oldPartAt(open[depth]!))
    return oldPartAt(open[depth]!)
  }
  const leave = (part: unknown): void => {
    const holder = open.at(-1)?.holder
    if (holder !== undefined && holdsBytes(part) && !HashMap.isHashMap(holder)) noteHolder(holder, part)
  }
  for (let count = 1; open.length > 0; count++) {
    const level = open.at(-1)!
    const { done, value } = level.parts.next()
    level.position++
    if (done === true) leave(open.pop()!.holder)
    else if (typeof value === "object" && value !== null) {
      if (isFirstVisit(value)) {
        const parts = freezeOne(value, oldValue)[Symbol.iterator]()
        open.push({ holder: value, parts, position: -1, oldParts: undefined })
      } else leave(value)
    }
    if (count % valuesInSlice === 0) yield
  }
  return root
}

/**
 * Freezes the value and all that it holds, and returns it. Only new objects are entered, so the cost is that of the
 * objects that a command has made: a copied array or record, or a path in a HashMap. That path is found faster with
 * `before`, the value from which this one was made.
 */
export const freeze = <A>(value: A, before?: unknown): A => completed(freezing(value, before))

/** The messages of the `TypeError`s of V8 and of the methods above. */
const ownMessages =
  /^Cannot (assign to read only|(add|delete|define|redefine) property|remove|call \w+ on a frozen)|is not extensible$/

const immerMessages = /^\[Immer\] (This object has been frozen|minified error nr: 2\b)/

/** Whether the error comes from an attempt to change a frozen value. */
export const isChangeInPlace = (error: unknown): boolean =>
  error instanceof Error && (error instanceof TypeError ? ownMessages : immerMessages).test(error.message)
