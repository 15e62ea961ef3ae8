// A model without the regularities of a data type, for the searches that must suit every model. A call keeps some states
// and changes others, and its output tells only a little about the state.
import { sequential } from "../../../tools/linearizability/models/sequential.ts"
import { Random } from "../../../tools/support/Random.ts"
import type { Vocabulary } from "./randomHistories.ts"

const STATES = 5
/** The calls of one style of history. */
const CALLS = 8

const fixed = new Random(1)
/** The next state and the output, by call and state. */
const table = Array.from(
  { length: 6 * CALLS },
  () =>
    Array.from(
      { length: STATES },
      (_, state) => [fixed.percent(35) ? state : fixed.below(STATES), fixed.below(3)] as const
    )
)

export const automaton: Vocabulary<number> = {
  model: sequential(0, { call: (state, n: number) => table[n]![state]! }, { name: "automaton" }),
  call: (state, _client, _random, value, style) => {
    const n = style * CALLS + value() % CALLS
    return { op: "call", value: n, output: table[n]![state]![1] }
  },
  wrong: (_, random) => random.below(3)
}
