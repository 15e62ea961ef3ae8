import * as HashMap from "effect/HashMap"
import * as Option from "effect/Option"
import * as Schema from "effect/Schema"
import { expect, it } from "vitest"
import { textCodec } from "../../../../src/replica/machine/commands.ts"
import { describe, judgeBy } from "../../../../src/replica/machine/descriptions.ts"

interface Tree {
  readonly children: ReadonlyArray<Tree>
}

const Tree: Schema.Codec<Tree> = Schema.Struct({ children: Schema.Array(Schema.suspend(() => Tree)) })

class Seat extends Schema.Class<Seat>("Seat")({ row: Schema.Int }) {}

const Tagged = Schema.TaggedUnion({ book: { seat: Schema.String }, clear: {} })

/** A Schema, a value of it, and JSON that only a later Schema would accept. */
const cases: ReadonlyArray<readonly [string, Schema.Codec<unknown, unknown>, unknown, unknown]> = [
  ["a new command", Tagged, { _tag: "clear" }, { _tag: "cancel" }],
  ["a new field", Tagged, { _tag: "book", seat: "1A" }, { _tag: "book", seat: "1A", guest: "ada" }],
  ["a field that becomes optional", Tagged, { _tag: "book", seat: "" }, { _tag: "book" }],
  ["a new literal", Schema.Literals(["red", "green"]), "red", "blue"],
  ["a wider range", Schema.Int.check(Schema.isBetween({ minimum: 1, maximum: 9 })), 9, 10],
  ["a fraction", Schema.Int, 1, 1.5],
  ["a longer text", Schema.String.check(Schema.isMaxLength(2)), "ab", "abc"],
  ["a wider pattern", Schema.String.check(Schema.isPattern(/^\d[A-F]$/u)), "1A", "1K"],
  ["a longer tuple", Schema.Tuple([Schema.Number]), [Infinity], [1, 2]],
  ["a field of a class", Schema.Option(Seat), Option.some(new Seat({ row: 1 })), {
    _tag: "Some",
    value: { row: 1, aisle: true }
  }],
  ["a field deep in a tree", Tree, { children: [{ children: [] }] }, { children: [{ children: [], name: "" }] }],
  ["a value of a map", Schema.HashMap(Schema.Date, Schema.BigInt), HashMap.make([new Date(0), 1n]), [["", true]]],
  ["a value of a record", Schema.Record(Schema.String, Schema.UndefinedOr(Schema.Int)), { a: undefined }, { a: "" }],
  ["a field beside an empty one", Schema.Struct({ a: Schema.Struct({}) }), { a: {} }, { a: {}, b: 1 }],
  ["a field beside any JSON", Schema.Struct({ a: Schema.Json }), { a: { b: [null] } }, { a: 1, b: 1 }]
]

it.each(cases)("a Schema's description accepts its commands, and refuses %s", (_, schema, value, later) => {
  const judge = judgeBy(describe(schema))
  expect(judge(textCodec(schema).encode(value))).toBeUndefined()
  expect(judge(JSON.stringify(later))).toMatch(/Expected|Missing/)
})

it("a description that cannot be read accepts nothing", () => {
  expect(judgeBy("{")("1")).toContain("cannot be read")
})
