// The set of possible states of a model with choices. models/stateSets.ts builds such sets.
import { isObject } from "./keyOrder.ts"

/** The only field of a set. A set is JSON if its members are, and has at least two. */
export const MEMBERS = "$lockstep.oneOf"

export const isSet = (state: unknown): boolean => isObject(state) && state[MEMBERS] !== undefined

export const membersOf = <State>(state: State): ReadonlyArray<State> =>
  isSet(state) ? state[MEMBERS as never] as ReadonlyArray<State> : [state]
