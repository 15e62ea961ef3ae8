// The assertion for any test runner. The matcher for vitest wraps it.
import type { History, Operation } from "../history/History.ts"
import type { Model } from "../history/Model.ts"
import { judge } from "./judge.ts"
import type { JudgeOptions } from "./judge.ts"

/** A history is not linearizable. The message has the explanation. The property also throws it for an undecided run. */
export class NotLinearizable extends Error {
  override readonly name = "NotLinearizable"
}

/** A history proves nothing, or its check ran out of time or memory. */
export class Undecided extends Error {
  override readonly name = "Undecided"
}

/** The error for a history whose verdict is not the expected one, or `undefined`. */
export const errorUnless = (
  expected: "ok" | "illegal",
  history: History | ReadonlyArray<Operation>,
  model: Model,
  options?: JudgeOptions
): Error | undefined => {
  const { errors, failure, operations, verdict } = judge(history, model, options)
  if (verdict === expected) return undefined
  if (verdict === "ok") return new Error(`the history of ${operations} operations is linearizable for ${model.name}`)
  if (verdict === "illegal") return new NotLinearizable(failure())
  return new Undecided(failure(), errors.size === 0 ? {} : { cause: [...errors.values()].at(-1) })
}

/**
 * Throws `NotLinearizable` if the history is not linearizable for `model`. Throws `Undecided` if time or memory runs out,
 * or if the history proves nothing, for example because every read has thrown.
 */
export const assertLinearizable = (
  history: History | ReadonlyArray<Operation>,
  model: Model,
  options?: JudgeOptions
): void => {
  const error = errorUnless("ok", history, model, options)
  if (error !== undefined) throw error
}
