/**
 * Evaluates the functions of src/kv on one path. The subset has constants, `if`, `return` and expressions without side
 * effects. Evaluation is eager, so any other syntax on a path is refused.
 */
import { and, eq, FALSE, le, minus, not, number, plus, some, symbol, TRUE, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asRecord, isRecord, isTerm, tuple } from "../../symbolic/index.ts"
import type { Value } from "../../symbolic/index.ts"
import { withPlace } from "../../tla/index.ts"
import { childrenOf, nameOf, placeOf, propertyIn, refuse, statementsOf } from "../syntax.ts"
import type { AnyNode, NodeOf } from "../syntax.ts"
import { Contents, contentsOf, emptyTable, objectOf, sizeOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"
import type { Decide } from "./paths.ts"

/** The value of a name that no function declares. `Table.get` is one such name. */
export type Resolve = (name: string, node: AnyNode) => Datum

type Locals = ReadonlyMap<string, Datum>

const onNumbers = new Map<string, (a: Term, b: Term) => Term>([
  ["+", plus], ["-", minus], ["<=", le], [">=", (a, b) => le(b, a)],
  ["<", (a, b) => not(le(b, a))], [">", (a, b) => not(le(a, b))]
])

const property = (object: Datum, name: string, node: AnyNode): Datum => {
  const value = toValue(object)
  if (name === "size" && !isRecord(value)) return sizeOf(contentsOf(value))
  const { fields } = asRecord(value)
  if (Object.hasOwn(fields, name)) return fields[name]!()
  const mayBeAbsent = "sessions" in fields && ["ends", "restored"].includes(name)
  return mayBeAbsent ? undefined : refuse(node, `the proof knows no field ${name} here`)
}

const notNull = (datum: Datum, node: AnyNode): Datum => {
  const value = datum === undefined ? undefined : toValue(datum)
  return value && isTerm(value) && value.sort === "Id" ? refuse(node, "a response may be null") : value
}

/** `a === b`. Two tables with the same contents may be different objects. */
const identical = (a: Datum, b: Datum, node: AnyNode): Term => {
  if (a === undefined || b === undefined) return a === b ? TRUE : FALSE
  const value = toValue(a)
  if (value !== emptyTable && !(isTerm(value) && value.sort === Contents)) return eq(toTerm(a), toTerm(b))
  const [x, y] = [contentsOf(a), contentsOf(b)]
  return and(eq(x, y), some("sameTable", "Bool", [number(node.start), x, y]))
}

/** The value of a constant before its declaration. */
const undeclared = objectOf({})

const namesIn = (pattern: AnyNode): string[] =>
  pattern.type === "Identifier" ? [pattern.name] : childrenOf(pattern).flatMap(namesIn)

const bind = (locals: Locals, pattern: AnyNode, datum: Datum): Locals => {
  if (pattern.type === "Identifier") return new Map(locals).set(pattern.name, datum)
  if (pattern.type === "ArrayPattern" && pattern.elements.length === 1 && pattern.elements[0]) {
    const pair = toValue(datum)
    if ("most" in pair && pair.most === 2) return bind(locals, pattern.elements[0], pair.at(number(1)))
  }
  if (pattern.type !== "ObjectPattern") refuse(pattern, "this pattern is not supported")
  return pattern.properties.reduce((outer, part) => part.type === "Property" && part.shorthand
    ? bind(outer, part.value, property(datum, nameOf(part.key)!, part))
    : refuse(part, "this pattern is not supported"), locals)
}

export class Interpreter {
  readonly #resolve: Resolve
  readonly #decide: Decide

  constructor(resolve: Resolve, decide: Decide) {
    this.#resolve = resolve
    this.#decide = decide
  }

  evaluate(node: AnyNode, locals: Locals): Datum {
    try {
      return this.#expression(node, locals)
    } catch (error) {
      throw withPlace(error, placeOf(node))
    }
  }

  #holds(node: AnyNode, locals: Locals): boolean {
    return this.#decide(toTerm(this.evaluate(node, locals), "Bool"))
  }

  #expression(node: AnyNode, locals: Locals): Datum {
    const of = (part: AnyNode): Datum => this.evaluate(part, locals)
    switch (node.type) {
      case "Literal":
        if (typeof node.value === "boolean") return node.value ? TRUE : FALSE
        if (typeof node.value === "string") return word(node.value)
        if (!Number.isSafeInteger(node.value)) refuse(node, "this literal is not supported")
        return number(Number(node.value))
      case "Identifier": {
        const datum = locals.has(node.name) ? locals.get(node.name) : this.#resolve(node.name, node)
        return datum === undeclared ? refuse(node, `${node.name} is used before its declaration`) : datum
      }
      case "ChainExpression":
        return of(node.expression)
      case "MemberExpression": {
        const { name, object } = propertyIn(node) ?? refuse(node, "a computed property is not supported")
        if (/^[A-Z]/.test(nameOf(object) ?? "") && !locals.has(nameOf(object)!)) {
          return this.#resolve(`${nameOf(object)}.${name}`, node)
        }
        const owner = of(object)
        return node.optional && owner === undefined ? undefined : property(owner, name, node)
      }
      case "ConditionalExpression":
        return of(this.#holds(node.test, locals) ? node.consequent : node.alternate)
      case "LogicalExpression":
        if (node.operator === "??") return notNull(of(node.left), node) ?? of(node.right)
        if (node.operator === "&&") return this.#holds(node.left, locals) ? of(node.right) : FALSE
        return this.#holds(node.left, locals) ? TRUE : of(node.right)
      case "BinaryExpression": {
        const [a, b] = [of(node.left), of(node.right)]
        if (node.operator === "===") return identical(a, b, node)
        if (node.operator === "!==") return not(identical(a, b, node))
        const operation = onNumbers.get(node.operator) ?? refuse(node, `the operator ${node.operator} is not supported`)
        return operation(toTerm(a, "Int"), toTerm(b, "Int"))
      }
      case "ObjectExpression":
        return objectOf(Object.fromEntries(node.properties.flatMap((part) => this.#fields(part, locals))))
      case "ArrowFunctionExpression":
        return this.#closure(node, locals)
      case "CallExpression":
        return this.#call(node, locals)
      default:
        return refuse(node, `${node.type} is not supported`)
    }
  }

  #fields(part: NodeOf<"Property" | "SpreadElement">, locals: Locals): Array<readonly [string, Value]> {
    if (part.type === "SpreadElement") {
      const { fields } = asRecord(toValue(this.evaluate(part.argument, locals)))
      return Object.entries(fields).map(([name, value]) => [name, value()])
    }
    const name = part.computed || part.kind !== "init" ? undefined : nameOf(part.key)
    if (name === undefined || name in Object.prototype) refuse(part, "an object may have only plain fields")
    return [[name, toValue(this.evaluate(part.value, locals))]]
  }

  #closure(node: NodeOf<"ArrowFunctionExpression">, outer: Locals): Callable {
    if (node.async) refuse(node, "an async function is not supported")
    return (args, decide) => {
      const locals = node.params.reduce((inner, pattern, n) => bind(inner, pattern, args[n]), outer)
      const interpreter = new Interpreter(this.#resolve, decide)
      return node.body.type === "BlockStatement"
        ? interpreter.#block(node.body, locals)
        : interpreter.evaluate(node.body, locals)
    }
  }

  #call(node: NodeOf<"CallExpression">, locals: Locals): Datum {
    const args = node.arguments.map((argument) => this.evaluate(argument, locals))
    const method = propertyIn(node.callee)
    if (method?.name === "reduce") return this.#reduced(method.object, args, locals)
    const callee = this.evaluate(node.callee, locals)
    return typeof callee === "function" ? callee(args, this.#decide) : refuse(node, "a function is expected")
  }

  /** `[...changes].reduce(step, table)`: some table, which the changes, the step and the first table determine. */
  #reduced(list: AnyNode, [step, first]: readonly Datum[], locals: Locals): Term {
    const spread = list.type === "ArrayExpression" && list.elements.length === 1 ? list.elements[0] : undefined
    if (spread?.type !== "SpreadElement" || typeof step !== "function") refuse(list, "this reduce is not supported")
    const change = tuple([symbol("reduce.key", [], "Word"), symbol("reduce.value", [], "Word")])
    const next = step([symbol("reduce.table", [], Contents), change], () => refuse(list, "the step may not branch"))
    return some("reduce", Contents, [this.evaluate(spread.argument, locals), next, first].map(contentsOf))
  }

  /** A constant hides outer names in all of its block, also before its declaration. */
  #block(node: AnyNode, outer: Locals): Datum {
    const statements = statementsOf(node)
    const patterns = statements.flatMap((part) => part.type === "VariableDeclaration" ? part.declarations : [])
    const hidden = patterns.flatMap(({ id }) => namesIn(id)).map((name) => [name, undeclared] as const)
    return this.#returned(statements, new Map([...outer, ...hidden]), node)
  }

  /** What these statements of `parent` return. */
  #returned([node, ...rest]: readonly AnyNode[], locals: Locals, parent: AnyNode): Datum {
    if (node === undefined) refuse(parent, "a branch must end in `return`")
    if (node.type === "ReturnStatement" && node.argument && rest.length === 0) {
      return this.evaluate(node.argument, locals)
    }
    if (node.type === "IfStatement" && !node.alternate) {
      const isTaken = this.#holds(node.test, locals)
      return isTaken ? this.#block(node.consequent, locals) : this.#returned(rest, locals, parent)
    }
    if (node.type !== "VariableDeclaration" || node.kind !== "const") refuse(node, `${node.type} is not supported here`)
    const declared = node.declarations
      .reduce((outer, { id, init }) => bind(outer, id, this.evaluate(init!, outer)), locals)
    return this.#returned(rest, declared, parent)
  }
}
