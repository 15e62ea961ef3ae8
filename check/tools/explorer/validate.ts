/** Refuses a model or options of the wrong shape, which would otherwise leave a property unchecked. */
import { didYouMean, kinds, misspeltField, tagOf, wrongField } from "../support/fields.ts"
import type { Model } from "./Model.ts"

const { boolean, listener, nonNegative, object, signal, string } = kinds
const optionKinds = {
  signal,
  memory: nonNegative,
  processMemory: nonNegative,
  onProgress: listener,
  progressInterval: nonNegative
}
const readings: ReadonlyArray<string> = ["step", "message", "actors", "world"]

export const refuse = (problem: string | undefined): void => {
  if (problem !== undefined) throw new TypeError(problem)
}

/** A promise counts as true. */
export const refuseAsync = (name: string, holds: unknown): void =>
  refuse(tagOf(holds) === "AsyncFunction" ? `${name} is async: a predicate must return true or false` : undefined)

/** A function that is not `async` can still return a promise, which only its result shows. */
export const refusePromise = (result: unknown): void => {
  if (typeof (result as Partial<PromiseLike<unknown>> | undefined)?.then !== "function") return
  // An unhandled rejection would end the process.
  Promise.resolve(result).catch(() => {})
  refuse("it returned a promise: a predicate must return true or false")
}

export const validate = <A, M, G>(model: Model<A, M, G>, options: object): void => {
  refuse(wrongField("explore", "option", options, optionKinds))
  refuse(misspeltField("model's field", model, { properties: object, mustReach: object, isKnownPure: boolean }))
  for (const [name, left] of Object.entries(model.root.left)) {
    // All budgets are digits of one integer, so one bad digit would disable the actions of others.
    if (!Number.isInteger(left) || left < 0) refuse(`the budget ${name} is ${left}: expected an integer of at least 0`)
  }
  for (const action of model.actions) {
    refuse(misspeltField("action's field", action, { spends: string, perMessage: boolean }))
  }
  for (const { holds, name, reads } of [...model.properties, ...model.mustReach]) {
    refuseAsync(name, holds)
    if (readings.includes(reads)) continue
    const hint = didYouMean(String(reads), readings)
    refuse(`${name} reads ${JSON.stringify(reads)}: expected ${readings.join(", ")}${hint}`)
  }
}
