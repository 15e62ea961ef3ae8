/** A machine that numbers the commands in the order of their effect, and the check that each took effect once. */
import * as Schema from "effect/Schema"
import { defineMachine } from "../../../src/replica/defineMachine.ts"

const State = Schema.Struct({ applied: Schema.Number, digest: Schema.Number })
export type Tickets = typeof State.Type

/** The digest depends on every command, and on their order. The machine has no deduplication of its own. */
export const tickets = defineMachine({
  name: "tickets",
  version: 1,
  state: State,
  command: Schema.Number,
  initial: { applied: 0, digest: 0 },
  apply: (state, command) => [after(state, command), state.applied]
})

const after = ({ applied, digest }: Tickets, command: number): Tickets => ({
  applied: applied + 1,
  digest: (digest * 48_271 + command + 1) % (2 ** 31 - 1)
})

/** `replies[n]` is the ticket of command `n`. The result is empty if each server applied each command exactly once. */
export const violationsOf = (
  replies: ReadonlyArray<number>,
  states: ReadonlyMap<string, Tickets>
): ReadonlyArray<string> => {
  const order = [...replies.keys()].toSorted((a, b) => replies[a]! - replies[b]!)
  const wrong = order.findIndex((command, ticket) => replies[command] !== ticket)
  const expected = order.reduce((state, command) => after(state, command), tickets.initial)
  return [
    ...wrong < 0 ? [] : [`command ${order[wrong]} has ticket ${replies[order[wrong]!]}, but ticket ${wrong} was next`],
    ...[...states].flatMap(([id, { applied, digest }]) =>
      applied !== expected.applied
        ? [`${id} applied ${applied} commands, not ${expected.applied}`]
        : digest === expected.digest
        ? []
        : [`${id} applied other commands, or in another order, than the replies say`]
    )
  ]
}
