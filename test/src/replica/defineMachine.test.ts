import * as Schema from "effect/Schema"
import { expect, it } from "vitest"
import { defineMachine } from "../../../src/replica/defineMachine.ts"
import { maxInitialLength } from "../../../src/replica/machine/limits.ts"
import { counter, Site } from "./server/Site.ts"

const seats = defineMachine({
  name: "seats",
  version: 1,
  state: Schema.Record(Schema.String, Schema.String),
  command: Schema.Struct({ seat: Schema.String, guest: Schema.String }),
  initial: {},
  apply: (state, { guest, seat }) => seat in state ? [state, false] : [{ ...state, [seat]: guest }, true]
})

it("keeps the definition's initial state and apply", () => {
  const [state, result] = seats.apply(seats.initial, { seat: "1A", guest: "ada" }, { index: 1, time: 0, version: 1 })
  expect([state, result]).toEqual([{ "1A": "ada" }, true])
})

it.each<[string, object]>([
  ["name must be", { name: "my seats" }],
  ["name must be", { name: undefined }],
  ["version must be", { version: 0 }],
  ["version must be", { version: "1" }],
  ["state must be an Effect Schema, from version 4 of effect", { state: undefined }],
  ["command must be an Effect Schema", { command: { parse: () => {} } }],
  ["result must be an Effect Schema", { result: null }],
  ["command has no JSON form", { command: Schema.Struct({ [Symbol.for("seat")]: Schema.String }) }],
  ["apply must be a function", { apply: undefined }],
  ["apply must be synchronous", { apply: async () => {} }],
  ["initial cannot be stored: the state does not fit its Schema at state.a", { initial: { a: 1 } }],
  ["initial has more than", { initial: { a: "x".repeat(maxInitialLength + 1) } }]
])("refuses a definition with: %s", (reason, change) => {
  expect(() => defineMachine({ ...seats, ...change })).toThrow(`defineMachine: ${reason}`)
})

it("refuses a definition that is not an object", () => {
  expect(() => defineMachine(undefined as never)).toThrow("must be an object")
})

it("a start refuses an invalid copy of a machine, whose entries no server could read", async () => {
  const site = await Site.make()
  await expect(site.start({ data: "data" }, { ...counter, version: 1.5 }))
    .rejects.toMatchObject({ _tag: "StartError", message: "machine: version must be a whole number from 1" })
})
