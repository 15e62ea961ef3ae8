// Goal: fingerprints are equal exactly where values are, and the tables return what was stored.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { FingerprintSet } from "../../../../../check/tools/protocol/explore/FingerprintSet.ts"
import { Tree } from "../../../../../check/tools/protocol/explore/Tree.ts"
import { keyOf } from "../../../../../check/tools/protocol/twin/Hash.ts"
import { HashIndex } from "../../../../../check/tools/protocol/twin/HashIndex.ts"
import { snapshotOf } from "../../../../../check/tools/protocol/twin/Snapshot.ts"
import { numberOf, same } from "../../../../../check/tools/protocol/values/index.ts"

const hashOf = (value: unknown, origin: unknown = null): string => keyOf(snapshotOf(value, snapshotOf(origin), "x"))

test("values have one hash exactly if they have one number", async () => {
  const { value } = fc.letrec((tie) => {
    const parts = fc.array(tie("value"), { maxLength: 3 })
    const atom = fc.constantFrom(0, -0, 1, 2, 0.5, 2 ** 32, 1n, "", "1", "a", "b", true, false, null)
    const pairs = fc.array(fc.tuple(fc.constantFrom("a", "b", "0", 0), tie("value")), { maxLength: 2 })
    const composites = [
      parts,
      parts.map((of) => new Set(of)),
      pairs.map(Object.fromEntries),
      pairs.map((of) => new Map(of))
    ]
    return { value: fc.oneof({ maxDepth: 3 }, atom, ...composites) }
  })
  const values = (await fc.sample(value, { numRuns: 3000, seed: 1 })).flatMap((one) => [one, same(one)])
  const distinct = (key: (value: unknown) => unknown): number => new Set(values.map((one) => key(one))).size
  const numbers = distinct((one) => numberOf(one))
  expect([distinct(hashOf), distinct((one) => `${numberOf(one)} ${hashOf(one)}`)]).toEqual([numbers, numbers])
  // The value from which another was made has no effect on that one's hash.
  const forms = (parts) => [parts, new Set(parts), { ...parts }, new Map(parts.entries())]
  for (let k = 0; k < 600; k++) {
    const parts = values.slice(7 * k, 7 * k + k % 40)
    const made = forms(parts.toSpliced(k % 5, k % 3, ...values.slice(k, k + k % 2)))
    for (const origin of forms(parts))
      expect(made.map((one) => hashOf(one, origin))).toEqual(made.map((one) => hashOf(one)))
  }
})

test("each word of the hashes of similar values collides as seldom as a random one", () => {
  const index = new HashIndex()
  const words = [new Set(), new Set(), new Set()]
  for (let k = 0; k < 2 ** 16; k++) {
    const hash = snapshotOf({ set: new Set([k & 15, 16 + (k >> 4 & 15)]), list: [k >> 8 & 15, k >> 12] })
    index.numberOf(hash)
    words.forEach((seen, at) => seen.add([hash.a, hash.b, hash.c][at] & 2 ** 24 - 1))
  }
  expect(index.size).toBe(2 ** 16)
  // The expected number is 128, with a standard deviation of 11.
  for (const { size } of words) expect(Math.abs(2 ** 16 - size - 128)).toBeLessThan(50)
})

test("a value that a state cannot hold is refused by name", () => {
  expect(() => hashOf({ a: [undefined] })).toThrow("x.a[0] is undefined")
  expect(() => hashOf(new Map([[[1], 1], [[1], 2]]))).toThrow("twice")
})

test("the fingerprint set keeps every member while it grows, including 0", () => {
  const set = new FingerprintSet()
  const prints = Array.from(
    { length: 40_000 },
    (_, k) => [Math.imul(k, 0x9e3779b1) >>> 5, Math.imul(k, 0x85ebca6b)] as const
  )
  expect(set.has({ a: 0, b: 0 })).toBe(false)
  for (const [high, low] of prints.filter((_, k) => k % 2 === 0)) set.add({ a: high, b: low })
  expect(prints.every(([high, low], k) => set.has({ a: high, b: low }) === (k % 2 === 0))).toBe(true)
})

test("the tree keeps parents and moves of any size", () => {
  const tree = new Tree()
  const edges = Array.from({ length: 30_000 }, (_, k) => ({ parent: (k >> 2) ** 3 - 1, move: k * k % 20_011 }))
  for (const { move, parent } of edges) tree.add(parent, move)
  expect(JSON.stringify(edges.map((_, node) => tree.edgeTo(node)))).toBe(JSON.stringify(edges))
})

test("the set keeps its marks while it grows", () => {
  const set = new FingerprintSet(true)
  const hashes = Array.from({ length: 40_000 }, (_, k) => snapshotOf(k))
  hashes.forEach((hash, k) => set.add(hash, k))
  set.setMark(hashes[0]!, 2 ** 31 - 1)
  expect(hashes.every((hash, k) => set.markOf(hash) === (k || 2 ** 31 - 1))).toBe(true)
  expect(set.markOf(snapshotOf(-1))).toBe(-1)
})

test.each([[15, false], [21, true]])(
  "from 50,000 states on, a state has at most %i bytes (marks: %s)",
  (most, marks) => {
    const bytesOf = (part: unknown): number =>
      ArrayBuffer.isView(part)
        ? part.byteLength
        : typeof part === "object"
        ? Object.values(part!).reduce((sum, inner) => sum + bytesOf(inner), 0)
        : 8
    const [set, tree] = [new FingerprintSet(marks), new Tree()]
    for (let states = 1; states <= 500_000; states++) {
      set.add(snapshotOf(states))
      tree.add(states >> 1, states % 100)
      if (states >= 50_000 && states % 5000 === 0) expect(bytesOf([set, tree]) / states).toBeLessThanOrEqual(most)
    }
  }
)
