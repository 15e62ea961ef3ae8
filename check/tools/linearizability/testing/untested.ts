// The operations that a test called and never checked, such as a read whose every call has thrown.
import { decideLinearizability } from "../check/check.ts"
import type { CheckOptions } from "../check/check.ts"
import { Replies } from "../check/Replies.ts"
import type { History } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { operationsOf } from "./RecordedHistory.ts"

/**
 * The names of the operations that never returned, and that no other result was shown to need. `history` must be
 * linearizable. An operation is needed if the history is not linearizable without it, and that search may reach its limit.
 */
export const untestedIn = (
  history: History,
  model: Model,
  options: CheckOptions,
  deadline: number
): ReadonlyArray<string> => {
  const isNeeded = (name: string): boolean => {
    const others = operationsOf(history).filter(({ op }) => op !== name)
    const timeoutMs = deadline - performance.now()
    return decideLinearizability(others, model, { ...options, explanations: false, timeoutMs }).verdict === "illegal"
  }
  return [...Replies.of(history).unanswered.keys()].filter((name) => !isNeeded(name))
}

export const untestedReason = (names: ReadonlyArray<string>): string =>
  `${names.join(" and ")} never returned, and no other result was shown to need ${names.length === 1 ? "it" : "them"}`

/** For a history from a recorder: the last error of each operation's name, with the latest at the end. */
export const lastErrors = new WeakMap<History, ReadonlyMap<string, unknown>>()

/** `fetch` has the reason for its failure only in the error's cause. */
export const errorText = (error: unknown): string => {
  const { inspect, types } = process.getBuiltinModule("node:util")
  const textOf = (thrown: unknown): string => types.isNativeError(thrown) ? String(thrown) : inspect(thrown)
  const cause = (error as { cause?: unknown } | null | undefined)?.cause
  return cause === undefined ? textOf(error) : `${textOf(error)}: ${textOf(cause)}`
}
