// Goal: a state that does not fit its Schema is compared, and a backup holds it exactly or fails.
import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { expect, test } from "vitest"
import { completed } from "../../../../src/raft/Machine.ts"
import { stateCodec } from "../../../../src/replica/state/stateCodec.ts"

type Case = readonly [string, Schema.Codec<any, any>, (n: number) => unknown]

class Guest extends Schema.Class<Guest>("Guest")({ age: Schema.Int }) {}
const { Int, Struct } = Schema
const guest = new Guest({ age: 1 })
const single = Schema.Array(Guest).check(Schema.isMaxLength(1))

const expectCompared = ([, schema, state]: Case): void => {
  const [one, same, other] = [1, 1, 2].map((n) => completed(stateCodec(schema).digest(state(n))))
  expect([one === same, one === other]).toEqual([true, false])
}

test.for<Case>([
  ["a fraction", Int, (n) => n + 0.5],
  ["NaN beside other data", Struct({ a: Int, n: Int }), (n) => ({ a: NaN, n })],
  ["an unknown field", Struct({ guest: Guest }), (n) => ({ guest, more: new Map([[n, [new Date(n), 1n]]]) })],
  ["a missing field", Struct({ guest: Guest, a: Int, n: Int }), (n) => ({ guest, n })],
  ["an invalid instance", Guest, (n) => Object.assign(new Guest({ age: 1 }), { age: n + 0.5 })],
  ["a failed check", Schema.NullOr(single), (age) => [guest, new Guest({ age })]],
  ["another type under a check", single, (n) => n],
  ["no member of a union", Schema.Union([Guest, Struct({ a: Int })]), (n) => ({ n })],
  ["a part of a member", Schema.Union([Struct({ a: Int }), Struct({ a: Guest })]), (n) => ({ a: `${n}` })],
  ["a transformation", Schema.fromJsonString(Schema.Array(Schema.Number)), (n) => [NaN, n]],
  ["a collection's entry", Schema.HashMap(Int, Schema.Option(Int)), (n) => HashMap.make([1, Option.some(`${n}`)])],
  ["bytes without a Schema", Schema.Unknown, (n) => ({ bytes: Uint8Array.of(n) })]
])("%s is compared, and comes back from a backup", (example) => {
  expectCompared(example)
  const [{ digest, parts, restore, tolerantParts }, state] = [stateCodec(example[1]), example[2](1)]
  expect(() => [...parts(state)]).toThrow("does not fit")
  const restored = completed(restore([...tolerantParts(state)]))
  expect(JSON.stringify([...tolerantParts(restored)])).toBe(JSON.stringify([...tolerantParts(state)]))
  expect(HashMap.isHashMap(state) ? [...restored] : restored).toStrictEqual(
    HashMap.isHashMap(state) ? [...state] : state
  )
  expect(completed(digest(restored))).toBe(completed(digest(state)))
})

const family = (n: number): unknown => {
  const parent = { n, children: [] as Array<unknown> }
  parent.children.push({ parent }, { parent })
  return parent
}

test.for<Case>([
  ["an instance without a Schema", Int, (age) => new Guest({ age })],
  ["a URL", Schema.Unknown, (n) => new URL(`file:///${n}`)],
  ["a function", Schema.Unknown, (n) => [() => {}, n]],
  ["a hole", Schema.Array(Int), (n) => Object.assign([], { 1: n })],
  ["a cycle", Schema.Unknown, family],
  ["a cycle in an unknown field", Struct({ n: Int }), family]
])("%s is compared, and fails a backup", (example) => {
  expectCompared(example)
  expect(() => [...stateCodec(example[1]).tolerantParts(example[2](1))]).toThrow("does not fit")
})

test("a corrected Schema reads the backup", () => {
  const lines = [...stateCodec<any>(Struct({ all: single })).tolerantParts({ all: [guest, guest], n: 1 })]
  expect(completed(stateCodec(Struct({ all: Schema.Array(Guest), n: Int })).restore(lines)))
    .toStrictEqual({ all: [guest, guest], n: 1 })
})
