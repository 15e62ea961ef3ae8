/**
 * Finds a forgotten `return` in the source of a function. `undefined` is a valid way to say "not enabled" or "false",
 * so the result alone does not show the mistake.
 *
 * The tools read the source of each action, domain and predicate, and of the functions that these call by name or
 * through a table (up to 100 each).
 *
 * - A record is a statement, as in `(s) => { n: s.n + 1 }`, or is returned to `forEach`: an error.
 * - A function never returns a value, but is used as a condition, as a value, or by `some`, `filter` and the like: an
 *   error.
 * - An action returns `undefined`, and a branch ends in a call or an assignment without `return`: an error.
 * - An action calls a function on the state and drops the result: an error if that function only builds a record;
 *   otherwise a note.
 * - An action returns `undefined`, is never enabled, and its source does not show why: `undecided`.
 * - An action returns `undefined` otherwise, as `(s) => { if (s.open) return { open: false } }` does: a note.
 *
 * `executions` reports only the errors.
 */
import type { AnyNode } from "acorn"
import type { Code, Source } from "./Source.ts"
import { methodOf, operandsOf, ownNodesIn, resultsOf } from "./syntax.ts"
import type { Maybe } from "./syntax.ts"

/** The methods of arrays and iterators that use the result of their callback. `map` may also serve as a loop. */
const searching = /^(every|some|filter|find|findIndex|findLast|findLastIndex|flatMap|reduce|sort|toSorted)$/
const mapping = /^(map|flatMap)$/

/** Calls that are made for their effect, and the counters that a coverage tool inserts. */
const isEffect = (text: string): boolean =>
  /^[\w$.]*(console|assert|expect|invariant|never|panic|throw|unreachable)/i.test(text)
  || /^[\w$.]*([cC]heck|[fF]ail)(?![a-z])/.test(text) || /^_*cov_\w+(\(\))?\./.test(text)

const isCopy = (text: string): boolean => /^(structuredClone|JSON\.parse|Object\.assign)\(/.test(text)

const isLiteral = ({ type }: AnyNode): boolean => type === "ObjectExpression" || type === "ArrayExpression"

/** A record as a statement. Without parentheses, `{ n: 1 }` is a block with the label `n`. */
const isDropped = (node: AnyNode): boolean =>
  node.type === "LabeledStatement"
    ? node.body.type === "ExpressionStatement"
    : node.type === "ExpressionStatement" && resultsOf(node.expression).some(isLiteral)

const isReturn = ({ type }: AnyNode): boolean => type === "ReturnStatement"

const isWork = ({ type }: AnyNode): boolean => !/^(BreakStatement|EmptyStatement|FunctionDeclaration)$/.test(type)

/** What `x satisfies never` and `const unhandled: never = x` compile to. */
const isTypeCheck = (node: Maybe): boolean =>
  node?.type === "BlockStatement"
    ? node.body.every(isTypeCheck)
    : node?.type === "ExpressionStatement"
    ? isTypeCheck(node.expression)
    : node?.type === "VariableDeclaration"
    ? isTypeCheck(node.declarations[0]!.init)
    : node?.type === "Identifier" || node?.type === "MemberExpression"

/** The statements after which a function ends without `return`, although they have computed something. */
const lastWork = (node: Maybe): ReadonlyArray<AnyNode> => {
  switch (node?.type) {
    case "BlockStatement":
      return lastWork(node.body.findLast(isWork))
    case "IfStatement":
      return [node.consequent, node.alternate].flatMap(lastWork)
    case "TryStatement":
      return lastWork(node.block)
    case "SwitchStatement":
      return node.cases.flatMap(({ consequent, test }, k) => {
        const last = consequent.findLast(isWork)
        const leaves = k === node.cases.length - 1
          || consequent.flatMap(ownNodesIn).some((part) => isReturn(part) || part.type === "BreakStatement")
        return leaves && (test || !isTypeCheck(last)) ? lastWork(last) : []
      })
    case "ForOfStatement":
    case "ForStatement":
      return ownNodesIn(node).some(isReturn) ? [] : lastWork(node.body)
    case "ExpressionStatement":
    case "VariableDeclaration":
      return [node]
    default:
      return []
  }
}

const firstOf = (source: Source, nodes: ReadonlyArray<AnyNode>): string | undefined =>
  nodes.map((node) => source.textOf(node)).find((text) => !isEffect(text))

/** The expressions whose value a function may return. */
const returnedBy = ({ node: { body } }: Code): ReadonlyArray<AnyNode> =>
  body.type !== "BlockStatement"
    ? resultsOf(body)
    : ownNodesIn(body).flatMap((node) => node.type === "ReturnStatement" ? resultsOf(node.argument) : [])

const throws = ({ node }: Code): boolean => ownNodesIn(node.body).some(({ type }) => type === "ThrowStatement")

/** The functions that a call may run, or that it passes to one of these methods. */
const calledBy = (source: Source, node: AnyNode, methods?: RegExp): ReadonlyArray<Code> => {
  if (node.type !== "CallExpression") return []
  const callback = methods?.test(methodOf(node) ?? "") ? node.arguments.slice(0, 1) : []
  return [node.callee, ...callback].flatMap((part) => source.functionsOf(part))
}

/** The last statement of a function that returns nothing at all, or of such a function whose result it returns. */
const endOfVoid = (code: Code, visited = new Set<unknown>()): string | undefined => {
  const { node, source } = code
  if (node.generator || node.async || throws(code) || visited.has(node)) return undefined
  const results = returnedBy(code)
  if (results.length > 1) return undefined
  if (results.length === 0) return firstOf(source, lastWork(node.body))
  return calledBy(source, results[0]!).map((next) => endOfVoid(next, visited.add(node))).find(Boolean)
}

/** The message for a value that is lost, although the source shows that it is needed. */
export const lostResultIn = (source: Source): string | undefined => {
  const { nodes } = source
  const callbacks = (methods: RegExp): ReadonlyArray<Code> =>
    nodes.flatMap((node) =>
      node.type === "CallExpression" && methods.test(methodOf(node) ?? "")
        ? node.arguments.slice(0, 1).flatMap((callback) => source.functionsOf(callback))
        : []
    )
  const operands = nodes.flatMap(operandsOf).flatMap(resultsOf)
  const needed = [...operands.flatMap((node) => calledBy(source, node)), ...callbacks(searching)]
  const dropped = nodes.find(isDropped)
  if (dropped) return `\`${source.textOf(dropped)}\` is not returned: write return { … }, or => ({ … })`
  const inLoop = callbacks(/^forEach$/).filter((code) => code.source === source).flatMap(returnedBy).find(isLiteral)
  if (inLoop) return `\`${source.textOf(inLoop)}\` is not returned, because forEach drops it: use map, or for … of`
  const last = needed.map((code) => endOfVoid(code)).find(Boolean)
  return last && `no return follows \`${last}\`, although the result of that function is used`
}

/** The results of an action. */
export class Returns {
  private readonly source: Source

  constructor(source: Source) {
    this.source = source
  }

  /** A call that only makes a record from the action's arguments, which are read-only, and whose result is not used. */
  useless(): string | undefined {
    const { source, source: { nodes } } = this
    const assigned = nodes.flatMap((node) => node.type === "AssignmentExpression" ? [source.textOf(node.left)] : [])
    const given = source.code?.node.params.map((node) => source.textOf(node)).filter((name) => !assigned.includes(name))
    const onlyBuilds = (code: Code): boolean =>
      returnedBy(code).some(isLiteral) && !throws(code)
      && !ownNodesIn(code.node.body).some(({ type }) => type === "ExpressionStatement")
    const isUseless = (node: AnyNode): boolean =>
      node.type === "CallExpression" && calledBy(source, node).some(onlyBuilds)
      && node.arguments.every((argument) => argument.type === "Literal" || given?.includes(source.textOf(argument)))
    const statements = nodes.flatMap((node) => node.type === "ExpressionStatement" ? resultsOf(node.expression) : [])
    return firstOf(source, statements.filter(isUseless))
  }

  /** A call on the state whose result is not used. */
  unused(): string | undefined {
    const { source } = this
    const state = source.code?.node.params.slice(0, 1).map((node) => source.textOf(node)) ?? []
    const takesState = (node: AnyNode): boolean =>
      node.type === "CallExpression" && node.arguments.some((argument) => state.includes(source.textOf(argument)))
    return firstOf(source, source.nodes.filter((n) => n.type === "ExpressionStatement" && takesState(n.expression)))
  }

  /** A statement after which the action, or a function whose result it returns, ends without `return`. */
  forgotten(): string | undefined {
    return this.producers().map(({ node, source }) => firstOf(source, lastWork(node.body))).find(Boolean)
  }

  /** The action and the functions whose results it returns all have a readable source, and return something. */
  areVisible(): boolean {
    const producers = this.producers()
    return producers.length > 0 && producers.every((code) => {
      const results = returnedBy(code)
      const { source } = code
      const isKnown = (node: AnyNode): boolean =>
        node.type !== "CallExpression" || isCopy(source.textOf(node)) || calledBy(source, node, mapping).length > 0
      return (results.length > 0 || throws(code)) && results.every((node) => isKnown(source.definitionOf(node)))
    })
  }

  /** The action, and the functions whose results it returns. */
  private producers(): ReadonlyArray<Code> {
    const { code } = this.source
    const found = new Map(code && [[code.node, code]])
    for (const producer of found.values()) {
      const { source } = producer
      for (const result of returnedBy(producer).flatMap((node) => resultsOf(source.definitionOf(node)))) {
        for (const next of calledBy(source, result, mapping)) if (!found.has(next.node)) found.set(next.node, next)
      }
    }
    return [...found.values()]
  }
}
