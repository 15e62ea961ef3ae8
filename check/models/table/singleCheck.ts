/** Restricts a model to a single check. */
import type { Model, Predicate } from "../../tools/explorer/Model.ts"

/** The model with only one check: a property, or a predicate to reach. */
export const reduced = <A, M, G>(
  model: Model<A, M, G>,
  sometimes: ReadonlyMap<string, Predicate<A, M, G>>,
  name: string
): Model<A, M, G> => {
  const predicate = sometimes.get(name)
  return {
    ...model,
    properties: model.properties.filter((property) => property.name === name),
    mustReach: predicate === undefined ? [] : [predicate]
  }
}
