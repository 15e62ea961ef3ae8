/**
 * Local variables. A function may assign its own `let`, and may change its own new object or list while no alias
 * exists. Neither may happen once an inner function sees the variable. A change therefore affects one variable only.
 */
import { childrenOf, nameOf, propertyIn, refuse } from "../syntax.ts"
import type { AnyNode } from "../syntax.ts"
import type { Datum } from "./data.ts"
import type { Decide } from "./paths.ts"

export interface Variable {
  /** The call of a function that declares it. */
  readonly owner: object
  /** `new`: a constant with a literal that has no alias. `pushed`: such a list, in a loop that adds to it. */
  state: "undeclared" | "constant" | "let" | "new" | "pushed"
  datum: Datum
  isSeenByFunction: boolean
}

/** Where an expression or a statement is evaluated. */
export interface Place {
  /** The value of a name that no function declares. `Table.get` is one such name. */
  readonly resolve: (name: string, node: AnyNode) => Datum
  readonly evaluate: (node: AnyNode, place: Place) => Datum
  readonly decide: Decide
  readonly owner: object
  readonly variables: ReadonlyMap<string, Variable>
}

/** A variable hides outer names in all of its scope, also before its declaration. */
export const hiding = (names: readonly string[], place: Place, scope: AnyNode): Place => {
  if (new Set(names).size < names.length) refuse(scope, "a function is declared twice")
  const variables = new Map(place.variables)
  for (const name of names) {
    variables.set(name, { owner: place.owner, state: "undeclared", datum: undefined, isSeenByFunction: false })
  }
  return { ...place, variables }
}

/** The place with copies of its variables, which later changes do not reach. */
export const copied = (place: Place): Place => ({
  ...place,
  variables: new Map([...place.variables].map(([name, variable]) => [name, { ...variable }]))
})

/** The variable's value. The result is an alias, unless only a field is taken from it. */
export const valueOfVariable = (variable: Variable, node: AnyNode, isAlias: boolean): Datum => {
  if (variable.state === "undeclared") refuse(node, `${nameOf(node)} is used before its declaration`)
  if (variable.state === "pushed") refuse(node, `a loop that adds to ${nameOf(node)} may not read it`)
  if (variable.state === "new" && isAlias) variable.state = "constant"
  return variable.datum
}

/** The variable that a statement assigns, or changes in place. */
export const changed = (target: AnyNode, place: Place, isInPlace: boolean): Variable => {
  const variable = place.variables.get(nameOf(target) ?? "")
  if (variable?.owner !== place.owner) refuse(target, "a function may change only its own variables")
  if (variable.isSeenByFunction) refuse(target, "this changes a variable that an inner function uses already")
  if (!isInPlace && variable.state !== "let") refuse(target, "only a local `let` may be assigned")
  if (isInPlace && variable.state !== "new" && variable.state !== "pushed") {
    refuse(target, "this changes a value in place that may have an alias")
  }
  return variable
}

const mentions = new WeakMap<AnyNode, ReadonlySet<string>>()

/** The names in a piece of syntax, except those of fields. */
const namesIn = (node: AnyNode): ReadonlySet<string> => {
  if (node.type === "Identifier") return new Set([node.name])
  if (!mentions.has(node)) {
    const owner = propertyIn(node)?.object ?? (node.type === "Property" && !node.computed ? node.value : undefined)
    mentions.set(node, new Set((owner ? [owner] : childrenOf(node)).flatMap((part) => [...namesIn(part)])))
  }
  return mentions.get(node)!
}

/** The variables that a piece of syntax may use. */
export const variablesIn = (node: AnyNode, { variables }: Place): Variable[] =>
  [...namesIn(node)].flatMap((name) => variables.get(name) ?? [])
