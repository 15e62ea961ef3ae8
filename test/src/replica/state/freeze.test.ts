// Goal: a change in place throws, and the libraries for persistent data keep working, at the cost of what has changed.
import * as Chunk from "effect/Chunk"
import * as DateTime from "effect/DateTime"
import * as Equal from "effect/Equal"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { enableMapSet, produce } from "immer"
import { expect, test } from "vitest"
import { completed } from "../../../../src/raft/Machine.ts"
import { freeze, freezing, isChangeInPlace } from "../../../../src/replica/state/freeze.ts"
import { stateCodec } from "../../../../src/replica/state/stateCodec.ts"

class Box extends Schema.Class<Box>("Box")({ inside: Schema.Any }) {}

const errorOf = (change: () => unknown): unknown => {
  try {
    change()
  } catch (error) {
    return error
  }
  return undefined
}

test.for<readonly [string, () => object, (value: any) => unknown]>([
  ["an assignment", () => ({ a: 1 }), (object) => object.a = 2],
  ["a new key", () => ({}), (object) => object.a = 2],
  ["a deletion", () => ({ a: 1 }), (object) => delete object.a],
  ["push", () => [1], (array) => array.push(2)],
  ["pop", () => [1], (array) => array.pop()],
  ["shift", () => [1], (array) => array.shift()],
  ["splice", () => [1, 2], (array) => array.splice(0, 1)],
  ["sort", () => [2, 1], (array) => array.sort()],
  ["Map.set", () => new Map(), (map) => map.set(1, 2)],
  ["Map.clear", () => new Map([[1, 2]]), (map) => map.clear()],
  ["Set.delete", () => new Set([1]), (set) => set.delete(1)],
  ["Date.setFullYear", () => new Date(0), (date) => date.setFullYear(2000)],
  ["a field of a class", () => new Box({ inside: 1 }), (box) => box.inside = 2],
  ["a Map that Immer has frozen", () => produce({}, () => ({ map: new Map() })), (state) => state.map.set(1, 2)]
])("%s throws and changes nothing", ([, make, change]) => {
  const value = freeze(make())
  expect(isChangeInPlace(errorOf(() => change(value)))).toBe(true)
  expect(value).toStrictEqual(make())
})

test("an unrelated error is not mistaken for a change in place", () => {
  expect(isChangeInPlace(errorOf(() => (undefined as any).a))).toBe(false)
  for (const message of ["Cannot remove a booked seat", "Cannot add property 7", "the lease is not extensible"])
    expect(isChangeInPlace(new Error(message))).toBe(false)
})

test.for<readonly [string, (inside: object) => unknown]>([
  ["an object that is frozen at the top", (inside) => Object.freeze({ list: [inside] })],
  ["a Map's key", (inside) => new Map([[inside, 1]])],
  ["a Map's value", (inside) => new Map([[1, inside]])],
  ["a Set", (inside) => new Set([inside])],
  ["a HashMap", (inside) => HashMap.make([1, {}], [2, inside])],
  // These two keys have the same hash.
  ["colliding keys", (inside) => HashMap.make([2 ** 30, {}], [0, inside])],
  ["a HashSet", (inside) => HashSet.make(inside)],
  ["a Chunk", (inside) => Chunk.drop(Chunk.append(Chunk.make({}, {}), inside), 1)],
  ["an Option", Option.some],
  ["a class", (inside) => new Box({ inside })]
])("freezing reaches into %s", ([, around]) => {
  const inside = {}
  freeze(around(inside))
  expect(Object.isFrozen(inside)).toBe(true)
})

test("a restored state is frozen", () => {
  const codec = stateCodec(Schema.Array(Schema.Array(Schema.Int)))
  expect(Object.isFrozen(completed(codec.restore(codec.parts([[1]])))[0])).toBe(true)
})

test("Effect's data types keep working, also those that cache in themselves", () => {
  const entries = Array.from({ length: 100 }, (_, n) => [n, { n }] as const)
  const map = freeze(HashMap.fromIterable(entries))
  const changed = HashMap.mutate(map, (draft) => void HashMap.remove(HashMap.set(draft, 100, { n: 0 }), 0))
  expect(Equal.equals(map, HashMap.fromIterable(entries))).toBe(true)
  expect([HashMap.has(changed, 0), HashMap.has(changed, 100)]).toEqual([false, true])
  expect([...freeze(Chunk.append(Chunk.of(1), 2))]).toEqual([1, 2])
  expect(DateTime.toPartsUtc(freeze(DateTime.makeUnsafe(0))).year).toBe(1970)
})

test("a HashMap that was left open for mutation is closed", () => {
  const map = freeze(HashMap.set(HashMap.beginMutation(HashMap.empty<number, number>()), 1, 1))
  HashMap.set(map, 1, 2)
  expect([...map]).toEqual([[1, 1]])
})

test("Immer keeps working, with a Map and a class too", () => {
  enableMapSet()
  const state = freeze({ map: new Map([["a", { n: 1 }]]), box: new Box({ inside: [1] }) })
  const next = freeze(produce(state, (draft) => {
    draft.map.get("a")!.n++
    draft.box.inside.push(2)
  }))
  expect(next).toEqual({ map: new Map([["a", { n: 2 }]]), box: new Box({ inside: [1, 2] }) })
  expect(state).toEqual({ map: new Map([["a", { n: 1 }]]), box: new Box({ inside: [1] }) })
})

test("freezing a changed state skips the parts that are already frozen", () => {
  const slices = (state: unknown): number => [...freezing(state)].length
  const rows = Array.from({ length: 100 }, () => Array.from({ length: 100 }, () => ({ n: 0 })))
  const map = HashMap.fromIterable(Array.from({ length: 10_000 }, (_, n) => [n, { n }]))
  expect(Math.min(slices(rows), slices(map))).toBeGreaterThan(10)
  expect(slices(produce(rows, (draft) => void draft[5]![5]!.n++))).toBe(0)
  expect(slices(HashMap.set(map, 5, { n: 0 }))).toBe(0)
})

const mapOf = (size: number) => HashMap.fromIterable(Array.from({ length: size }, (_, n) => [n, { n }] as const))

test("a change reads no entry that it shares with the state before", () => {
  const before = freeze({ name: "a", nested: [{ map: mapOf(20) }] })
  const { map } = before.nested[0]!
  let reads = 0
  const leaves = (node) => node === undefined ? [] : node.children?.flatMap(leaves) ?? [node]
  const after = { ...before, nested: [{ map: HashMap.set(map, 100, { n: 100 }) }] }
  for (const leaf of leaves((map as any)._root)) {
    const { value } = leaf
    Object.defineProperty(leaf, "value", { get: () => (reads++, value) })
  }
  freeze(after, before)
  // A leaf that the new entry has pushed down a level is at another place.
  expect(reads).toBeLessThanOrEqual(1)
  expect(Object.isFrozen(HashMap.getUnsafe(after.nested[0]!.map, 100))).toBe(true)
})

test("every entry is frozen after any changes, also if the state before is unrelated or not frozen", async () => {
  const change = fc.tuple(fc.nat(2000), fc.boolean())
  await fc.assert(
    fc.property(fc.nat(600), fc.array(fc.array(change, { maxLength: 40 })), fc.nat(2), (size, commands, kind) => {
      let state = kind === 0 ? { map: mapOf(size) } : freeze({ map: mapOf(size) })
      for (const changes of commands) {
        const map = changes.reduce(
          (it, [n, isSet]) => isSet ? HashMap.set(it, n, { n }) : HashMap.remove(it, n % (size + 1)),
          state.map
        )
        state = freeze({ map }, kind === 1 ? freeze({ map: mapOf(50) }) : state)
        expect([...HashMap.values(map)].every(Object.isFrozen)).toBe(true)
      }
    })
  )
})

test("a record with the key that marks a HashMap is a record", () => {
  const before = freeze({ "~effect/HashMap": { n: 1 } })
  expect(Object.isFrozen(freeze({ ...before, b: { n: 2 } }, before).b)).toBe(true)
})

/** A collection of a version of Effect that has renamed a private field. */
const renamed = (collection: any, change: (copy: any) => void) => {
  const copy = Object.assign(Object.create(Object.getPrototypeOf(collection)), collection)
  copy[Symbol.iterator] = () => collection[Symbol.iterator]()
  change(copy)
  return copy
}

test.for<readonly [string, (part: object) => object]>([
  ["_root", (part) => renamed(HashMap.make([1, part]), (map) => delete map._root)],
  ["children", (part) => renamed(HashMap.make([1, part], [2, {}]), (map) => map._root = { nodes: [] })],
  ["value", (part) => renamed(HashMap.make([1, part]), (map) => map._root = { key: 1, data: part })],
  ["keyMap", (part) => renamed(HashSet.make(part), (set) => delete set.keyMap)],
  ["backing", (part) => renamed(Chunk.make(part), (chunk) => delete chunk.backing)],
  ["array", (part) => renamed(Chunk.make(part), (chunk) => chunk.backing = { _tag: "IArray", items: [part] })]
])("a collection is frozen although Effect has renamed its field %s", ([, holding]) => {
  const part = { n: 1 }
  freeze(holding(part))
  expect(Object.isFrozen(part)).toBe(true)
})
