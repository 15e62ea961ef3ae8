/** The inferred types of machines. Only the type checker reads this file. */
import * as Schema from "effect/Schema"
import { defineMachine } from "lockstep/replica"
import type { StateMachine } from "lockstep/replica"
import { z } from "zod"

type Same<A, B> = 0 extends 1 & A ? false : [A, B] extends [B, A] ? true : false
type ResultOf<M> = M extends StateMachine<any, any, infer Result> ? Result : never

const sum = { name: "sum", version: 1, state: Schema.Number, command: Schema.Number, initial: 0 }

const list = defineMachine({
  name: "list",
  version: 1,
  state: Schema.Array(Schema.String),
  command: Schema.NullOr(Schema.String),
  initial: [],
  apply: (items, item) => {
    if (item === null) return [[], items.length]
    return [[...items, item], { added: item }]
  }
})
true satisfies Same<ResultOf<typeof list>, number | { added: string }>

const next = defineMachine({
  ...sum,
  state: Schema.Struct({ mode: Schema.Literals(["new", "used"]), total: Schema.Number }),
  initial: { mode: "new", total: 0 },
  command: z.object({ n: z.number() }),
  previous: list,
  migrate: (old) => {
    true satisfies Same<typeof old, ReadonlyArray<string>>
    return { mode: "new", total: old.length }
  },
  apply: (state, command) => {
    true satisfies Same<typeof command, { n: number }>
    if (command.n < 0) return [state, { error: "negative" }]
    return [{ mode: "used", total: command.n }, { total: command.n }]
  }
})
true satisfies Same<ResultOf<typeof next>, { error: string } | { total: number }>

const flag = defineMachine({ ...sum, apply: (state, n) => n > 0 ? [state, true] : [state, false] })
true satisfies Same<ResultOf<typeof flag>, boolean>

const seats = defineMachine({
  name: "seats",
  version: 1,
  state: Schema.Record(Schema.String, Schema.String),
  command: Schema.Struct({ seat: Schema.String, guest: Schema.String }),
  initial: {},
  apply: (state, { guest, seat }) => seat in state ? [state, false] : [{ ...state, [seat]: guest }, true]
})
const seated = seats.apply(seats.initial, { seat: "1A", guest: "ada" }, { index: 1, time: 0, version: 1 })
true satisfies Same<typeof seated[0], { readonly [seat: string]: string }>
true satisfies Same<typeof seated[1], boolean>

const word = defineMachine({
  ...sum,
  result: Schema.Literals(["yes", "no"]),
  apply: (state) => [state, "yes" as const]
})
true satisfies Same<ResultOf<typeof word>, "yes" | "no">

defineMachine<number, number, string | null>({ ...sum, apply: (state) => [state, null] })

export const generic = <A>(result: A): StateMachine<number, number, A> =>
  defineMachine({ ...sum, apply: (state) => [state, result] })

// @ts-expect-error The state has another type.
defineMachine({ ...sum, apply: (state, n) => n > 0 ? ["text", 1] : [state, {}] })

// @ts-expect-error The result does not fit its Schema.
defineMachine({ ...sum, result: Schema.Number, apply: (state, n) => n > 0 ? [state, 1] : [state, "text"] })
