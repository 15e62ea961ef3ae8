// An upgrade with all six type arguments written out.
import * as Schema from "effect/Schema"
import { defineMachine } from "lockstep/replica"

const first = defineMachine<number, string, number>({
  name: "letters",
  version: 1,
  state: Schema.Int,
  command: Schema.String,
  initial: 0,
  apply: (count, word) => [count + word.length, count]
})

export const second = defineMachine<string, string, number, number, [], string>({
  name: "letters",
  version: 2,
  previous: first,
  migrate: (count) => "?".repeat(count),
  state: Schema.String,
  command: Schema.String,
  initial: "",
  apply: (text, word) => [text + word, text.length]
})
