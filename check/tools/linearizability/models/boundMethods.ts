// A model may be an instance of a class, whose methods need their `this`. The checker copies models and passes their
// methods around, so each entrance first makes a plain copy with bound methods.
import type { Model } from "../history/Model.ts"
import { programs } from "../history/programs.ts"
import { alikeForPrograms } from "./calls.ts"
import { models } from "./index.ts"

const METHODS = [
  "step",
  "equal",
  "hash",
  "reads",
  "overwrites",
  "alike",
  "about",
  "begins",
  "partition",
  "describe",
  "describeState",
  "from"
] as const
const FIELDS = ["name", "init", "operations", "procedure", "program", ...METHODS] as const

/** The checker knows its own functions by their identity, so they stay unbound. */
const ownFunctions = new Set<unknown>([alikeForPrograms, ...Object.values(models).flatMap(Object.values)])

/** The copy of each model, and the fields that the model had then. A test checks thousands of histories with one model. */
const copies = new WeakMap<object, { readonly fields: ReadonlyArray<unknown>; readonly copy: object }>()

export const withBoundMethods = <Some extends Partial<Model>>(model: Some): Some => {
  const fields = FIELDS.map((name): unknown => model[name as keyof Some])
  const known = copies.get(model)
  if (known?.fields.every((field, i) => field === fields[i]) === true) return known.copy as Some
  const copy: Record<string, unknown> = { ...model }
  for (const [i, name] of FIELDS.entries()) if (fields[i] !== undefined) copy[name] = fields[i]
  for (const name of METHODS) {
    const method: unknown = copy[name]
    if (typeof method === "function" && !ownFunctions.has(method) && !programs.has(method as Model["step"]))
      copy[name] = method.bind(model)
  }
  copies.set(model, { fields, copy }).set(copy, { fields: FIELDS.map((name) => copy[name]), copy })
  return copy as Some
}
