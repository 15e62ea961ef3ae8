/** The layer of a model whose family is in the registry. */
import { variableOf } from "../families/Decode.ts"
import { explorerModel } from "../families/Family.ts"
import { familyOf } from "../families/registry.ts"
import type { FamilySpec } from "../families/registry.ts"
import type { Layer } from "./LayerTypes.ts"
import { oneActorLayer } from "./SingleActor.ts"

export const familyLayer = (spec: FamilySpec): Layer<unknown, never, null> => {
  const definition = familyOf(spec.layer).define(spec)
  return oneActorLayer({
    model: explorerModel(spec, definition),
    sometimes: definition.sometimes,
    module: definition.module(definition),
    worldOf: (variables) => ({
      actors: [definition.decode(variables)],
      messages: [],
      left: variableOf(variables, "left") as Record<string, number>,
      ghost: null
    }),
    linesOf: definition.lines
  })
}
