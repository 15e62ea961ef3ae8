/** The line of TLA+ at which reading or evaluation has failed. The error itself keeps its class and message. */
import { Untranslatable } from "../tla/index.ts"
import type { Place } from "../tla/index.ts"

export interface Fault extends Place {
  readonly reason: string
}

const faults = new WeakMap<Error, Fault>()

/** `undefined`: the error did not arise in a line of TLA+. */
export const faultOf = (error: Error): Fault | undefined =>
  error instanceof Untranslatable && error.file !== "" ? error : faults.get(error)

/** Records the innermost expression that an error leaves, and returns the error. */
export const located = (error: Error, file: string, line: number): Error => {
  if (!faults.has(error)) faults.set(error, { file, line, reason: error.message })
  return error
}
