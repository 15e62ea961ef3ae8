/** Questions about the syntax tree of a function. */
import type { AnyNode, Function as FunctionNode } from "acorn"

export type Maybe = AnyNode | null | undefined

const isNode = (value: unknown): value is AnyNode => typeof value === "object" && value !== null && "type" in value

export const isFunction = (node: AnyNode): node is AnyNode & FunctionNode => node.type.includes("Function")

export const childrenOf = (node: AnyNode): ReadonlyArray<AnyNode> => Object.values(node).flat().filter(isNode)

export const nodesIn = (node: AnyNode): ReadonlyArray<AnyNode> => [node, ...childrenOf(node).flatMap(nodesIn)]

/** The nodes that belong to no inner function. */
export const ownNodesIn = (node: AnyNode): ReadonlyArray<AnyNode> =>
  isFunction(node) ? [node] : [node, ...childrenOf(node).flatMap(ownNodesIn)]

/** The expressions whose value an expression may have. The left side of `&&` counts as a guard. */
export const resultsOf = (node: Maybe): ReadonlyArray<AnyNode> => {
  switch (node?.type) {
    case "ConditionalExpression":
      return [node.consequent, node.alternate].flatMap(resultsOf)
    case "LogicalExpression":
      return (node.operator === "&&" ? [node.right] : [node.left, node.right]).flatMap(resultsOf)
    case "SequenceExpression":
      return resultsOf(node.expressions.at(-1))
    case "ChainExpression":
      return resultsOf(node.expression)
    default:
      return node ? [node] : []
  }
}

/** The parts of a node whose value it uses. A call in any other place may be made for its effect. */
export const operandsOf = (node: AnyNode): ReadonlyArray<Maybe> => {
  switch (node.type) {
    case "IfStatement":
    case "ConditionalExpression":
      return [node.test]
    case "UnaryExpression":
      // A minifier writes `!function () { … }()` for a function that runs at once.
      return node.operator === "!" && !(node.argument.type === "CallExpression" && isFunction(node.argument.callee))
        ? [node.argument]
        : []
    case "LogicalExpression":
      return [node.left]
    case "BinaryExpression":
      return [node.left, node.right]
    case "SpreadElement":
      return [node.argument]
    case "AssignmentExpression":
      return [node.right]
    case "CallExpression":
      return node.arguments
    case "Property":
      return [node.value]
    case "VariableDeclarator":
      return [node.init]
    default:
      return []
  }
}

/** The name in `a.name(…)`. */
export const methodOf = (node: AnyNode): string | undefined =>
  node.type === "CallExpression" && node.callee.type === "MemberExpression" && !node.callee.computed
    && node.callee.property.type === "Identifier"
    ? node.callee.property.name
    : undefined

/** The names that a pattern declares. */
const namesIn = (node: Maybe): ReadonlyArray<string> => {
  if (node?.type === "Identifier") return [node.name]
  if (node?.type === "AssignmentPattern") return namesIn(node.left)
  return node?.type === "Property" ? namesIn(node.value) : node ? childrenOf(node).flatMap(namesIn) : []
}

/** The names to which a node may assign. */
export const assignedBy = (node: AnyNode): ReadonlyArray<string> =>
  node.type === "AssignmentExpression" || node.type === "ForOfStatement" ? namesIn(node.left) : []

/** The names that a node declares, each with its first value if the source shows one. */
export const declaredBy = (node: AnyNode): ReadonlyArray<readonly [string, Maybe]> => {
  const unknown = (pattern: Maybe): ReadonlyArray<[string, Maybe]> => namesIn(pattern).map((name) => [name, null])
  if (node.type === "CatchClause") return unknown(node.param)
  if (isFunction(node)) return [...node.id ? [[node.id.name, node] as const] : [], ...node.params.flatMap(unknown)]
  if (node.type !== "VariableDeclarator") return []
  return node.id.type === "Identifier" ? [[node.id.name, node.init]] : unknown(node.id)
}
