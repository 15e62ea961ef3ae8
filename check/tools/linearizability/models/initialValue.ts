// Models with a custom initial value.
import type { Model } from "../history/Model.ts"
import type { Json } from "../history/Texts.ts"
import { withBoundMethods } from "./boundMethods.ts"
import { models } from "./index.ts"

/**
 * The same object, of each key, with another value at first; `undefined` if it can't have that, or isn't known to have one. A
 * model made of a built-in one keeps what it has of its own.
 */
export function beginningWith<M extends Model & { readonly judge: unknown }>(workload: M, value: Json): M | undefined
export function beginningWith(model: Model, value: Json): Model | undefined
export function beginningWith(model: Model, value: Json): Model | undefined {
  const begun = model.from?.(value)
  const isBorrowed = begun !== undefined && !Object.values(models).includes(model)
    && Object.values(models).some(({ from }) => from === model.from)
  return isBorrowed ? { ...withBoundMethods(model), init: begun.init as unknown } : begun
}
