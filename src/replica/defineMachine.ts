/** A user's state machine: its definition, and the checks of that definition. */
import * as Schema from "effect/Schema"
import { completed } from "../raft/Machine.ts"
import { maxInitialLength } from "./machine/limits.ts"
import { reasonOf } from "./machine/reasons.ts"
import { foreignSchema } from "./state/oneEffect.ts"
import { stateCodec } from "./state/stateCodec.ts"

/** What `apply` may know beside the state and the command. It is the same on every server. */
export interface ApplyContext {
  /** The index of the command's log entry. */
  readonly index: number
  /** Log time in milliseconds. It starts at 0, never falls, and stands still while no server runs. */
  readonly time: number
  /** The group's version at this entry. It is below the machine's until all members run the machine's. */
  readonly version: number
}

export interface StateMachine<State, Command, Result> {
  /** A data directory and a group belong to one name. */
  readonly name: string
  /** A whole number from 1. A server stops if its group has moved to a higher one. */
  readonly version: number
  readonly state: Schema.Codec<State, unknown>
  readonly command: Schema.Codec<Command, unknown>
  /** Without this Schema, a result must be JSON or `undefined`. */
  readonly result?: Schema.Codec<Result, unknown>
  /** The state of a new group. The first leader's counts, and a later change has no effect on that group. */
  readonly initial: State
  /** Returns the next state and the result. It must be deterministic and synchronous, and change nothing in place. */
  readonly apply: (state: State, command: Command, context: ApplyContext) => readonly [State, Result]
}

/** The Schemas alone determine the types of states and commands. */
export interface MachineDefinition<State, Command, Result>
  extends Omit<StateMachine<State, Command, Result>, "apply" | "initial">
{
  readonly initial: NoInfer<State>
  readonly apply: (
    state: NoInfer<State>,
    command: NoInfer<Command>,
    context: ApplyContext
  ) => readonly [NoInfer<State>, Result]
}

const namePattern = /^[A-Za-z0-9][\w.-]{0,62}$/

const initialProblem = <State>(schema: Schema.Codec<State, unknown>, initial: State): string | undefined => {
  try {
    const codec = stateCodec(schema)
    const parts = [...codec.parts(initial)]
    completed(codec.restore(parts))
    return parts.reduce((length, part) => length + part.length, 0) > maxInitialLength
      ? `initial has more than ${maxInitialLength} characters as JSON: load large data with commands`
      : undefined
  } catch (error) {
    return `initial does not fit the state Schema: ${reasonOf(error)}`
  }
}

const problemOf = <State, Command, Result>(machine: StateMachine<State, Command, Result>): string | undefined => {
  const { apply, command, initial, name, result, state, version } = machine
  if (typeof name !== "string" || !namePattern.test(name)) {
    return "name must be 1 to 63 letters, digits, dots, hyphens or underscores, and begin with a letter or digit"
  }
  if (!Number.isSafeInteger(version) || version < 1) return "version must be a whole number from 1"
  for (const [field, schema] of Object.entries({ state, command, ...result !== undefined && { result } })) {
    const reason = Schema.isSchema(schema) ? foreignSchema(schema) : "must be an Effect Schema"
    if (reason !== undefined) return `${field} ${reason}`
  }
  if (typeof apply !== "function") return "apply must be a function"
  if (/Async|Generator/.test(apply.constructor.name)) return "apply must be synchronous, and return [state, result]"
  return initialProblem(state, initial)
}

/** Defines a state machine. Throws a `TypeError` if the definition is not valid. */
export const defineMachine = <State, Command, Result>(
  definition: MachineDefinition<State, Command, Result>
): StateMachine<State, Command, Result> => {
  const problem = typeof definition === "object" && definition !== null
    ? problemOf(definition)
    : "the definition must be an object"
  if (problem !== undefined) throw new TypeError(`defineMachine: ${problem}`)
  return Object.freeze({ ...definition })
}
