import * as Effect from "effect/Effect"
import * as Hash from "effect/Hash"
import * as Schema from "effect/Schema"
import { expect, it } from "vitest"
import { AnyData } from "../../../../src/replica/state/AnyData.ts"
import { unstableKeysOf, unstableKeysText } from "../../../../src/replica/state/unstableKeys.ts"

const fields = { row: Schema.String }
class Seat extends Schema.Class<Seat>("Seat")(fields) {}
class Tagged extends Schema.TaggedClass<Tagged>()("Tagged", fields) {}
class Refusal extends Schema.TaggedError<Refusal>()("Refusal", fields) {}
class Hall extends Schema.Class<Hall>("Hall")({ taken: Schema.HashSet(Seat) }) {}
class Hashed extends Schema.Class<Hashed>("Hashed")({ seat: Seat }) {
  [Hash.symbol](): number {
    return Hash.string(this.seat.row)
  }
}
class Picky extends Schema.Class<Picky>("Picky")(fields) {
  readonly length = this.row.length
}

const seats = Schema.HashSet(Seat)
const Tree: Schema.Top = Schema.Struct({ children: Schema.Array(Schema.suspend(() => Tree)), seat: Seat })
const endless = (): Schema.Top => Schema.Struct({ left: Schema.suspend(endless), right: Schema.suspend(endless) })

const found = (state: Schema.Top): ReadonlyArray<string> =>
  unstableKeysOf(state).map(({ isCertain, path, type }) => `${path} ${type}${isCertain ? "" : "?"}`)

it.each<[string, Schema.Top, string]>([
  ["a class", Seat, "Seat"],
  ["a tagged class", Tagged, "Tagged"],
  ["an error class", Refusal, "Refusal"],
  ["an Error", Schema.ErrorInstance(), "Error"],
  ["a URL", Schema.URL, "URL"],
  ["a URL that is stored as a string", Schema.URLFromString, "URL"],
  ["a class in a Struct", Schema.Struct({ seat: Schema.optional(Seat) }), "Seat"],
  ["a class in a Union", Schema.Union([Schema.String, Seat]), "Seat"],
  ["a class in a Tuple and an Option", Schema.Tuple([Schema.Option(Seat)]), "Seat"],
  ["a class in the values of a HashMap", Schema.HashMap(Schema.String, Seat), "Seat"],
  ["a class in a recursive Schema", Schema.suspend(() => Tree), "Seat"]
])("%s is an unstable key", (_, key, type) => {
  expect(found(Schema.HashMap(key, Schema.String))).toEqual([`state ${type}`])
  expect(found(Schema.HashSet(key))).toEqual([`state ${type}`])
})

it("each collection is named by its path", () => {
  const state = Schema.Struct({
    own: seats,
    "by day": Schema.Record(Schema.String, Schema.NullOr(seats)),
    halls: Schema.HashMap(Schema.String, Hall),
    added: seats.pipe(Schema.withDecodingDefaultKey(Effect.die("unused"))),
    tree: Schema.suspend(() => Tree),
    trees: Schema.HashSet(Tree)
  })
  expect(found(state).toSorted()).toEqual([
    "state.added Seat",
    "state.halls[*].taken Seat",
    "state.own Seat",
    "state.trees Seat",
    'state["by day"][*] Seat'
  ])
  expect(unstableKeysText(unstableKeysOf(Hall))).toMatch(/state.taken \(a HashSet keyed by Seat\).*Schema.Struct/)
})

it.each<[string, Schema.Top]>([
  ["a class in a value", Schema.HashMap(Schema.Struct(fields), Seat)],
  ["a class in the key of a Map", Schema.ReadonlyMap(Seat, Schema.String)],
  ["a class with its own hash", Schema.HashSet(Hashed)],
  ["Effect's data types", Schema.HashSet(Schema.Tuple([AnyData, Schema.Duration, Schema.DateTimeUtc]))],
  ["an endless Schema", Schema.HashSet(endless())]
])("%s is stable", (_, state) => expect(found(state)).toEqual([]))

it("a transformation or a custom constructor leaves a doubt", () => {
  expect(found(Schema.fromJsonString(Schema.toCodecJson(seats)))).toEqual(["state Seat?"])
  expect(found(Schema.HashSet(Picky))).toEqual(["state Picky?"])
})
