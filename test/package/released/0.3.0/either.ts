/** Machines that upgrade either of two deployed machines. */
import { Schema } from "effect"
import { defineMachine } from "lockstep/replica"

declare const isStaging: boolean

const sum = { name: "sum", version: 1, state: Schema.Int, command: Schema.Int, initial: 0 }
const plain = defineMachine({ ...sum, apply: (total, n) => [total + n, total] })
const worded = defineMachine({ ...sum, apply: (total, n) => [total + n, "added"] })
const resettable = defineMachine({
  ...sum,
  command: Schema.NullOr(Schema.Int),
  apply: (total, n) => [n === null ? 0 : total + n, total]
})

export const afterEitherResult = defineMachine({
  ...sum,
  version: 2,
  previous: isStaging ? worded : plain,
  apply: (total, n): [number, number | string] => [total + n, total]
})

export const afterEitherCommand = defineMachine({
  ...resettable,
  version: 2,
  previous: isStaging ? resettable : plain
})
