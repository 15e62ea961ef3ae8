/** An upgrade without `migrate`, which is correct only because no command has left the state null. */
import { Schema } from "effect"
import { defineMachine } from "lockstep/replica"

const motto = { name: "motto", command: Schema.String, initial: "" }

const first = defineMachine({
  ...motto,
  version: 1,
  state: Schema.NullOr(Schema.String),
  apply: (_, text) => [text, null]
})

export const second = defineMachine({
  ...motto,
  version: 2,
  previous: first,
  state: Schema.String,
  apply: (_, text) => [text, null]
})
