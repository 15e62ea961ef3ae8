/** Evaluates an expression of TypeScript on symbolic values. Whatever has no case here is refused. */
import { and, FALSE, not, number, TRUE, word } from "../logic/index.ts"
import { extreme, once, setOf } from "../symbolic/index.ts"
import { withPlace } from "../tla/index.ts"
import { arrayLiteral, arrayMethod } from "./lists.ts"
import { element, objectLiteral, property } from "./objects.ts"
import { binary, logical, orDefault } from "./operators.ts"
import { result } from "./statements.ts"
import { nameOf, placeOf, propertyIn, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import {
  booleanAt, branch, Callable, isTable, maybe, None, numberAt, opaque, pathTo, read, toTerm, valueAt, withLocal
} from "./values.ts"
import type { Context, Datum, Lazy } from "./values.ts"

const literal = (node: NodeOf<"Literal">, { reader }: Context): Datum => {
  const { value } = node
  if (typeof value === "boolean") return value ? TRUE : FALSE
  if (typeof value === "string") return word(value)
  if (typeof value === "number" && Number.isSafeInteger(value)) return number(value)
  return node.raw === "null" ? reader.tla.call("Nil") : refuse(node, `the literal ${node.raw} is not supported`)
}

const variable = (node: NodeOf<"Identifier">, { locals, reader }: Context): Datum => {
  const local = locals.get(node.name)
  if (local !== undefined) return local()
  if (node.name === "undefined") return None
  return reader.definition(reader.program.resolve(node) ?? refuse(node, `${node.name} is not supported`))
}

const withParameter = (context: Context, node: AnyNode, argument: Lazy | undefined): Context => {
  if (node.type === "Identifier") return withLocal(context, node.name, argument ?? (() => opaque))
  if (node.type !== "AssignmentPattern") refuse(node, "this parameter is not supported")
  const fallback = (): Datum => read(node.right, context)
  return withLocal(context, nameOf(node.left)!, argument ? () => orDefault(argument(), fallback, node) : fallback)
}

const closure = (node: NodeOf<"ArrowFunctionExpression">, outer: Context): Callable =>
  new Callable(node.params.length, (args, path) => {
    const inner = node.params.reduce((context, param, n) => withParameter(context, param, args[n]), { ...outer, path })
    return node.body.type === "BlockStatement" ? result(node.body.body, inner, node) : read(node.body, inner)
  })

const call = (node: NodeOf<"CallExpression">, context: Context): Datum => {
  const spread = node.arguments.find(({ type }) => type === "SpreadElement")
  if (spread !== undefined) refuse(spread, "spread arguments are not supported")
  const method = propertyIn(node.callee)
  if (method === undefined) {
    const callee = read(node.callee, context)
    if (!(callee instanceof Callable)) refuse(node, "a function is expected")
    const args = node.arguments.map((argument) => once(() => read(argument, context)))
    return callee.call(args, pathTo(node, context), node)
  }
  const only = (): AnyNode =>
    node.arguments.length === 1 ? node.arguments[0]! : refuse(node, "one argument is expected")
  switch (`${nameOf(method.object)}.${method.name}`) {
    case "Math.max":
    case "Math.min": {
      const numbers = node.arguments.map((argument) => numberAt(argument, context))
      if (numbers.length === 0) refuse(node, "an argument is expected")
      const value = extreme(method.name === "max" ? "Max" : "Min", setOf(numbers.map((n) => n.value)))
      return maybe(value, and(...numbers.map(({ defined }) => defined)))
    }
    case "Object.keys": {
      const table = valueAt(only(), context)
      return isTable(table) ? table.domain[0]! : refuse(node, "a table is expected")
    }
    // The specification's entry has the configuration itself as its value.
    case "JSON.stringify":
      return toTerm(read(only(), context), "Value", node, "a configuration")
    default:
      return arrayMethod(valueAt(method.object, context), method.name, node, context)
  }
}

const expression = (node: AnyNode, context: Context): Datum => {
  switch (node.type) {
    case "Literal":
      return literal(node, context)
    case "Identifier":
      return variable(node, context)
    case "ArrowFunctionExpression":
      return closure(node, context)
    case "ConditionalExpression": {
      const { alternate, consequent, test } = node
      return branch(booleanAt(test, context), () => read(consequent, context), () => read(alternate, context), node)
    }
    case "UnaryExpression":
      if (node.operator !== "!") refuse(node, `the operator ${node.operator} is not supported`)
      return not(booleanAt(node.argument, context))
    case "LogicalExpression":
      return logical(node, context)
    case "BinaryExpression":
      return binary(node, context)
    case "MemberExpression": {
      const object = valueAt(node.object, context)
      const name = propertyIn(node)?.name
      return name === undefined ? element(object, node.property, context) : property(object, name, node, context)
    }
    case "ObjectExpression":
      return objectLiteral(node, context)
    case "ArrayExpression":
      return arrayLiteral(node, context)
    case "CallExpression":
      return call(node, context)
    default:
      return refuse(node, `${node.type} is not supported`)
  }
}

/** An operation on values of the wrong kind is refused at the innermost expression around it. */
export const evaluate = (node: AnyNode, context: Context): Datum => {
  try {
    return expression(node, context)
  } catch (error) {
    throw withPlace(error, placeOf(node))
  }
}
