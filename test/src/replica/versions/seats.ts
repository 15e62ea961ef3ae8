/** Two versions of a machine. The second adds a command, a field of the first command, and a field of the state. */
import * as Effect from "effect/Effect"
import * as Schema from "effect/Schema"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"

const Seats = Schema.Record(Schema.String, Schema.String)

const Book = Schema.TaggedStruct("book", { seat: Schema.String })

export const v1 = defineMachine({
  name: "seats",
  version: 1,
  state: Schema.Struct({ seats: Seats }),
  command: Book,
  initial: { seats: {} },
  apply: (state, { seat }, { version }) => [{ seats: { ...state.seats, [seat]: "guest" } }, version]
})

export const v2 = defineMachine({
  name: "seats",
  version: 2,
  oldestVersion: 1,
  state: Schema.Struct({ seats: Seats, booked: Schema.Int.pipe(Schema.withDecodingDefaultKey(Effect.succeed(0))) }),
  command: Schema.Union([
    Schema.Struct({ ...Book.fields, guest: Schema.optionalKey(Schema.String) }),
    Schema.TaggedStruct("clear", {})
  ]),
  initial: { seats: {}, booked: 0 },
  apply: (state, command, { version }) => {
    if (command._tag === "clear") return [{ ...state, seats: {} }, version]
    const seats = { ...state.seats, [command.seat]: command.guest ?? "guest" }
    return [{ seats, booked: state.booked + (version >= 2 ? 1 : 0) }, version]
  }
})

export const book = (seat: string) => ({ _tag: "book", seat }) as const

export const clear = { _tag: "clear" } as const
