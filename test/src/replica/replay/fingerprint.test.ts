// Goal: a fingerprint depends on the values alone, and on all of them. Method: random states, copied and changed.
import { BigDecimal, Chunk, DateTime, HashMap, HashSet, Option } from "effect"
import fc from "fast-check"
import { isDeepStrictEqual } from "node:util"
import { expect, test } from "vitest"
import { fingerprintOf, isExtended, isSame } from "../../../../src/replica/replay/fingerprint.ts"

const key = fc.constantFrom("a", "b", "constructor")
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(0, 1, "1", 1n, null, undefined, Number.NaN, new Date(1), Uint8Array.of(1), Uint8Array.of(2)),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.dictionary(fc.constantFrom("a", "b", "toString"), tie("value"), { noNullPrototype: true }),
    fc.array(fc.tuple(key, tie("value")), { maxLength: 2 }).map((entries) => new Map(entries)),
    fc.array(key, { maxLength: 2 }).map((keys) => new Set(keys))
  )
}))

test("two outcomes from one state have the same fingerprint exactly if they are equal", () => {
  const lists = fc.array(fc.nat(2), { maxLength: 4 })
  const shares = fc.property(fc.tuple(value, value, value), fc.tuple(lists, lists, lists), (parts, picks) => {
    const [before, a, b] = picks.map((list) => list.map((n) => parts[n]))
    const found = fingerprintOf(before, a, null)
    expect(fingerprintOf(structuredClone(before), structuredClone(a), null)).toEqual(found)
    expect(isSame(found, fingerprintOf(before, b, null))).toBe(isDeepStrictEqual(a, b))
  })
  fc.assert(shares, { numRuns: 10_000 })
})

test("a HashMap's fingerprint does not depend on the shape of its tree", () => {
  const entries = fc.array(fc.tuple(fc.nat(200), fc.nat(1)), { size: "large" })
  fc.assert(fc.property(entries, entries, fc.array(fc.nat(200)), (first, set, removed) => {
    const before = HashMap.fromIterable(first)
    const after = removed.reduce(
      (map, k) => HashMap.remove(map, k),
      set.reduce((map, [k, v]) => HashMap.set(map, k, v), before)
    )
    expect(fingerprintOf(before, after, null)).toEqual(fingerprintOf(new Map(before), new Map(after), null))
  }))
})

test.each([
  ["HashSet", (n) => HashSet.make({ n })],
  ["Chunk", (n) => Chunk.append(Chunk.make(0), n)],
  ["Option", (n) => n === 1 ? Option.none() : Option.some(n)],
  ["DateTime", (n) => DateTime.makeUnsafe(n)]
])("a change to a %s changes the fingerprint, in the state and in the result", (_, make) => {
  const of = (state, result) => fingerprintOf(make(0), make(state), make(result))
  expect([of(1, 1), of(2, 1), of(1, 2)].map((other) => isSame(of(1, 1), other))).toEqual([true, false, false])
})

test("a BigDecimal's scale does not change the fingerprint, because a snapshot drops it", () => {
  expect(fingerprintOf(0, BigDecimal.make(10n, 1), null)).toEqual(fingerprintOf(0, BigDecimal.make(1n, 0), null))
})

test("items that a command leaves alone are not read", () => {
  let reads = 0
  const items = Array.from(
    { length: 10_000 },
    (_, n) => Object.defineProperty({}, "n", { enumerable: true, get: () => (reads++, n) })
  )
  const map = HashMap.fromIterable(items.entries())
  fingerprintOf(items, items.slice(1), null)
  fingerprintOf(items, [...items, {}], null)
  fingerprintOf(items, [...items.slice(1), {}], null)
  fingerprintOf(items, [{}, ...items.slice(0, -1)], null)
  fingerprintOf(items, items.toSpliced(5000, 1), null)
  fingerprintOf(map, HashMap.set(map, 5, {}), null)
  expect(reads).toBeLessThan(100)
})

test("an extended outcome has further fields in new objects, and no other difference", () => {
  const of = (state, result = {}) => fingerprintOf({}, state, result)
  const first = of({ ada: { balance: 1 } })
  expect(isExtended(first, of({ ada: { balance: 1, note: "" } }, { at: 1 }))).toBe(true)
  expect(isExtended(first, of({ ada: { balance: 2, note: "" } }))).toBe(false)
  expect(isExtended(first, of({ ada: { balance: 1 }, grace: { balance: 1 } }))).toBe(false)
})

test("a deep state and one with a cycle have a fingerprint", () => {
  const deep = (head) => ({ head, rest: Array.from({ length: 100_000 }).reduce((rest) => ({ rest }), null) })
  expect(isSame(fingerprintOf(null, deep(1), null), fingerprintOf(null, deep(2), null))).toBe(false)
  const cycle = {}
  expect(fingerprintOf(null, Object.assign(cycle, { left: cycle, right: cycle }), null)).toEqual([0, 0, 0, []])
})

test("stored fingerprints keep their values", () => {
  const before = { queue: [1, 2, 3], seen: HashSet.make("a"), gone: 1n }
  const after = { queue: [2, 3, { at: new Date(0) }], seen: HashSet.make("b"), bytes: Uint8Array.of(1) }
  expect(fingerprintOf(before, after, Option.some(new Map([[{ n: 1 }, null]])))).toMatchInlineSnapshot(`
    [
      924101796,
      1000554832,
      3,
      [
        2622232771,
        2827621266,
        4140635387,
      ],
    ]
  `)
})
