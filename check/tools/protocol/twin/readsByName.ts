/** Decides from a function's source that it reads no name from a state that is not a variable. */
import type { AnyNode, CallExpression } from "acorn"
import type { Code } from "./Source.ts"
import { assignedBy, childrenOf } from "./syntax.ts"

/** Whether the node can reach a parameter without its name, or gives a name another meaning. */
const isOpaque = (node: AnyNode): boolean =>
  /^(With|Class)/.test(node.type) || node.type === "Identifier" && /^(arguments|eval)$/.test(node.name)

/**
 * True if each use of the parameter at this position is `s.variable`, a pattern of variables, a copy, or an argument of
 * a captured function of which the same is true. Any other use of the name gives false, also in an inner scope.
 */
export const readsByName = (code: Code | undefined, position: number, variables: ReadonlyArray<string>): boolean => {
  if (code === undefined) return false
  const assigned = new Set(code.source.reached.flatMap(({ nodes }) => nodes.flatMap(assignedBy)))
  const visited = new Map<Code, ReadonlyArray<number>>()
  const isVariable = (key: AnyNode): boolean => key.type === "Identifier" && variables.includes(key.name)
  const isPattern = (node: AnyNode): boolean =>
    node.type === "ObjectPattern"
    && node.properties.every((field) => field.type === "Property" && !field.computed && isVariable(field.key))

  const isPassedOn = ({ source }: Code, { arguments: args, callee }: CallExpression, use: AnyNode): boolean => {
    const helper = callee.type === "Identifier" && !assigned.has(callee.name)
      ? source.capturedFunction(callee)
      : undefined
    return helper !== undefined && args.every(({ type }) => type !== "SpreadElement")
      && isOnlyRead(helper, args.findIndex((arg) => arg === use))
  }

  const isOnlyRead = (inside: Code, at: number): boolean => {
    const positions = visited.get(inside) ?? []
    if (positions.includes(at)) return true
    visited.set(inside, [...positions, at])
    const { node: { params }, source: { nodes } } = inside
    if (nodes.some(isOpaque) || params.slice(0, at).some(({ type }) => type === "RestElement")) return false
    const parameter = params[at]
    if (parameter === undefined) return true
    if (parameter.type !== "Identifier") return isPattern(parameter)
    const isRead = (use: AnyNode, parent: AnyNode): boolean => {
      switch (parent.type) {
        case "MemberExpression":
          return !parent.computed && isVariable(parent.property)
        case "SpreadElement":
          return true
        case "VariableDeclarator":
          return isPattern(parent.id)
        case "CallExpression":
          return inside.source.textOf(parent.callee) === "structuredClone" || isPassedOn(inside, parent, use)
        default:
          return use === parameter
      }
    }
    return nodes.every((parent) =>
      childrenOf(parent).every((use) => use.type !== "Identifier" || use.name !== parameter.name || isRead(use, parent))
    )
  }

  return isOnlyRead(code, position)
}
