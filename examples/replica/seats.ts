/** Seat booking. A booking gets all of its seats or none, even if guests compete at different servers. */
import * as Schema from "effect/Schema"
import { defineMachine } from "lockstep/replica"

export const seats = defineMachine({
  name: "seats",
  version: 1,
  /** The guest of each booked seat. */
  state: Schema.ReadonlyMap(Schema.String, Schema.String),
  command: Schema.Union([
    Schema.Struct({ type: Schema.Literal("book"), seats: Schema.Array(Schema.String), guest: Schema.String }),
    Schema.Struct({ type: Schema.Literal("cancel"), guest: Schema.String })
  ]),
  initial: new Map(),
  apply: (booked, command) => {
    if (command.type === "cancel") {
      const kept = new Map([...booked].filter(([, guest]) => guest !== command.guest))
      return [kept, kept.size < booked.size]
    }
    if (command.seats.some((seat) => booked.has(seat))) return [booked, false]
    return [new Map([...booked, ...command.seats.map((seat) => [seat, command.guest] as const)]), true]
  }
})
