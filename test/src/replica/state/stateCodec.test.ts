// Goal: a snapshot gives back exactly the state, or is refused with a path. Method: random Schemas with random values,
// compared by their printed form, which shows order, classes and -0; and examples of each refusal and Schema change.
import * as Chunk from "effect/Chunk"
import * as Duration from "effect/Duration"
import * as Effect from "effect/Effect"
import * as HashMap from "effect/HashMap"
import * as HashSet from "effect/HashSet"
import * as Option from "effect/Option"
import * as Result from "effect/Result"
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { inspect } from "node:util"
import { describe, expect, test } from "vitest"
import { completed } from "../../../../src/raft/Machine.ts"
import { stateCodec } from "../../../../src/replica/state/stateCodec.ts"

type AnySchema = Schema.Codec<any, any>

/** The lines as they come back from a disk or a network. */
const stored = (schema: AnySchema, state: unknown): Array<string> =>
  Array.from(stateCodec(schema).parts(state), (line) => Buffer.from(line).toString())
const restored = (schema: AnySchema, lines: Iterable<string>): any => completed(stateCodec(schema).restore(lines))
const digest = (schema: AnySchema, state: unknown): string => completed(stateCodec(schema).digest(state))

/** All that `apply` can observe. */
const observed = (value: any): unknown => {
  if (typeof value !== "object" || value === null) return [typeof value, value]
  const parts = value instanceof Date ? [value.getTime()] : Symbol.iterator in value && !Option.isOption(value)
      && !Result.isResult(value)
    ? [...value]
    : Object.entries(value)
  return [inspect(Object.getPrototypeOf(value)?.constructor?.name), parts.map(observed)]
}

const nested = (depth: number): unknown => JSON.parse("[".repeat(depth) + "]".repeat(depth))

class Guest extends Schema.Class<Guest>("Guest")({ name: Schema.String }) {}
class Host extends Schema.Class<Host>("Host")({ name: Schema.String }) {}

const key = fc.oneof(fc.constantFrom("__proto__", "constructor", "", "1", "0", "b", "a"), fc.string({ maxLength: 2 }))
const text = fc.oneof(key, fc.constantFrom("\ud800", "a\udc00", "\n", "NaN", "null", "😀"))
const number = fc.oneof(fc.constantFrom(NaN, -0, 0, 1, Infinity, -Infinity), fc.double())
const few = <A>(values: fc.Arbitrary<A>) => fc.array(values, { maxLength: 4 })

interface Case {
  readonly schema: AnySchema
  readonly values: fc.Arbitrary<unknown>
}

const simple: ReadonlyArray<Case> = [
  { schema: Schema.String, values: text },
  { schema: Schema.Number, values: number },
  { schema: Schema.Int, values: fc.constantFrom(-0, 1, 2 ** 53 - 1) },
  { schema: Schema.BigInt, values: fc.oneof(fc.constant(1n), fc.bigInt()) },
  { schema: Schema.Boolean, values: fc.boolean() },
  { schema: Schema.Null, values: fc.constant(null) },
  { schema: Schema.Undefined, values: fc.constant(undefined) },
  { schema: Schema.Literals(["a", 1]), values: fc.constantFrom("a", 1) },
  { schema: Schema.Date, values: fc.date({ noInvalidDate: true }) },
  { schema: Schema.FiniteFromString, values: fc.integer({ min: 0, max: 1 }) },
  { schema: Schema.DateFromString, values: fc.date({ noInvalidDate: true }) },
  { schema: Schema.Uint8ArrayFromBase64, values: fc.uint8Array({ maxLength: 4 }) },
  { schema: Schema.toType(Guest), values: text.map((name) => new Guest({ name })) },
  { schema: Schema.Uint8Array, values: fc.uint8Array({ maxLength: 4 }) },
  { schema: Schema.Unknown, values: fc.oneof(number, fc.jsonValue({ maxDepth: 2 })) },
  { schema: Guest, values: text.map((name) => new Guest({ name })) },
  { schema: Host, values: text.map((name) => new Host({ name })) }
]

const around: ReadonlyArray<(a: Case, b: Case) => Case> = [
  (a) => ({ schema: Schema.Array(a.schema), values: few(a.values) }),
  (a, b) => ({ schema: Schema.Tuple([a.schema, b.schema]), values: fc.tuple(a.values, b.values) }),
  (a, b) => ({
    schema: Schema.TupleWithRest(Schema.Tuple([a.schema]), [b.schema, a.schema]),
    values: fc.tuple(a.values, few(b.values), a.values).map(([first, rest, last]) => [first, ...rest, last])
  }),
  (a) => ({
    schema: Schema.Record(Schema.String, a.schema),
    values: fc.tuple(few(fc.tuple(text, a.values)), fc.constantFrom(Object.prototype, null))
      .map(([entries, prototype]) => Object.setPrototypeOf(Object.fromEntries(entries), prototype))
  }),
  (a, b) => ({
    schema: Schema.Struct({ a: a.schema, b: Schema.optional(b.schema) }),
    values: fc.tuple(a.values, b.values).chain(([a, b]) =>
      fc.constantFrom({ a, b }, { b, a }, { a }, { a, b: undefined })
    )
  }),
  (a, b) => ({ schema: Schema.Union([a.schema, b.schema]), values: fc.oneof(a.values, b.values) }),
  (a) => ({ schema: Schema.suspend(() => a.schema), values: a.values }),
  (a, b) => ({
    schema: Schema.ReadonlyMap(a.schema, b.schema),
    values: few(fc.tuple(a.values, b.values)).map((entries) => new Map(entries))
  }),
  (a, b) => ({
    schema: Schema.HashMap(a.schema, b.schema),
    values: few(fc.tuple(a.values, b.values)).map(HashMap.fromIterable)
  }),
  (a) => ({ schema: Schema.ReadonlySet(a.schema), values: few(a.values).map((values) => new Set(values)) }),
  (a) => ({ schema: Schema.HashSet(a.schema), values: few(a.values).map(HashSet.fromIterable) }),
  (a) => ({ schema: Schema.Chunk(a.schema), values: few(a.values).map(Chunk.fromIterable) }),
  (a) => ({ schema: Schema.Option(a.schema), values: fc.oneof(fc.constant(Option.none()), a.values.map(Option.some)) }),
  (a, b) => ({
    schema: Schema.Result(a.schema, b.schema),
    values: fc.oneof(a.values.map(Result.succeed), b.values.map(Result.fail))
  }),
  (a) => {
    class Box extends Schema.TaggedClass<Box>()("Box", { inside: a.schema }) {}
    return { schema: Box, values: a.values.map((inside) => new Box({ inside })) }
  }
]

const cases = (depth: number): fc.Arbitrary<Case> =>
  depth === 0 ? fc.constantFrom(...simple) : fc.oneof(cases(0), {
    weight: 4,
    arbitrary: fc.tuple(fc.constantFrom(...around), cases(depth - 1), cases(depth - 1)).map(([make, a, b]) =>
      make(a, b)
    )
  })
const pairs = cases(3).chain(({ schema, values }) => fc.record({ schema: fc.constant(schema), a: values, b: values }))
const runs = { numRuns: 400 }

describe("any state of any Schema", () => {
  test("is restored exactly, with the same digest", async () => {
    await fc.assert(
      fc.property(pairs, ({ a, schema }) => {
        const back = restored(schema, stored(schema, a))
        expect(observed(back)).toEqual(observed(a))
        expect(digest(schema, back)).toBe(digest(schema, a))
      }),
      runs
    )
  })
})

test("each of these states has a digest of its own", () => {
  const schema = Schema.Union([Schema.ReadonlyMap(Schema.String, Schema.Number), Schema.Unknown])
  const states = [
    [
      0,
      -0,
      NaN,
      null,
      undefined,
      "",
      "0",
      0n,
      false,
      "\ud800",
      "\ud801",
      "\ufffd",
      [],
      [[]],
      [[], []],
      ["ab"],
      ["a", "b"]
    ],
    [[1, 23], [12, 3], {}, { a: undefined }, { a: 1, b: 2 }, { b: 2, a: 1 }, JSON.parse('{"__proto__":1}')],
    [new Map(), new Map([["a", 1], ["b", 2]]), new Map([["b", 2], ["a", 1]])]
  ].flat()
  expect(new Set(states.map((state) => digest(schema, state))).size).toBe(states.length)
})

test("a digest ignores the order of a struct's fields, of a union's members and of insertions into a HashMap", () => {
  const [struct, map] = [Schema.Struct({ a: Schema.Int, b: Schema.Int }), Schema.HashMap(Schema.Int, Schema.Int)]
  expect(digest(Schema.Union([struct, map]), { a: 1, b: 2 })).toBe(digest(Schema.Union([map, struct]), { b: 2, a: 1 }))
  const entries = Array.from({ length: 100 }, (_, n) => [n * 7, n] as const)
  expect(digest(map, HashMap.fromIterable(entries))).toBe(digest(map, HashMap.fromIterable(entries.toReversed())))
})

test("transformations, declarations and numeric keys are restored", () => {
  const schema = Schema.Struct({
    none: Schema.OptionFromOptionalKey(Schema.Number),
    some: Schema.OptionFromNullOr(Schema.Number),
    wait: Schema.Duration,
    json: Schema.Json,
    byNumber: Schema.Record(Schema.Int, Schema.String),
    renamed: Schema.Struct({ a: Schema.Number }).pipe(Schema.encodeKeys({ a: "b" }))
  })
  const state = {
    none: Option.none(),
    some: Option.some(-0),
    wait: Duration.seconds(2),
    json: { a: [null] },
    byNumber: { 1: "a" },
    renamed: { a: NaN }
  }
  expect(restored(schema, stored(schema, state))).toEqual(state)
})

test("the stored format is that of this sample, with the forms that Effect gives its own types", () => {
  const { Int, String: Text } = Schema
  const fields: ReadonlyArray<readonly [AnySchema, unknown]> = [
    [Schema.Unknown, ["\ud800", 1.5, true, null, undefined, -0, NaN, -Infinity, 7n, { a: 1 }, Object.create(null)]],
    [Schema.ReadonlyMap(Text, Int), new Map([["a", 1]])],
    [Schema.HashMap(Text, Int), HashMap.make(["a", 1])],
    [Schema.ReadonlySet(Int), new Set([1])],
    [Schema.HashSet(Int), HashSet.make(1)],
    [Schema.Chunk(Int), Chunk.make(1)],
    [Schema.Union([Schema.Date, Schema.TaggedStruct("A", { n: Int })]), { _tag: "A", n: 1 }],
    [Schema.Union([Schema.Duration, Schema.Date]), new Date(0)],
    [Schema.Option(Int), Option.some(1)],
    [Schema.Result(Int, Text), Result.fail("no")],
    [Schema.Duration, Duration.seconds(2)],
    [Schema.Uint8Array, Uint8Array.of(1, 2)],
    [Schema.Struct({ a: Schema.OptionFromOptionalKey(Int) }), { a: Option.none() }],
    [Guest, new Guest({ name: "ada" })]
  ]
  const lines = fields.map(([schema, state]) => stored(schema, state).join())
  expect(lines).toMatchInlineSnapshot(`
    [
      "[["array"],"\\ud800",1.5,true,null,["undefined",""],["number","-0"],["number","NaN"],["number","-Infinity"],["bigint","7"],["object"],"a",1,[],["bare"],[],[]]",
      "[["map"],"a",1,[]]",
      "[["map"],"a",1,[]]",
      "[["set"],1,[]]",
      "[["set"],1,[]]",
      "[["array"],1,[]]",
      "[["member"],2747513866,["object"],"_tag","A","n",1,[],[]]",
      "[["member"],2838989111,"1970-01-01T00:00:00.000Z",[]]",
      "[["member"],4243397567,["object"],"_tag","Some","value",1,[],[]]",
      "[["member"],4079579908,["object"],"_tag","Failure","failure","no",[],[]]",
      "[["member"],4056930436,["object"],"_tag","Millis","value",2000,[],[]]",
      "["AQI="]",
      "[["object"],"a",["absent"],[],[]]",
      "[["object"],"name","ada",[]]",
    ]
  `)
  expect(fields.map(([schema], at) => observed(restored(schema, [lines[at]!]))))
    .toEqual(fields.map(([, state]) => observed(state)))
  expect(restored(Text, ['[["text"],"long"]', '["er",[]]'])).toBe("longer")
})

describe("a state that does not fit is refused with its path", () => {
  const seat = Schema.Struct({ guest: Schema.String })
  const tagged = Schema.Union([Schema.TaggedStruct("A", { n: Schema.Int }), Schema.TaggedStruct("B", {})])
  class Regular extends Guest {}
  const cycle: Array<unknown> = []
  cycle.push(cycle)
  const chain: AnySchema = Schema.Array(Schema.suspend(() => chain))

  test.for<readonly [message: string, AnySchema, unknown]>([
    ['state["1A"].paid: the Schema has no such field', Schema.Record(Schema.String, seat), {
      "1A": { guest: "", paid: 1 }
    }],
    ["state[0].guest: the field is missing", Schema.Array(seat), [{}]],
    ["state.a.guest: Expected string", Schema.HashMap(Schema.String, seat), HashMap.make(["a", { guest: 1 }])],
    ["state.value.paid: the Schema has no such", Schema.Option(seat), Option.some({ guest: "", paid: 1 })],
    ["state.paid: the Schema has no such field", Schema.NullOr(seat), { guest: "", paid: 1 }],
    ["state.paid: the Schema has no such field", Guest, Object.assign(new Guest({ name: "" }), { paid: 1 })],
    ["state: Expected no excess property", Schema.OptionFromNullOr(seat), Option.some({ guest: "", paid: 1 })],
    ["state.n: Expected an integer", tagged, { _tag: "A", n: 0.5 }],
    ["state: expected a member of the union", tagged, { _tag: "C" }],
    ["state.b: the Schema has no such field", Schema.Record(Schema.TemplateLiteral(["a", Schema.String]), seat), {
      b: 1
    }],
    ["state: expected a plain object, got an instance of Map", Schema.Record(Schema.String, seat), new Map()],
    ["state: expected Guest, got an instance of Object", Guest, { name: "" }],
    ["state: expected Guest itself, got an instance of Regular", Guest, new Regular({ name: "" })],
    ["state: expected a valid Date", Schema.Date, new Date(NaN)],
    ["state.at: expected plain data", Schema.Any, { at: new Date(0) }],
    ["state: expected plain data", Schema.instanceOf(WeakMap), new WeakMap()],
    ["state: expected a value that can be stored", Schema.Symbol, Symbol.iterator],
    ["state: the key Symbol(k) cannot be stored", seat, { guest: "", [Symbol("k")]: 1 }],
    ["state: expected a length of at most 1, got 2", Schema.Tuple([Schema.Int]), [1, 2]],
    ["state: Expected a value with a length of at most 1", Schema.Array(Schema.Int).check(Schema.isMaxLength(1)), [
      1,
      2
    ]],
    ["state: the array has a hole at 0", Schema.Array(Schema.Unknown), Object.assign([], { 1: 1 })],
    // JSON turns NaN into null, so no server could start from this snapshot.
    ["state: its encoded form cannot be decoded", Schema.fromJsonString(Schema.Number), NaN],
    ["state: it is nested more than 100 levels", Schema.OptionFromNullOr(chain), Option.some(nested(101))],
    ["...: the value contains itself", Schema.Unknown, cycle]
  ])("%s", ([message, schema, state]) => {
    expect(() => stored(schema, state)).toThrow(message)
    expect(() => stored(schema, state)).toThrow(/^the state does not fit its Schema at state.*$/)
    expect(digest(schema, state)).toBe(digest(schema, state))
  })
})

describe("another version of the Schema", () => {
  const { Int, String: Text, Struct, Union } = Schema
  const [a, ab] = [Struct({ a: Int }), Struct({ a: Int, b: Int })]
  const withDefault = Struct({ a: Int, b: Int.pipe(Schema.withDecodingDefaultKey(Effect.succeed(7))) })

  test.for<readonly [string, before: AnySchema, after: AnySchema, state: unknown, expected?: unknown]>([
    ["gives a new field its default", a, withDefault, { a: 1 }, { a: 1, b: 7 }],
    ["keeps a value that has a default", ab, withDefault, { a: 1, b: 2 }],
    ["may widen a type", a, Schema.NullOr(Struct({ a: Union([Text, Int]) })), { a: 1 }],
    ["may narrow a type", Schema.NullOr(a), a, { a: 1 }],
    ["may add a member to a union", Union([a, ab]), Union([Struct({}), a, ab]), { a: 1, b: 2 }],
    ["may add a field to a member", Union([Guest, a]), Union([Guest, withDefault]), { a: 1 }, { a: 1, b: 7 }],
    ["may turn a struct into a class", Struct({ name: Text }), Guest, { name: "a" }, new Guest({ name: "a" })],
    [
      "may turn a Map into a HashMap",
      Schema.ReadonlyMap(Int, Int),
      Schema.HashMap(Int, Int),
      new Map([[1, 2]]),
      HashMap.make([1, 2])
    ]
  ])("%s", ([, before, after, state, expected = state]) => {
    expect(observed(restored(after, stored(before, state)))).toEqual(observed(expected))
  })

  test.for<readonly [string, wrap: (fields: Schema.Struct<any>) => any, state: (value: any) => unknown]>([
    ["a struct", (fields) => fields, (value) => value],
    ["a union", (fields) => Union([Guest, fields, Schema.Date]), (value) => value],
    ["an Option", Schema.Option, Option.some],
    ["a transformation", Schema.OptionFromNullOr, Option.some],
    ["a JSON string", Schema.fromJsonString, (value) => value],
    [
      "a default",
      (fields) => Struct({ x: fields.pipe(Schema.withDecodingDefaultKey(Effect.succeed({ a: 0 }))) }),
      (x) => ({ x })
    ]
  ])("refuses an unknown field of %s by its name, unless it may be dropped", ([, wrap, state]) => {
    const lines = stored(wrap(Struct({ a: Int, gone: Int })), state({ a: 1, gone: 2 }))
    expect(() => restored(wrap(a), lines)).toThrow("gone")
    expect(completed(stateCodec(wrap(a)).restore(lines, () => true))).toEqual(state({ a: 1 }))
  })

  test("refuses an unknown field of a class by its name", () => {
    const lines = stored(Struct({ name: Text, gone: Int }), { name: "a", gone: 1 })
    expect(() => restored(Guest, lines)).toThrow("state.gone: the Schema has no such field")
  })

  test("refuses a stored state that does not fit it", () => {
    expect(() => restored(ab, stored(a, { a: 1 })))
      .toThrow("the stored state does not fit its Schema at state.b: the field is missing")
    expect(() => restored(Schema.Record(Int, Int), stored(a, { a: 1 }))).toThrow("state.a: the key does not fit")
    expect(() => restored(Schema.Array(Int), stored(a, { a: 1 }))).toThrow(
      "expected a stored array, got a stored object"
    )
  })
})

describe("a large state", () => {
  const size = 10_000
  const numbers = Array.from({ length: size }, (_, n) => n)
  const entries = numbers.map((n) => [`k${n}`, n] as const)
  let checks = 0
  const counted = Schema.Number.check(Schema.makeFilter(() => ++checks > 0))
  const list = Schema.Array(counted)
  class Shelf extends Schema.Class<Shelf>("Shelf")({ list }) {}
  const shelf = new Shelf({ list: numbers })
  interface Link {
    readonly n: number
    readonly next: Link | null
  }
  const link: Schema.Codec<Link> = Schema.Struct({ n: counted, next: Schema.NullOr(Schema.suspend(() => link)) })

  /** The most values that one slice handles. */
  const longest = (work: Iterable<unknown>): number => {
    const counts = [checks, ...Array.from(work, () => checks), checks]
    expect(counts.at(-1)! - counts[0]!).toBeGreaterThanOrEqual(size)
    return Math.max(...counts.slice(1).map((count, n) => count - counts[n]!))
  }

  test.for<readonly [string, AnySchema, unknown]>([
    ["a record", Schema.Record(Schema.String, counted), Object.fromEntries(entries)],
    ["a Map", Schema.ReadonlyMap(Schema.String, counted), new Map(entries)],
    ["a HashMap", Schema.HashMap(Schema.String, counted), HashMap.fromIterable(entries)],
    ["a HashSet", Schema.HashSet(counted), HashSet.fromIterable(numbers)],
    ["a class in an Option", Schema.Option(Shelf), Option.some(shelf)],
    ["a choice of members", Schema.Union([Schema.Tuple([list, Schema.Int]), Schema.Tuple([list, Schema.Null])]), [
      numbers,
      null
    ]],
    ["a default", Schema.Struct({ list: list.pipe(Schema.withDecodingDefaultKey(Effect.succeed([]))) }), {
      list: numbers
    }],
    [
      "a class with a default",
      Schema.Struct({ shelf: Shelf.pipe(Schema.withDecodingDefault(Effect.succeed({ list: [] }))) }),
      { shelf }
    ],
    ["a linked list", link, numbers.reduce<Link | null>((next, n) => ({ n, next }), null)]
  ])("is handled in slices: %s", ([, schema, state]) => {
    const codec = stateCodec(schema)
    const lines = stored(schema, state)
    for (const work of [codec.parts(state), codec.digest(state), codec.restore(lines)])
      expect(longest(work)).toBeLessThanOrEqual(1000)
    expect(stored(schema, restored(schema, lines)).join()).toBe(lines.join())
  })

  test("of nested unions without tags takes no exponential work", () => {
    const next = Schema.suspend((): AnySchema => nested)
    const nested: AnySchema = Schema.Union([Schema.Tuple([counted, next]), Schema.Array(Schema.Null)])
    const before = checks
    stored(nested, numbers.slice(0, 16).reduce<unknown>((rest, n) => [n, rest], []))
    expect(checks - before).toBeLessThan(16 * 16)
  })

  test("splits a long string into short lines, also within a surrogate pair", () => {
    const long = `a${"😀".repeat(50_000)}`
    const lines = stored(Schema.String, long)
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(40_000)
    expect(restored(Schema.String, lines) === long).toBe(true)
  })

  test("is restored from exactly its own lines, and is refused if one is missing", () => {
    for (let length = 996; length <= 1001; length++) {
      const lines = stored(list, numbers.slice(0, length))
      const rest = [...lines, "more"].values()
      expect(restored(list, rest)).toHaveLength(length)
      expect([...rest]).toEqual(["more"])
      expect(() => restored(list, lines.slice(0, -1))).toThrow("the stored state is incomplete")
    }
  })
})
