import type * as api from "../engine/api.ts"

/** The project's functions, linked to the rules in force. */
export type Engine = typeof api

/**
 * Asks the rules a question while drawing. An edited rule may throw: its action then stays on offer, and the error
 * appears when the action is taken.
 */
export const unlessThrown = <A>(ask: () => A, otherwise: A): A => {
  try {
    return ask()
  } catch {
    return otherwise
  }
}
