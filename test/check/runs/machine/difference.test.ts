import { BigDecimal, Chunk, DateTime, Duration, HashMap, HashSet, Option, Redacted } from "effect"
import { expect, it } from "vitest"
import { difference } from "../../../../check/runs/machine/difference.ts"

const cycle = (): object => {
  const list: Array<unknown> = []
  list.push(list)
  return list
}

/** Reading the parts fills a cache in the value. */
const used = (time: DateTime.Utc): DateTime.Utc => {
  DateTime.toPartsUtc(time)
  return time
}

it.each<[string, unknown, unknown]>([
  ["properties in another order", { a: 1, b: NaN }, { b: NaN, a: 1, c: undefined }],
  ["HashMaps with different histories", HashMap.remove(HashMap.make([1, 1], [2, 2]), 2), HashMap.make([1, 1])],
  ["sets of objects", HashSet.make({ a: 1 }, { a: 2 }), HashSet.make({ a: 2 }, { a: 1 })],
  ["Chunks with different histories", Chunk.append(Chunk.make(1), 2), Chunk.make(1, 2)],
  ["a time with a cache", used(DateTime.makeUnsafe(5)), DateTime.makeUnsafe(5)],
  ["decimals", BigDecimal.make(10n, 1), BigDecimal.make(1n, 0)],
  ["cycles", cycle(), cycle()]
])("no difference is found: %s", (_, left, right) => {
  expect(difference(left, right, "state")).toBeUndefined()
})

it.each<[string, unknown, unknown]>([
  ["state.a['b c'][1]", { a: { "b c": [1, 2] } }, { a: { "b c": [1, 3] } }],
  ["state.b", { a: 1 }, { a: 1, b: null }],
  ["state.k.a", new Map([["k", { a: 1 }]]), new Map([["k", {}]])],
  ["state[1]", HashMap.make([1, "a"]), HashMap.make([1, "b"])],
  ["state[2]", HashSet.make(1), HashSet.make(1, 2)],
  ["state.value", Option.some(1), Option.some(2)],
  ["state.message", new Error("a"), new Error("b")],
  ["state.order", { order: new Set([1, 2]) }, { order: new Set([2, 1]) }],
  ["state.date", { date: new Date(1) }, { date: new Date(2) }],
  ["state.kind", { kind: new Map() }, { kind: {} }],
  ["state.none", { none: Option.none() }, { none: Option.some(undefined) }],
  ["state.secret", { secret: Redacted.make(1) }, { secret: Redacted.make(2) }],
  ["state.value.millis", Duration.millis(1), Duration.millis(2)]
])("a difference is found at %s", (path, left, right) => {
  expect(difference(left, right, "state")?.path).toBe(path)
})
