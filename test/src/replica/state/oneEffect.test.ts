// test/package tries a real second copy of Effect.
import * as Schema from "effect/Schema"
import { expect, test } from "vitest"
import { foreignSchema } from "../../../../src/replica/state/oneEffect.ts"

test("a Schema counts as from another copy of Effect only if its classes differ from Lockstep's", () => {
  class Guest extends Schema.Class<Guest>("Guest")({ name: Schema.String }) {}
  for (const schema of [Schema.String, Guest, Schema.suspend(() => Guest), Schema.optional(Schema.Date)])
    expect(foreignSchema(schema)).toBeUndefined()
  expect(foreignSchema({ ast: { ...Schema.String.ast } })).toMatch(/npm install effect@\^4\.\d+\.\d+/)
})
