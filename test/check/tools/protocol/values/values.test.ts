// Goal: two values have one number exactly if they are equal, and everything else is refused with its path.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { apart } from "../../../../../check/tools/protocol/values/apart.ts"
import {
  changes,
  normal,
  numberOf,
  ProtocolError,
  same,
  show,
  valueOf
} from "../../../../../check/tools/protocol/values/index.ts"
import { objectsIn, partsOf } from "../../../../../check/tools/protocol/values/objects.ts"

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3, depthSize: "xsmall" },
    fc.constantFrom(0, 1, -1, -1025, 2 ** 28, 0.5, "1", "a", "", true, null),
    fc.array(tie("value"), { maxLength: 3 }),
    fc.array(tie("value"), { maxLength: 3 }).map((items) =>
      new Set(new Map(items.map((item) => [show(item), item])).values())
    ),
    fc.dictionary(fc.constantFrom("a", "b", "1", "__proto__"), tie("value")),
    fc.uniqueArray(fc.tuple(tie("value"), tie("value")), { maxLength: 2, selector: ([key]) => show(key) }).map(
      (pairs) => new Map(pairs)
    )
  )
}))

test("two values have the same number exactly if they print alike", async () => {
  const numbers = new Map<string, number>()
  await fc.assert(
    fc.property(value, value, (a, origin) => {
      const n = numberOf(a)
      expect(show(valueOf(n))).toBe(show(a))
      expect(n).toBe(numbers.get(show(a)) ?? numberOf(structuredClone(a)))
      numbers.set(show(a), n)
      expect(changes(origin, a).length === 0).toBe(show(origin) === show(a))
    }),
    { seed: 1, numRuns: 1500 }
  )
  expect(numbers.size).toBeGreaterThan(300)
})

test("the Sets and Maps of a state look up records by value, and are ordered by value", () => {
  same({ id: 2 })
  const set = same(new Set([{ id: 2 }, { id: 1 }, { id: 2 }]))
  expect([...set]).toEqual([{ id: 1 }, { id: 2 }])
  expect([set.has({ id: 1 }), set.has({ id: 3 })]).toEqual([true, false])
  expect(set.difference(new Set([{ id: 1 }]))).toEqual(new Set([{ id: 2 }]))
  expect(same(new Map([[[1, 2], "x"]])).get([1, 2])).toBe("x")
})

test("the order of a Set is right when there are more comparisons than remembered ones", () => {
  const ids = Array.from({ length: 5000 }, (_, k) => k * 1237 % 5000)
  for (const some of [ids, ids.slice(0, 20), ids.slice(2500)]) {
    const set = same(new Set(some.map((id) => ({ id }))))
    expect(Array.from(set, ({ id }) => id)).toEqual(some.toSorted((a, b) => a - b))
  }
})

test("no object occurs twice in a copy", async () => {
  const count = (part: unknown): number =>
    typeof part === "object" && part !== null ? [...partsOf(part)].reduce<number>((n, at) => n + count(at), 1) : 0
  await fc.assert(
    fc.property(value, (a) => {
      for (const whole of [[a, a, [a]], { x: a, y: a }, new Set([a, [a]]), new Map([[a, a], [[a], a]])]) {
        const copy = apart(same(whole))
        expect([show(copy), objectsIn(copy).size]).toEqual([show(whole), count(copy)])
      }
    }),
    { seed: 1, numRuns: 200 }
  )
})

test("the normal form identifies what TLA+ identifies, and nothing else", () => {
  const form = (given: unknown) => normal(numberOf(given))
  expect(new Set([[], {}, new Map()].map(form)).size).toBe(1)
  expect(form(new Map([[1n, new Set([2n])]]))).toBe(form([new Set([2])]))
  expect(form(2n ** 53n + 1n)).not.toBe(form(2 ** 53))
  expect(new Set([["x"], { 1: "x" }, new Map([[1, "x"]])].map(form)).size).toBe(1)
  expect(new Set([[], new Set(), ["x"], { 0: "x" }, new Map([["1", "x"]]), new Map([[1.5, "x"]])].map(form)).size).toBe(
    6
  )
})

test("changes names paths from 0 or from 1", () => {
  const paths = (first) => changes({ log: [1, 2] }, { log: [1, 3] }, "", first).map(({ path }) => path)
  expect([paths(0), paths(1)]).toEqual([["log[1]"], ["log[2]"]])
})

const cyclic: any = { next: [] }
cyclic.next.push(cyclic)

test.each([
  ["v.a[1] is undefined", { a: [1, undefined] }],
  ["v.a is undefined", { a: undefined }],
  ["v.a is NaN", { a: NaN }],
  ["v.at is an instance of Date", { at: new Date(0) }],
  [
    "v{an element} is an instance of Point",
    new Set([
      new (class Point {
        x = 0
      })()
    ])
  ],
  ["v.f is a function", { f: () => 1 }],
  ["v is a Map with the key {id: 1} twice", new Map([[{ id: 1 }, 1], [{ id: 1 }, 2]])],
  ["v.next[0] contains itself", cyclic]
])("refuses with: %s", (message, given) => {
  expect(() => numberOf(given, "v")).toThrow(ProtocolError)
  expect(() => numberOf(given, "v")).toThrow(message)
})
