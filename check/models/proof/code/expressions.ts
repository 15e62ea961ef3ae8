/** Evaluates an expression of TypeScript on symbolic values. Whatever has no case here is refused. */
import { and, FALSE, minus, not, number, TRUE, word } from "../logic/index.ts"
import { extreme, nil, once, setOf } from "../symbolic/index.ts"
import { transformed } from "./counts.ts"
import { arrayLiteral, arrayMethod } from "./lists.ts"
import { element, inObject, objectLiteral, property } from "./objects.ts"
import { binary, isNullish, logical } from "./operators.ts"
import { bound } from "./patterns.ts"
import type { Definition } from "./Program.ts"
import { result } from "./statements.ts"
import { located, nameOf, propertyIn, refuse, unsupported } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import {
  booleanAt,
  branch,
  Callable,
  Count,
  either,
  inEach,
  isTable,
  loaded,
  maybe,
  narrowed,
  None,
  numberAt,
  pathTo,
  read,
  Text,
  toTerm,
  valueAt
} from "./values.ts"
import type { Context, Datum } from "./values.ts"

const literal = (node: NodeOf<"Literal">): Datum => {
  const { value } = node
  if (typeof value === "boolean") return value ? TRUE : FALSE
  if (typeof value === "string") return word(value)
  if (typeof value === "number" && Number.isSafeInteger(value)) return number(value)
  return node.raw === "null" ? nil : refuse(node, `the literal ${node.raw} is not supported`)
}

const variable = (node: NodeOf<"Identifier">, { locals, reader }: Context): Datum => {
  const local = locals.get(node.name)
  if (local !== undefined) return local()
  if (node.name === "undefined") return None
  return reader.definition(reader.program.resolve(node) ?? refuse(node, `${node.name} is not supported`))
}

const closure = (node: NodeOf<"ArrowFunctionExpression">, outer: Context): Callable =>
  new Callable(node.params.length, (args, path) => {
    const start: Context = { ...outer, path }
    const inner = node.params.reduce((context, param, n) => bound(context, param, args[n] ?? (() => None)), start)
    return node.body.type === "BlockStatement" ? result(node.body.body, inner) : read(node.body, inner)
  })

/** The definition in `Namespace.name`. */
const imported = (node: AnyNode, { locals, reader }: Context): Definition | undefined => {
  const namespace = nameOf(propertyIn(node)?.object)
  return namespace === undefined || locals.has(namespace) ? undefined : reader.program.resolve(node)
}

const isOptional = (node: AnyNode): boolean =>
  node.type === "MemberExpression" && (node.optional || isOptional(node.object))

/** Evaluates a chain such as `a?.b.c`, and hands its value to `rest`, unless a `?.` ends the chain. */
const member = (node: AnyNode, context: Context, rest: (datum: Datum) => Datum): Datum => {
  if (node.type !== "MemberExpression") return rest(read(node, context))
  const definition = imported(node, context)
  if (definition !== undefined) return rest(context.reader.definition(definition))
  const name = propertyIn(node)?.name
  const select = (object: Datum): Datum =>
    rest(
      narrowed(
        located(
          node,
          () => name === undefined ? element(object, node.property, context) : property(object, name, node, context)
        ),
        context
      )
    )
  const unlessNullish = (leaf: Datum): Datum => {
    const isAbsent = isNullish(leaf, node, context)
    return isAbsent === TRUE ? None : either(isAbsent, None, select(leaf))
  }
  return member(node.object, context, (object) => node.optional ? inEach(object, unlessNullish) : select(object))
}

const call = (node: NodeOf<"CallExpression">, context: Context): Datum => {
  const spread = node.arguments.find(({ type }) => type === "SpreadElement")
  if (spread !== undefined) refuse(spread, "spread arguments are not supported")
  if (node.optional || isOptional(node.callee)) refuse(node, "a call after `?.` is not supported")
  const method = propertyIn(node.callee)
  if (method === undefined || imported(node.callee, context) !== undefined) {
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
    case "Math.floor": {
      const count = read(only(), context)
      return count instanceof Count ? transformed(count, "floor", node) : refuse(node, "only a count may be rounded")
    }
    case "Object.keys": {
      const table = valueAt(only(), context)
      return isTable(table) ? table.domain[0]! : refuse(node, "a table is expected")
    }
    // The specification's entry has the configuration itself as its value.
    case "JSON.stringify": {
      const configuration = inEach(
        read(only(), context),
        (leaf) => leaf instanceof Text ? refuse(node, "a configuration is expected, not its text") : leaf
      )
      return new Text(toTerm(configuration, "Value", node, "a configuration"))
    }
    default:
      return inObject(read(method.object, context), node, (list) => arrayMethod(list, method.name, node, context))
  }
}

const unary = (node: NodeOf<"UnaryExpression">, context: Context): Datum => {
  if (node.operator === "!") return not(booleanAt(node.argument, context))
  if (node.operator !== "-") refuse(node, `the operator ${node.operator} is not supported`)
  const { defined, value } = numberAt(node.argument, context)
  return maybe(minus(number(0), value), defined)
}

const expression = (node: AnyNode, context: Context): Datum => {
  switch (node.type) {
    case "Literal":
      return literal(node)
    case "Identifier":
      return variable(node, context)
    case "ArrowFunctionExpression":
      return closure(node, context)
    case "ConditionalExpression": {
      const { alternate, consequent, test } = node
      return branch(booleanAt(test, context), context, (c) => read(consequent, c), (c) => read(alternate, c))
    }
    case "UnaryExpression":
      return unary(node, context)
    case "LogicalExpression":
      return logical(node, context)
    case "BinaryExpression":
      return binary(node, context)
    case "ChainExpression":
      return read(node.expression, context)
    case "MemberExpression":
      return member(node, context, (datum) => datum)
    case "ObjectExpression":
      return objectLiteral(node, context)
    case "ArrayExpression":
      return arrayLiteral(node, context)
    case "CallExpression":
      return call(node, context)
    default:
      return unsupported(node)
  }
}

export const evaluate = (node: AnyNode, context: Context): Datum =>
  located(node, () => narrowed(loaded(expression(node, context)), context))
