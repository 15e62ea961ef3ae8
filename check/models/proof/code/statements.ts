/** The body of a function. What follows an `if` or a `switch` is read once for each branch that reaches it. */
import { once } from "../symbolic/index.ts"
import { countingLoop, gatheringLoop } from "./loops.ts"
import { identical } from "./operators.ts"
import { declared } from "./patterns.ts"
import { declaredIn, located, nameOf, propertyIn, refuse, unsupported } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { booleanAt, branch, None, read, Thrown, withLocal } from "./values.ts"
import type { Context, Datum } from "./values.ts"

/** What the function returns if it goes on with these variables. */
export type Rest = (context: Context) => Datum

export type Loop = NodeOf<"WhileStatement" | "ForStatement">

export interface Exits {
  readonly onEnd: Rest
  readonly onBreak: Rest | undefined
  readonly onReturn: (result: Datum, context: Context) => Datum
  /** Reads a loop that has an invariant. */
  readonly onLoop?: (loop: Loop, context: Context, exits: Exits) => Datum
}

/** The exits from a block. Behind each, the names that the block declares have their outer meaning again. */
export const leaving = (statements: ReadonlyArray<AnyNode>, outer: Context, exits: Exits): Exits => {
  const restored = (rest: Rest): Rest => (inner) => {
    const locals = new Map(inner.locals)
    for (const name of declaredIn(statements)) {
      if (outer.locals.has(name)) locals.set(name, outer.locals.get(name)!)
      else locals.delete(name)
    }
    return rest({ ...inner, locals })
  }
  return { ...exits, onEnd: restored(exits.onEnd), onBreak: exits.onBreak && restored(exits.onBreak) }
}

/**
 * The variable that a statement changes, and an expression for its new value: `list.push(x)` is `list = [...list, x]`.
 * The check of purity has shown that the variable is local, and that an array or an object has no alias.
 */
export const changeIn = (node: AnyNode): readonly [variable: AnyNode, value: AnyNode] => {
  const made = (type: AnyNode["type"], fields: object): AnyNode => ({ ...node, type, ...fields }) as AnyNode
  const copy = (argument: AnyNode): AnyNode => made("SpreadElement", { argument })
  const method = node.type === "CallExpression" ? propertyIn(node.callee) : undefined
  if (node.type === "CallExpression" && method?.name === "push") {
    return [method.object, made("ArrayExpression", { elements: [copy(method.object), ...node.arguments] })]
  }
  if (node.type !== "AssignmentExpression" && node.type !== "UpdateExpression") {
    refuse(node, "an expression that stands as a statement must assign, push or call a function")
  }
  const [left, right] = node.type === "UpdateExpression"
    ? [node.argument, made("Literal", { value: 1 })]
    : [node.left, node.right]
  const operator = node.operator.slice(0, -1)
  const type = ["&&", "||", "??"].includes(operator) ? "LogicalExpression" : "BinaryExpression"
  const value = operator === "" ? right : made(type, { left, operator, right })
  if (left.type !== "MemberExpression") return [left, value]
  const part = made("Property", { key: left.property, computed: left.computed, value })
  return [left.object, made("ObjectExpression", { properties: [copy(left.object), part] })]
}

export const changed = (node: AnyNode, context: Context): Context => {
  // A function has no effect, except that it may throw.
  if (node.type === "CallExpression" && node.callee.type === "Identifier") return context
  const [variable, value] = changeIn(node)
  return withLocal(context, nameOf(variable)!, once(() => read(value, context)))
}

const switched = ({ cases, discriminant }: NodeOf<"SwitchStatement">, context: Context, outer: Exits): Datum => {
  const after = outer.onEnd
  const subject = read(discriminant, context)
  const exits = leaving(cases.flatMap(({ consequent }) => consequent), context, { ...outer, onBreak: after })
  const from = (n: number): Rest => (here) => run(cases.slice(n).flatMap(({ consequent }) => consequent), here, exits)
  const otherwise = cases.findIndex(({ test }) => !test)
  const tried = (n: number): Rest => (here) => {
    if (n === cases.length) return (otherwise < 0 ? after : from(otherwise))(here)
    const { test } = cases[n]!
    if (!test) return tried(n + 1)(here)
    if (test.type !== "Literal") refuse(test, "a case must have a literal as its label")
    return branch(located(test, () => identical(subject, read(test, here), test, here)), here, from(n), tried(n + 1))
  }
  return tried(0)(context)
}

export const run = ([node, ...others]: ReadonlyArray<AnyNode>, context: Context, exits: Exits): Datum => {
  if (node === undefined) return exits.onEnd(context)
  const rest: Rest = (after) => run(others, after, exits)
  const inner: Exits = { ...exits, onEnd: rest }
  switch (node.type) {
    case "ReturnStatement":
      return exits.onReturn(node.argument ? read(node.argument, context) : None, context)
    case "ThrowStatement":
      return Thrown
    case "BreakStatement":
      return (exits.onBreak ?? unsupported(node))(context)
    case "EmptyStatement":
      return rest(context)
    case "BlockStatement":
      return run(node.body, context, leaving(node.body, context, inner))
    case "VariableDeclaration":
      return rest(declared(context, node))
    case "ExpressionStatement":
      return rest(changed(node.expression, context))
    case "IfStatement": {
      const side = (statement: AnyNode | null | undefined): Rest => statement ? (c) => run([statement], c, inner) : rest
      return branch(booleanAt(node.test, context), context, side(node.consequent), side(node.alternate))
    }
    case "SwitchStatement":
      return switched(node, context, inner)
    case "WhileStatement":
      return exits.onLoop ? exits.onLoop(node, context, inner) : rest(countingLoop(node, context))
    case "ForStatement":
      return (exits.onLoop ?? unsupported(node))(node, context, inner)
    case "ForOfStatement":
      return rest(gatheringLoop(node, context))
    default:
      return unsupported(node)
  }
}

/** What a function with these statements returns. */
export const result = (body: ReadonlyArray<AnyNode>, context: Context): Datum =>
  run(body, context, { onEnd: () => None, onBreak: undefined, onReturn: (datum) => datum })
