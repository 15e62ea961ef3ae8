// Goal: two versions hash one state alike whatever their Schemas, and different states differently where both can.
// Method: each version hashes its own form of a state, without the parts whose outlines differ.
import { Chunk, Effect, HashMap, HashSet, Option, Schema } from "effect"
import { expect, it } from "vitest"
import * as Table from "../../../../src/kv/Table.ts"
import { completed } from "../../../../src/raft/Machine.ts"
import { hostedDigest } from "../../../../src/replica/machine/digests.ts"
import { outlineOf } from "../../../../src/replica/machine/outlineOf.ts"
import { abstention, coverageOf, unshared } from "../../../../src/shell/digests/Outline.ts"

type AnySchema = Schema.Codec<any, unknown>
type Side = readonly [schema: AnySchema, data: unknown]

const { Array: List, Int, String: Text, Struct, TaggedStruct, Union } = Schema
const fee = Int.pipe(Schema.withDecodingDefaultKey(Effect.succeed(0)))
const [old, next] = [Struct({ n: Int }), Struct({ fee, n: Int })]

const digestsOf = (...sides: ReadonlyArray<Side>): ReadonlyArray<string> => {
  const servers = sides.map(([state, data], n) => ({
    digest: hostedDigest({
      name: "m",
      version: n + 1,
      oldestVersion: 1,
      state,
      command: Int,
      initial: data,
      apply: (s) => [s, 0]
    }),
    state: { time: 0, sessions: Table.empty, data, program: { version: 1, commands: "{}" } }
  }))
  const outlines = servers.map(({ digest, state }) => digest.outlineOf(state))
  const omitted = unshared(outlines)
  expect(new Set(outlines.map((outline) => coverageOf(outline, omitted))).size).toBe(1)
  return servers.map(({ digest, state }) => completed(digest.of(state, omitted)))
}

class Old extends Schema.Class<Old>("Item")({ n: Int }) {}
class Next extends Schema.Class<Next>("Item")({ n: Int, fee }) {}

const treeOf = (item: AnySchema): AnySchema => {
  const tree: AnySchema = Struct({ item, below: List(Schema.suspend(() => tree)) })
  return tree
}

it.each<[string, (item: AnySchema) => AnySchema, (item: unknown) => unknown]>([
  ["the root", (item) => item, (item) => item],
  ["a long array", List, (item) => Array.from({ length: 3000 }, () => item)],
  ["a record", (item) => Schema.Record(Text, item), (item) => ({ a: item })],
  ["a HashMap", (item) => Schema.HashMap(Text, item), (item) => HashMap.make(["a", item])],
  ["a Chunk", Schema.Chunk, Chunk.of],
  ["an Option", Schema.Option, Option.some],
  ["a union", (item) => Schema.NullOr(item), (item) => item],
  ["a tree", treeOf, (item) => ({ item, below: [{ item, below: [] }] })]
])("a new field in %s does not count, and the old one does", (_, schemaOf, stateOf) => {
  const [first, same, other] = digestsOf(
    [schemaOf(old), stateOf({ n: 1 })],
    [schemaOf(next), stateOf({ fee: 5, n: 1 })],
    [
      schemaOf(Struct({ n: Int, log: Schema.optionalKey(List(Struct({ at: Int }))) })),
      stateOf({ n: 2, log: [{ at: 1 }] })
    ]
  )
  expect([same === first, other === first]).toEqual([true, false])
})

it.each<[string, Side, Side, unknown]>([
  [
    "a class with a new field",
    [Old, new Old({ n: 1 })],
    [Next, new Next({ n: 1, fee: 0 })],
    new Next({ n: 2, fee: 0 })
  ],
  ["a field with a default in both", [next, { n: 1, fee: 1 }], [next, { n: 1, fee: 1 }], { n: 1, fee: 2 }],
  ["a wider type", [old, { n: 1 }], [Struct({ n: Schema.NullOr(Schema.Finite) }), { n: 1 }], { n: null }],
  [
    "a field after a new one that holds objects",
    [old, { n: 1 }],
    [Struct({ a: Schema.optionalKey(Schema.Unknown), n: Int }), { a: { a: [{}], n: 3 }, n: 1 }],
    { a: { a: [{}], n: 3 }, n: 2 }
  ]
])("%s is compared", (_, before, after, wrong) => {
  const [first, same, other] = digestsOf(before, after, [after[0], wrong])
  expect([same === first, other === first]).toEqual([true, false])
})

const keys = Array.from({ length: 20 }, (_, n) => n)
const pairs = keys.map((n) => [`${n}k`, n] as const)
const member = (fields: Schema.Struct.Fields): AnySchema =>
  Union([TaggedStruct("a", fields), TaggedStruct("b", { fee })]) as AnySchema

it.each<[string, Side, Side]>([
  ["a new default", [Struct({ fee: Schema.optionalKey(Int) }), {}], [Struct({ fee }), { fee: 0 }]],
  ["a field that another member has", [member({}), { _tag: "a" }], [member({ fee }), { _tag: "a", fee: 0 }]],
  [
    "a field that another struct has",
    [Struct({ a: next, b: old }), { a: { n: 1, fee: 1 }, b: { n: 1 } }],
    [Struct({ a: next, b: next }), { a: { n: 1, fee: 1 }, b: { n: 1, fee: 0 } }]
  ],
  [
    "a new field within a transformation",
    [Schema.fromJsonString(old), { n: 1 }],
    [Schema.fromJsonString(next), { fee: 0, n: 1 }]
  ],
  [
    "a new field of a key",
    [Schema.HashSet(old), HashSet.fromIterable(keys.map((n) => ({ n })))],
    [Schema.HashSet(next), HashSet.fromIterable(keys.map((n) => ({ n, fee: 0 })))]
  ],
  [
    "another collection",
    [Schema.ReadonlyMap(Text, Int), new Map(pairs)],
    [Schema.HashMap(Text, Int), HashMap.fromIterable(pairs)]
  ],
  ["a type in place of Unknown", [Schema.Unknown, { b: 1, a: 2 }], [Struct({ a: Int, b: Int }), { b: 1, a: 2 }]]
])("%s raises no alarm", (_, before, after) => {
  const [first, second] = digestsOf(before, after)
  expect(first).not.toBe(abstention)
  expect(second).toBe(first)
})

it("a state that fits only the new Schema is no evidence at the old server", () => {
  expect(digestsOf([Int, 0.5], [Schema.Finite, 0.5]).map((digest) => digest === abstention)).toEqual([true, false])
})

it("a Schema with endless nodes has no outline", () => {
  const endless = (): AnySchema => Struct({ below: List(Schema.suspend(endless)) })
  expect(outlineOf(endless().ast)).toBeUndefined()
})
