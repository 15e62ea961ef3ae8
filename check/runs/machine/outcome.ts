/** One call of `apply`, and the comparison of two calls. */
import { reasonOf } from "../../../src/replica/machine/reasons.ts"
import { isError } from "../../../src/wire/errors.ts"
import { difference, show } from "./difference.ts"
import type { Difference } from "./difference.ts"
import { Finding } from "./Finding.ts"
import { usual, within } from "./surroundings.ts"

export type Outcome =
  | { readonly type: "returned"; readonly state: unknown; readonly result: unknown }
  | { readonly type: "threw"; readonly error: unknown }

/** `used` collects the clocks and sources of chance that the call reads. */
export const outcomeOf = (call: () => unknown, surroundings = usual, used = new Set<string>()): Outcome => {
  let pair: unknown
  try {
    pair = within(surroundings, used, call)
  } catch (error) {
    return { type: "threw", error }
  }
  if (Array.isArray(pair) && pair.length === 2) return { type: "returned", state: pair[0], result: pair[1] }
  // A rejection of the promise would end the process.
  if (pair instanceof Promise) pair.catch(() => {})
  const returned = pair instanceof Promise ? "a promise" : show(pair)
  throw new Finding("ReturnsPair", `apply returns ${returned}; it must return [state, result] synchronously`)
}

export const thrownText = (error: unknown): string => isError(error) ? `${error.name}: ${reasonOf(error)}` : show(error)

const described = (outcome: Outcome): string =>
  outcome.type === "threw" ? `the error ${show(reasonOf(outcome.error))}` : `the result ${show(outcome.result)}`

export const outcomeDifference = (left: Outcome, right: Outcome): Difference | undefined => {
  if (left.type === "returned" && right.type === "returned") {
    return difference(left.state, right.state, "state") ?? difference(left.result, right.result, "the result")
  }
  const isSame = left.type === "threw" && right.type === "threw" && reasonOf(left.error) === reasonOf(right.error)
  return isSame ? undefined : { path: "the outcome", left: described(left), right: described(right) }
}
