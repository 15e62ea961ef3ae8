/** The body of a function. Each path through it must end in `return`, and no statement is passed over. */
import { number } from "../logic/index.ts"
import { equal, isSequence, isTerm, once } from "../symbolic/index.ts"
import { countingLoop, gatheringLoop } from "./loops.ts"
import { nth } from "./objects.ts"
import { nameOf, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { booleanAt, branch, read, toTerm, valueAt, withLocal } from "./values.ts"
import type { Context, Datum } from "./values.ts"

/** An initializer is evaluated when its variable is first used. The check of purity makes that unobservable. */
const declared = (context: Context, node: NodeOf<"VariableDeclarator">): Context => {
  const { id } = node
  const init = node.init ?? refuse(node, "the variable has no initial value")
  if (id.type === "Identifier") return withLocal(context, id.name, once(() => read(init, context)))
  const first = (id.type === "ArrayPattern" && id.elements.length === 1 ? nameOf(id.elements[0]) : undefined)
    ?? refuse(id, "this pattern is not supported")
  return withLocal(context, first, once(() => {
    const list = valueAt(init, context)
    return isSequence(list) ? nth(list, number(0), id) : refuse(id, "a list has no known order")
  }))
}

const switched = (node: NodeOf<"SwitchStatement">, context: Context): Datum => {
  const subject = toTerm(read(node.discriminant, context), "Word", node.discriminant, "a string")
  const from = ([clause, ...rest]: ReadonlyArray<NodeOf<"SwitchCase">>): Datum => {
    if (clause === undefined) refuse(node, "no case may apply")
    const label = clause.test?.type === "Literal" ? valueAt(clause.test, context) : undefined
    if (label === undefined || !isTerm(label)) refuse(clause, "a case must have a string as its label")
    return branch(equal(subject, label), () => result(clause.consequent, context, clause), () => from(rest), clause)
  }
  return from(node.cases)
}

/** What these statements of `parent` return. */
export const result = ([node, ...rest]: ReadonlyArray<AnyNode>, context: Context, parent: AnyNode): Datum => {
  if (node === undefined) refuse(parent, "a branch must end in `return`")
  const then = (after: Context): Datum => result(rest, after, parent)
  const isLast = ["ReturnStatement", "BlockStatement", "SwitchStatement"].includes(node.type)
    || (node.type === "IfStatement" && Boolean(node.alternate))
  if (isLast && rest[0] !== undefined) refuse(rest[0], "no statement may follow a return, a block, a switch or an else")
  switch (node.type) {
    case "ReturnStatement":
      return read(node.argument ?? refuse(node, "`return` must have a value"), context)
    case "BlockStatement":
      return result(node.body, context, node)
    case "VariableDeclaration":
      return then(node.declarations.reduce(declared, context))
    case "IfStatement": {
      const { alternate, consequent, test } = node
      const otherwise = (): Datum => alternate ? result([alternate], context, node) : then(context)
      return branch(booleanAt(test, context), () => result([consequent], context, node), otherwise, node)
    }
    case "SwitchStatement":
      return switched(node, context)
    case "WhileStatement":
      return then(countingLoop(node, context))
    case "ForOfStatement":
      return then(gatheringLoop(node, context))
    default:
      return refuse(node, `${node.type} is not supported here`)
  }
}
