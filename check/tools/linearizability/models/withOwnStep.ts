import type { Model } from "../history/Model.ts"

const METHODS = [
  "equal",
  "hash",
  "reads",
  "overwrites",
  "alike",
  "about",
  "begins",
  "partition",
  "describe",
  "describeState"
] as const

/** A plain copy of a handwritten model, with another `step`. The model may be an instance, whose methods need their `this`. */
export const withOwnStep = (model: Model, step: Model["step"]): Model => {
  const methods = Object.fromEntries(METHODS.map((name) => [name, model[name]?.bind(model)]))
  return { ...model, ...methods, name: model.name, init: model.init, step }
}
