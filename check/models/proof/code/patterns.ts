/** Binds parameters and declared variables. Each is evaluated on first use, which purity makes unobservable. */
import { number, TRUE } from "../logic/index.ts"
import { once } from "../symbolic/index.ts"
import { nth, slice } from "./lists.ts"
import { inObject, property, without } from "./objects.ts"
import { orDefault } from "./operators.ts"
import { located, nameOf, unsupported } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { loaded, Maybe, narrowed, None, read, withLocal } from "./values.ts"
import type { Context, Datum, Lazy } from "./values.ts"

/** The context with the variables of the pattern. */
export const bound = (context: Context, pattern: AnyNode, value: Lazy): Context => {
  const part = (select: (whole: Datum) => Datum): Lazy =>
    once(() => located(pattern, () => select(narrowed(loaded(value()), context))))
  switch (pattern.type) {
    case "Identifier":
      return withLocal(context, pattern.name, value)
    case "AssignmentPattern": {
      const fallback = (): Datum => read(pattern.right, context)
      return bound(context, pattern.left, part((given) => orDefault(given, fallback, pattern, context)))
    }
    case "ObjectPattern": {
      const names = pattern.properties.flatMap((item) => item.type === "Property" ? [nameOf(item.key)!] : [])
      return pattern.properties.reduce((outer, item, n) =>
        item.type === "Property"
          ? bound(outer, item.value, part((object) => property(object, names[n]!, item, context)))
          : bound(outer, item.argument, part((object) => without(object, names, item))), context)
    }
    case "ArrayPattern":
      return pattern.elements.reduce((outer: Context, item, n) => {
        if (item === null) return outer
        const isRest = item.type === "RestElement"
        return bound(
          outer,
          isRest ? item.argument : item,
          part((array) =>
            inObject(
              array,
              item,
              (list) => isRest ? slice(list, [number(n)], item) : nth(list, new Maybe(number(n), TRUE), item)
            )
          )
        )
      }, context)
    default:
      return unsupported(pattern)
  }
}

export const declared = (context: Context, { declarations }: NodeOf<"VariableDeclaration">): Context =>
  declarations.reduce((outer, { id, init }) => bound(outer, id, once(() => init ? read(init, outer) : None)), context)
