// Counts the operations of a history by outcome.
import { APPLIED, FAILED } from "./History.ts"
import type { History } from "./History.ts"

/** Jepsen's `:ok`, `:fail` and `:info`. An operation without a completion is unknown. */
export interface Outcomes {
  readonly succeeded: number
  readonly failed: number
  readonly unknown: number
}

/**
 * A compare-and-set that answered false counts as failed. `nilReads` reads succeeded, although the history has them as
 * unknown because their answer of nil may mean anything.
 */
export const outcomesOf = (history: History, nilReads: number = 0): Outcomes => {
  const { length, opNames, ops, outputs, returns, texts } = history
  const cas = opNames.indexOf("cas")
  const no = cas === -1 ? -1 : texts.of(false)
  let [failed, unknown] = [0, 0 - nilReads]
  for (let row = 0; row < length; row++) {
    if (returns[row]! >= APPLIED) unknown++
    else if (returns[row] === FAILED || (ops[row] === cas && outputs[row] === no)) failed++
  }
  return { succeeded: length - failed - unknown, failed, unknown }
}

/** Why a history is undecided although it is legal: an object that ignores all updates would pass. */
export const NO_UPDATE = "no update succeeded or was seen by a read, so there is nothing to check"
