/** Gives the variables of a parameter or a declaration their values. */
import { number } from "../../logic/index.ts"
import { isFunction } from "../../symbolic/index.ts"
import { located, nameOf, refuse, unsupported } from "../syntax.ts"
import type { AnyNode } from "../syntax.ts"
import { settled, toValue } from "./data.ts"
import type { Datum } from "./data.ts"
import { isOpaque, itemOf } from "./opaque.ts"
import { property } from "./operators.ts"
import type { Place, Variable } from "./variables.ts"

/** An element of a pair. No other list has positions. */
export const itemAt = (list: Datum, position: number, node: AnyNode, place: Place): Datum => {
  if (isOpaque(list)) return itemOf(list, position)
  const pair = located(node, () => toValue(list))
  if (!isFunction(pair) || pair.most !== 2 || position > 1) refuse(node, "only a pair may be taken apart by position")
  return settled(pair.at(number(position + 1)), place.decide)
}

/** The place must have the pattern's variables already. */
export const bind = (place: Place, pattern: AnyNode, datum: Datum, state: Variable["state"] = "constant"): void => {
  switch (pattern.type) {
    case "Identifier":
      Object.assign(place.variables.get(pattern.name)!, { datum, state })
      return
    case "AssignmentPattern":
      if (isOpaque(datum)) refuse(pattern, "the proof does not know whether this value is absent")
      return bind(place, pattern.left, datum ?? place.evaluate(pattern.right, place), state)
    case "ArrayPattern":
      for (const [n, part] of pattern.elements.entries()) {
        if (part !== null) bind(place, part, itemAt(datum, n, pattern, place), state)
      }
      return
    case "ObjectPattern":
      for (const part of pattern.properties) {
        if (part.type !== "Property") unsupported(part)
        const name = part.computed ? undefined : nameOf(part.key)
        if (name === undefined) refuse(part, "a pattern may have only plain fields")
        bind(place, part.value, located(part, () => property(datum, name, place.decide)), state)
      }
      return
    default:
      unsupported(pattern)
  }
}
