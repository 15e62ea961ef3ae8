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
import { holdsBytes, noteHolder, watchField } from "./bytes.ts"
import { isPlain } from "./objects.ts"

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

/** A node of the tree inside a HashMap. The nodes cache hashes and sizes, so they are visited and not frozen. */
interface HashNode {
  readonly children?: ReadonlyArray<HashNode | undefined>
  readonly entries?: ReadonlyArray<readonly [unknown, unknown]>
  readonly key?: unknown
  readonly value?: unknown
}

/** A constructor that returns its argument, which then gets the private fields of a subclass. */
const Itself = function(object: object) {
  return object
} as unknown as new(object: object) => object

class Visited extends Itself {
  readonly #isVisited = true

  static has(object: object): boolean {
    return #isVisited in object && object.#isVisited
  }
}

/** For an engine that adds no private field to a frozen object. */
const unmarked = new WeakSet<object>()

/**
 * Remembers objects by adding a private field to them, which no other code can see. A WeakSet with millions of members
 * would slow down every garbage collection, and a frozen object may still hold one that is not frozen. True once for
 * each object.
 */
const isFirstVisit = (object: object): boolean => {
  if (Visited.has(object) || unmarked.has(object)) return false
  try {
    void new Visited(object)
  } catch {
    unmarked.add(object)
  }
  return true
}

function* entriesBelow(root: HashNode): Generator<unknown> {
  const nodes = [root]
  for (let node = nodes.pop(); node !== undefined; node = nodes.pop()) {
    if (node.children !== undefined) {
      if (isFirstVisit(node)) { for (const child of node.children) if (child !== undefined) nodes.push(child) }
    } else if (node.entries !== undefined) {
      const parts = node.entries.flat()
      yield* parts
      if (parts.some(holdsBytes) && isFirstVisit(node)) watchField(node, "entries", parts.filter(holdsBytes))
    } else {
      const { key, value } = node
      yield key
      yield value
      if (!(holdsBytes(key) || holdsBytes(value)) || !isFirstVisit(node)) continue
      if (holdsBytes(key)) watchField(node, "key", [key])
      if (holdsBytes(value)) watchField(node, "value", [value])
    }
  }
}

function* keysAndValues(map: ReadonlyMap<unknown, unknown>): Generator<unknown> {
  yield* map.keys()
  yield* map.values()
}

const partsOfChunk = ({ backing }: Chunk.Chunk<unknown>): ReadonlyArray<unknown> =>
  backing._tag === "IArray" ? backing.array : Object.values(backing)

export const isData = (object: object): boolean =>
  Option.isOption(object) || Result.isResult(object)
  || (Schema.isSchema(object.constructor) && !(object instanceof Error))

/** Freezes one object, and returns what it holds. Other instances may cache in themselves, and stay as they are. */
const freezeOne = (object: object): Iterable<unknown> => {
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
  if (HashMap.isHashMap(object)) return entriesBelow(Reflect.get(HashMap.endMutation(object), "_root"))
  if (HashSet.isHashSet(object)) return [Reflect.get(object, "keyMap")]
  return Chunk.isChunk(object) ? partsOfChunk(object) : []
}

const valuesInSlice = 2000

/** `freeze` in slices. */
export function* freezing<A>(root: A): Sliced<A> {
  const open: Array<Iterator<unknown>> = [[root].values()]
  const path: Array<object> = []
  const leave = (part: unknown): void => {
    const holder = path.at(-1)
    if (holder !== undefined && holdsBytes(part) && !HashMap.isHashMap(holder)) noteHolder(holder, part)
  }
  for (let count = 1; open.length > 0; count++) {
    const { done, value } = open.at(-1)!.next()
    if (done === true) {
      open.pop()
      leave(path.pop())
    } else if (typeof value === "object" && value !== null) {
      if (isFirstVisit(value)) {
        open.push(freezeOne(value)[Symbol.iterator]())
        path.push(value)
      } else leave(value)
    }
    if (count % valuesInSlice === 0) yield
  }
  return root
}

/**
 * Freezes the value and all that it holds, and returns it. Only new objects are entered, so the cost is that of the
 * objects that a command has made: a copied array or record, or a path in a HashMap.
 */
export const freeze = <A>(value: A): A => completed(freezing(value))

/** The messages of the `TypeError`s of V8 and of the methods above. */
const ownMessages =
  /^Cannot (assign to read only|(add|delete|define|redefine) property|remove|call \w+ on a frozen)|is not extensible$/

const immerMessages = /^\[Immer\] (This object has been frozen|minified error nr: 2\b)/

/** Whether the error comes from an attempt to change a frozen value. */
export const isChangeInPlace = (error: unknown): boolean =>
  error instanceof Error && (error instanceof TypeError ? ownMessages : immerMessages).test(error.message)
