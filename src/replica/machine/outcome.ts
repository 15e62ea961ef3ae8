/** Runs a user's `apply`. Whatever goes wrong in it becomes the command's response, and the state stays. */
import type { ApplyContext, StateMachine } from "./StateMachine.ts"
import { guardingBytes } from "../state/bytes.ts"
import { freeze, isChangeInPlace } from "../state/freeze.ts"
import { messageOf } from "./reasons.ts"
import { failed, succeeded } from "./responses.ts"

export interface Outcome<State> {
  readonly data: State
  readonly response: string
  /** Present if the command has failed. */
  readonly thrown?: unknown
}

const checkPair = (returned: unknown): void => {
  const isPair = Array.isArray(returned) && returned.length === 2
  const promises = (isPair ? returned : [returned]).filter((part) => part instanceof Promise)
  if (promises.length === 0) {
    if (isPair) return
    throw new TypeError("apply must return a pair: [state, result]")
  }
  // An unhandled rejection would end the process, on every server and at every replay.
  for (const promise of promises) promise.catch(() => {})
  throw new TypeError("apply returned a promise: it must be synchronous, and return [state, result]")
}

const explain = (thrown: unknown): string =>
  isChangeInPlace(thrown)
    ? `apply changed its state in place, and must return a copy instead: ${messageOf(thrown)}`
    : messageOf(thrown)

export const outcomeOf = <State, Command, Result>(
  machine: StateMachine<State, Command, Result>,
  state: State,
  command: Command,
  context: ApplyContext,
  guardsBytes: boolean
): Outcome<State> => {
  const { version } = context
  const call = (): readonly [State, Result] => {
    const returned = machine.apply(state, command, context)
    checkPair(returned)
    return returned
  }
  try {
    const returned = guardsBytes ? guardingBytes(state, call) : call()
    return { response: succeeded(machine, version, returned[1]), data: freeze(returned[0], state) }
  } catch (thrown) {
    return { response: failed(version, explain(thrown)), data: state, thrown }
  }
}
