/** A copy of a machine, which keeps that machine's `migrate`. */
import { HashMap, Schema } from "effect"
import { defineMachine } from "lockstep/replica"
import { votes } from "./votes.js"

const total = defineMachine({
  name: "votes",
  version: 2,
  previous: votes,
  migrate: HashMap.size,
  state: Schema.Int,
  command: Schema.String,
  initial: 0,
  apply: (sum) => [sum + 1, sum + 1]
})

export const renumbered = defineMachine({ ...total, version: 3, previous: votes })
