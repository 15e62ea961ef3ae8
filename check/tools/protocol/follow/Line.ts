/** A line of a log, and its validation. */
import { amount } from "../../pages/text.ts"
import { didYouMean, tagOf } from "../../support/fields.ts"
import { Observation } from "../seen/index.ts"
import type { Seen } from "../seen/index.ts"
import type { Description } from "../spec/index.ts"
import { ProtocolError, show } from "../values/index.ts"

/**
 * One step. Any field may be left out, and so may the last arguments. A line with neither action nor arguments is any
 * step, or none. A first line with the action `Init` describes the initial state.
 */
export interface Line {
  readonly action?: string | undefined
  readonly args?: ReadonlyArray<unknown> | undefined
  /** The state after the step, or a part of it. */
  readonly state?: Seen | undefined
}

/** The lines themselves, or an NDJSON file; "-" is the standard input. */
export type Log = string | URL | Iterable<Line> | AsyncIterable<Line>

/** A line whose form is valid. `place` is what messages call it. */
export interface Entry {
  readonly place: string
  readonly action: string | undefined
  readonly args: ReadonlyArray<unknown>
  readonly seen: Observation
}

export const lineFields: ReadonlyArray<string> = ["action", "args", "state"]

/** A promise is none. It has no fields, so it would fit any step and any state. */
const isRecord = (value: unknown): value is Seen => tagOf(value) === "Object" && !(Symbol.iterator in (value as object))

/** Refuses an action that the module doesn't define, or more arguments than it takes. */
export const requireAction = ({ actions }: Description, action: string, given: number, place: string): void => {
  const arities = actions.filter(({ name }) => name === action).map(({ parameters }) => parameters.length)
  if (arities.length === 0) {
    const names = [...new Set(actions.map(({ name }) => name))]
    const expected = names.length === 0 ? "" : `: expected ${names.join(", ")}`
    throw new ProtocolError(`${place}: ${show(action)} is not an action${expected}${didYouMean(action, names)}`)
  }
  const arity = Math.max(...arities)
  if (given > arity) {
    throw new ProtocolError(`${place}: ${action} has ${amount(arity, "argument")}, and the line gives ${given}`)
  }
}

/** A field that is `null` is absent, as many JSON encoders write it. */
export const entryOf = (line: unknown, place: string, module: Description, ignore: ReadonlyArray<string>): Entry => {
  const { variables } = module
  const bad = (reason: string) => new ProtocolError(`${place}: ${reason}`)
  if (!isRecord(line)) throw bad("expected one object on each line, with some of action, args and state")
  const unknown = Object.keys(line).find((field) => !lineFields.includes(field) && !ignore.includes(field))
  if (unknown !== undefined) {
    const advice = variables.includes(unknown) ? "variables belong in state" : "the option ignore skips other fields"
    throw bad(`unknown field ${show(unknown)}: expected action, args or state; ${advice}`)
  }
  const [action, args = [], state = {}] = lineFields.map((field) =>
    ignore.includes(field) ? undefined : line[field] ?? undefined
  )
  if (action !== undefined && typeof action !== "string") throw bad("action is not a string")
  if (!Array.isArray(args)) throw bad("args is not an array")
  if (!isRecord(state)) throw bad("state is not an object of variables")
  if (action !== undefined && action !== "Init") requireAction(module, action, args.length, place)
  return { place, action, args, seen: new Observation(state, variables, place) }
}
