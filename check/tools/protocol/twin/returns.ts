/**
 * Finds a forgotten `return` in the source of an action. `undefined` is a valid way to say "not enabled", so the result
 * alone does not show the mistake.
 */
import { parseExpressionAt } from "acorn"
import type { AnyNode, Function as FunctionNode } from "acorn"
import { ProtocolError } from "../values/index.ts"

const parsed = (source: string): AnyNode | undefined => {
  try {
    return parseExpressionAt(source, 0, { ecmaVersion: "latest", allowImportExportEverywhere: true })
  } catch {
    // A native or bound function has no source.
    return undefined
  }
}

const isNode = (value: unknown): value is AnyNode => typeof value === "object" && value !== null && "type" in value

const isFunction = (node: AnyNode): node is AnyNode & FunctionNode => node.type.includes("Function")

const childrenOf = (node: AnyNode): ReadonlyArray<AnyNode> => Object.values(node).flat().filter(isNode)

const nodesIn = (node: AnyNode): ReadonlyArray<AnyNode> => [node, ...childrenOf(node).flatMap(nodesIn)]

const returnedIn = (node: AnyNode): ReadonlyArray<AnyNode | null | undefined> =>
  node.type === "ReturnStatement" ? [node.argument] : isFunction(node) ? [] : childrenOf(node).flatMap(returnedIn)

/** Whether the value of an expression is, or may be, a literal record or array. */
const isLiteral = (node: AnyNode): boolean =>
  node.type === "ObjectExpression" || node.type === "ArrayExpression"
  || (node.type === "LogicalExpression" && isLiteral(node.right))
  || (node.type === "ConditionalExpression" && (isLiteral(node.consequent) || isLiteral(node.alternate)))

/** A record as a statement. Without parentheses, `{ n: 1 }` is a block with the label `n`. */
const isDropped = (node: AnyNode): boolean =>
  node.type === "LabeledStatement" ? node.body.type === "ExpressionStatement"
    : node.type === "ExpressionStatement" && isLiteral(node.expression)

const isWork = ({ type }: AnyNode): boolean => type !== "BreakStatement" && type !== "EmptyStatement"

/** The statements after which a function ends without `return`, although they have computed something. */
const lastWork = (node: AnyNode | null | undefined): ReadonlyArray<AnyNode> => {
  switch (node?.type) {
    case "BlockStatement":
      return lastWork(node.body.findLast(isWork))
    case "IfStatement":
      return [node.consequent, node.alternate].flatMap(lastWork)
    case "TryStatement":
      return lastWork(node.block)
    case "SwitchStatement":
      return node.cases.flatMap(({ consequent }) => lastWork(consequent.findLast(isWork)))
    case "ExpressionStatement":
    case "VariableDeclaration":
      return [node]
    default:
      return []
  }
}

/** The expressions whose value a function may return. The left side of `&&` counts as a guard. */
const resultsOf = (node: AnyNode | null | undefined): ReadonlyArray<AnyNode> => {
  if (node?.type === "ConditionalExpression") return [node.consequent, node.alternate].flatMap(resultsOf)
  if (node?.type !== "LogicalExpression") return node ? [node] : []
  return (node.operator === "&&" ? [node.right] : [node.left, node.right]).flatMap(resultsOf)
}

export interface Returns {
  /** The message for a call that returns `undefined`, if the action can end after work that it does not return. */
  readonly forgotten: string | undefined
  /** The action returns a literal record somewhere, and never the result of another function. */
  readonly areVisible: boolean
}

/** Throws if the action drops a record. */
export const returnsOf = (name: string, step: (...args: Array<never>) => unknown): Returns => {
  const own = Function.prototype.toString.call(step)
  // A method is an expression only inside an object.
  const source = /^(async\s+)?(function\b|\(|[\w$]+\s*=>)/.test(own) ? own : `{${own}}`
  const root = parsed(source)
  const nodes = root === undefined ? [] : nodesIn(root)
  const textOf = ({ end, start }: AnyNode): string => source.slice(start, end).replace(/\s+/g, " ").slice(0, 60)
  const dropped = nodes.find(isDropped)
  if (dropped !== undefined) {
    const remedy = "write return { … }, or => ({ … })"
    throw new ProtocolError(`action ${name}: \`${textOf(dropped)}\` is not returned: ${remedy}`)
  }
  const body = nodes.find(isFunction)?.body
  const last = lastWork(body).map(textOf).find((text) => !/^(console|assert|expect)\b/.test(text))
  const results = (body?.type === "BlockStatement" ? returnedIn(body) : [body]).flatMap(resultsOf)
  const isRecord = ({ type }: AnyNode): boolean => type === "ObjectExpression"
  return {
    forgotten: last && `the result is undefined, and no return follows \`${last}\`: return the changes, or false`,
    areVisible: results.some(isRecord)
      && results.every((node) => isRecord(node) || node.type === "Literal" || textOf(node) === "undefined")
  }
}
