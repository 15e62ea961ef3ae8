/** The shapes of arrays, tuples, maps and sets. Each keeps the order of its entries. */
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as SchemaAST from "effect/SchemaAST"
import type { AST } from "effect/SchemaAST"
import { containerIn, expected, Misfit } from "./walk.ts"
import type { Branch } from "./walk.ts"

export const arrayShape = ({ elements, rest: [repeated, ...last] }: SchemaAST.Arrays): Branch => {
  const least = elements.filter((element) => !SchemaAST.isOptional(element)).length + last.length
  const most = repeated === undefined ? elements.length : Infinity
  const checkLength = (length: number): void => {
    if (length < least) throw new Misfit(`expected a length of at least ${least}, got ${length}`)
    if (length > most) throw new Misfit(`expected a length of at most ${most}, got ${length}`)
  }
  const astAt = (index: number, length: number): AST =>
    index < elements.length ? elements[index]! : index < length - last.length ? repeated! : last.at(index - length)!
  return {
    accepts: Array.isArray,
    *write(array, out) {
      if (!Array.isArray(array)) throw expected("an array", array)
      checkLength(array.length)
      out.open("array")
      for (let key = 0; key < array.length; key++) {
        // A hole would come back as `undefined`, which methods such as `forEach` do not skip.
        if (!(key in array)) throw new Misfit(`the array has a hole at ${key}`)
        yield { ast: astAt(key, array.length), value: array[key], key }
      }
      out.close()
    },
    *read(tree) {
      const { items } = containerIn(tree, "array")
      checkLength(items.length)
      const array: Array<unknown> = items.slice()
      for (let key = 0; key < items.length; key++)
        array[key] = yield { ast: astAt(key, items.length), value: items[key], key }
      return array
    }
  }
}

interface Collection<C> {
  readonly name: string
  readonly is: (value: unknown) => boolean
  readonly empty: () => C
  readonly add: (collection: C, key: unknown, value?: unknown) => C
  readonly finish?: (collection: C) => C
}

/** A path names an entry by its key if that is a string or a number, and otherwise by its position. */
const placeOf = (key: unknown, position: number): string | number =>
  typeof key === "string" || typeof key === "number" ? key : position

const mapShape =
  <C>({ add, empty, finish, is, name }: Collection<C>) => ([keys, values]: ReadonlyArray<AST>): Branch => ({
    accepts: is,
    *write(map, out) {
      if (!is(map)) throw expected(name, map)
      out.open("map")
      let position = 0
      for (const [key, value] of map as Iterable<readonly [unknown, unknown]>) {
        const place = placeOf(key, position++)
        yield { ast: keys!, value: key, key: place }
        yield { ast: values!, value, key: place }
      }
      out.close()
    },
    *read(tree) {
      const { items } = containerIn(tree, "map")
      let map = empty()
      for (let at = 0; at < items.length; at += 2) {
        const place = placeOf(items[at], at / 2)
        const key = yield { ast: keys!, value: items[at], key: place }
        map = add(map, key, yield { ast: values!, value: items[at + 1], key: place })
      }
      return finish?.(map) ?? map
    }
  })

const setShape = <C>({ add, empty, is, name }: Collection<C>) => ([ast]: ReadonlyArray<AST>): Branch => ({
  accepts: is,
  *write(set, out) {
    if (!is(set)) throw expected(name, set)
    out.open("set")
    let key = 0
    for (const value of set as Iterable<unknown>) yield { ast: ast!, value, key: key++ }
    out.close()
  },
  *read(tree) {
    let set = empty()
    let key = 0
    for (const value of containerIn(tree, "set").items) set = add(set, yield { ast: ast!, value, key: key++ })
    return set
  }
})

/** By the id of Effect's declaration: the shape for its type parameters. */
export const collections: Readonly<Record<string, (parameters: ReadonlyArray<AST>) => Branch>> = {
  "effect/schema/ReadonlyMap": mapShape({
    name: "a Map",
    is: (value) => value instanceof Map,
    empty: () => new Map<unknown, unknown>(),
    add: (map, key, value) => map.set(key, value)
  }),
  "effect/schema/HashMap": mapShape<HashMap.HashMap<unknown, unknown>>({
    name: "a HashMap",
    is: HashMap.isHashMap,
    empty: () => HashMap.beginMutation(HashMap.empty()),
    add: (map, key, value) => HashMap.set(map, key, value),
    finish: HashMap.endMutation
  }),
  "effect/schema/ReadonlySet": setShape({
    name: "a Set",
    is: (value) => value instanceof Set,
    empty: () => new Set<unknown>(),
    add: (set, value) => set.add(value)
  }),
  "effect/schema/HashSet": setShape<HashSet.HashSet<unknown>>({
    name: "a HashSet",
    is: HashSet.isHashSet,
    empty: HashSet.empty,
    add: (set, value) => HashSet.add(set, value)
  })
}
