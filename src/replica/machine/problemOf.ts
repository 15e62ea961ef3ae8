/** Checks the definition of a user's state machine. */
import * as Schema from "effect/Schema"
import { completed } from "../../raft/Machine.ts"
import { describe } from "./descriptions.ts"
import { maxInitialLength } from "./limits.ts"
import { reasonOf } from "./reasons.ts"
import type { AnyMachine, StateMachine } from "./StateMachine.ts"
import { foreignSchema } from "../state/oneEffect.ts"
import { stateCodec } from "../state/stateCodec.ts"

const namePattern = /^[A-Za-z0-9][\w.-]{0,62}$/

const schemaProblem = (schema: unknown): string | undefined => {
  if (!Schema.isSchema(schema)) return "must be an Effect Schema, from version 4 of effect"
  const foreign = foreignSchema(schema)
  if (foreign !== undefined) return foreign
  try {
    describe(schema)
    return undefined
  } catch (error) {
    return `has no JSON form: ${reasonOf(error)}`
  }
}

const initialProblem = <State>(schema: Schema.Codec<State, unknown>, initial: State): string | undefined => {
  try {
    const codec = stateCodec(schema)
    const parts = [...codec.parts(initial)]
    completed(codec.restore(parts))
    return parts.reduce((length, part) => length + part.length, 0) > maxInitialLength
      ? `initial has more than ${maxInitialLength} characters as JSON: load large data with commands`
      : undefined
  } catch (error) {
    return `initial cannot be stored: ${reasonOf(error)}`
  }
}

const migrationProblem = ({ migrate, name, previous, version }: AnyMachine): string | undefined => {
  if (previous === undefined) return migrate === undefined ? undefined : "migrate requires previous"
  if (previous?.name !== name || !(previous.version < version)) {
    return `previous must be the machine ${name} with a version below ${version}`
  }
  if (migrate !== undefined && (typeof migrate !== "function" || /Async|Generator/.test(migrate.constructor.name))) {
    return "migrate must be a synchronous function"
  }
  const problem = problemOf(previous)
  return problem && `previous: ${problem}`
}

/** Why the machine is not valid; `undefined` if it is. */
export const problemOf = <State, Command, Result>(
  machine: StateMachine<State, Command, Result>
): string | undefined => {
  if (typeof machine !== "object" || machine === null) return "the definition must be an object"
  const { apply, command, initial, name, oldestVersion = 1, result, state, version } = machine
  if (typeof name !== "string" || !namePattern.test(name)) {
    return "name must be 1 to 63 letters, digits, dots, hyphens or underscores, and begin with a letter or digit"
  }
  if (!Number.isSafeInteger(version) || version < 1) return "version must be a whole number from 1"
  if (!Number.isInteger(oldestVersion) || oldestVersion < 1 || oldestVersion > version) {
    return `oldestVersion must be a whole number from 1 to the machine's version, ${version}`
  }
  for (const [field, schema] of Object.entries({ state, command, ...result !== undefined && { result } })) {
    if (field === "command" && !Schema.isSchema(schema)) {
      return "command must be an Effect Schema, from version 4 of effect, or a Standard Schema given to defineMachine"
    }
    const reason = schemaProblem(schema)
    if (reason !== undefined) return `${field} ${reason}`
  }
  if (typeof apply !== "function") return "apply must be a function"
  if (/Async|Generator/.test(apply.constructor.name)) return "apply must be synchronous, and return [state, result]"
  return initialProblem(state, initial) ?? migrationProblem(machine)
}
