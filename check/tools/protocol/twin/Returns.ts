/**
 * Finds a forgotten `return` in the source of an action. `undefined` is a valid way to say "not enabled", so the result
 * alone does not show the mistake.
 */
import { parseExpressionAt } from "acorn"
import type { AnyNode, Function as FunctionNode } from "acorn"
import { captured } from "./closure.ts"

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

/** Calls that are made for their effect. */
const isEffect = (text: string): boolean =>
  /^[\w$.]*(console|assert|check|expect|fail|invariant|never|panic|throw|unreachable)/i.test(text)

/** The names in `a.b.c`, also in the form `(0, a.b)` that compilers write. */
const namesIn = (node: AnyNode): ReadonlyArray<string> =>
  node.type === "Identifier" ? [node.name]
    : node.type === "SequenceExpression" ? namesIn(node.expressions.at(-1)!)
    : node.type === "MemberExpression" && !node.computed ? [node.object, node.property].flatMap(namesIn)
    : [""]

export class Returns {
  /** A record that is written as a statement. */
  readonly dropped: string | undefined
  /** A call on the state whose result is not used. */
  readonly unused: string | undefined
  /** The function returns a literal record somewhere, and never the result of another function. */
  readonly areVisible: boolean
  private readonly user: object
  private readonly lastWork: string | undefined
  private readonly results: ReadonlyArray<AnyNode>

  constructor(user: object) {
    this.user = user
    const own = Function.prototype.toString.call(user)
    // A method is an expression only inside an object.
    const source = /^(async\s+)?(function\b|\(|[\w$]+\s*=>)/.test(own) ? own : `{${own}}`
    const root = parsed(source)
    const nodes = root === undefined ? [] : nodesIn(root)
    const textOf = ({ end, start }: AnyNode): string =>
      source.slice(start, end).replace(/;$/, "").replace(/\s+/g, " ").slice(0, 60)
    const firstOf = (found: ReadonlyArray<AnyNode>): string | undefined => found.map(textOf).find((t) => !isEffect(t))
    const { body, params = [] } = nodes.find(isFunction) ?? {}
    const state = params.slice(0, 1).map(textOf)
    const takesState = (node: AnyNode): boolean =>
      node.type === "CallExpression" && node.arguments.some((argument) => state.includes(textOf(argument)))
    const isRecord = ({ type }: AnyNode): boolean => type === "ObjectExpression"
    this.dropped = nodes.filter(isDropped).map(textOf)[0]
    this.unused = firstOf(nodes.filter((node) => node.type === "ExpressionStatement" && takesState(node.expression)))
    this.lastWork = firstOf(lastWork(body))
    this.results = (body?.type === "BlockStatement" ? returnedIn(body) : [body]).flatMap(resultsOf)
    this.areVisible = this.results.some(isRecord)
      && this.results.every((node) => isRecord(node) || node.type === "Literal" || textOf(node) === "undefined")
  }

  /** A statement after which the function, or a function whose result it returns, ends without `return`. */
  forgotten(visited = new Set<unknown>([this.user])): string | undefined {
    const own = this.dropped ?? this.lastWork
    if (own !== undefined) return own
    for (const result of this.results) {
      if (result.type !== "CallExpression") continue
      const [name, ...fields] = namesIn(result.callee)
      const helper = fields.reduce((owner, field) => Reflect.get(Object(owner), field), captured(this.user, name!))
      if (typeof helper !== "function" || visited.has(helper)) continue
      const found = new Returns(helper).forgotten(visited.add(helper))
      if (found !== undefined) return found
    }
    return undefined
  }
}
