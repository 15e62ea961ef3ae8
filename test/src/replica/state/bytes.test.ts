import * as Chunk from "effect/Chunk"
import * as Hash from "effect/Hash"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Option from "effect/Option"
import { expect, test } from "vitest"
import { guardingBytes } from "../../../../src/replica/state/bytes.ts"
import { freeze } from "../../../../src/replica/state/freeze.ts"

const [one, other] = [1, 2].map((n) => ({ n, [Hash.symbol]: () => 7 }))

test.for<readonly [string, (bytes: Uint8Array) => unknown, (state: any) => Uint8Array]>([
  ["the state itself", (bytes) => bytes, (state) => state],
  ["a part of an earlier state", (bytes) => ({ old: freeze({ all: [bytes] }) }), (state) => state.old.all[0]],
  ["a Map", (bytes) => new Map([[1, Option.some(bytes)]]), (state) => state.get(1).value],
  ["a Chunk", Chunk.of, Chunk.headUnsafe],
  ["a HashSet", HashSet.make, (state) => [...state][0]],
  [
    "a HashMap",
    (bytes) => HashMap.set(freeze(HashMap.make([1, [bytes]])), 2 as 1, []),
    (state) => HashMap.getUnsafe<number, any>(state, 1)[0]
  ],
  ["colliding keys", (bytes) => HashMap.make([one, bytes], [other, null]), (state) => HashMap.getUnsafe(state, one)]
])("a change of bytes in %s is undone", ([, wrap, find]) => {
  const bytes = Uint8Array.of(1, 2)
  const state = freeze(wrap(bytes))
  expect(guardingBytes(state, () => find(state)[1])).toBe(2)
  expect(() => guardingBytes(state, () => find(state).fill(9))).toThrow("typed array")
  expect([...bytes]).toEqual([1, 2])
})

test("only the entries of a HashMap that a call reaches are copied", () => {
  const copied = new Set<unknown>()
  class Counted extends Uint8Array {
    override get byteOffset(): number {
      copied.add(this)
      return 0
    }
  }
  const state = freeze(HashMap.fromIterable(Array.from({ length: 1000 }, (_, n) => [n, { bytes: new Counted(1) }])))
  guardingBytes(state, () => HashMap.mutate(state, (map) => HashMap.set(map, 5, { ...HashMap.getUnsafe(state, 5) })))
  expect(copied.size).toBe(1)
})
