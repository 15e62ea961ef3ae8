/**
 * Evaluates the functions of src/kv on one path. The subset has constants, `if`, `return` and expressions without side
 * effects. Evaluation is eager, so any other syntax on a path is refused.
 */
import { and, eq, FALSE, le, minus, not, number, plus, some, symbol, TRUE, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asRecord, isRecord, isTerm, tuple } from "../../symbolic/index.ts"
import type { Value } from "../../symbolic/index.ts"
import { product } from "../operators.ts"
import { boundBy, declaredIn, located, nameOf, propertyIn, refuse, statementsOf, unsupported } from "../syntax.ts"
import type { AnyNode, NodeOf } from "../syntax.ts"
import { closed } from "../values.ts"
import { Contents, contentsOf, emptyTable, noReply, objectOf, sizeOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"
import type { Decide } from "./paths.ts"

/** The value of a name that no function declares. `Table.get` is one such name. */
export type Resolve = (name: string, node: AnyNode) => Datum

type Locals = ReadonlyMap<string, Datum>

const onNumbers = new Map<string, (a: Term, b: Term, node: AnyNode) => Term>([
  ["+", plus],
  ["-", minus],
  ["*", product],
  ["<=", le],
  [">=", (a, b) => le(b, a)],
  ["<", (a, b) => not(le(b, a))],
  [">", (a, b) => not(le(a, b))]
])

const property = (object: Datum, name: string, node: AnyNode): Datum => {
  const value = toValue(object)
  if (name === "size" && !isRecord(value)) return sizeOf(contentsOf(value))
  const { fields } = asRecord(value)
  if (Object.hasOwn(fields, name)) return fields[name]!() === noReply ? undefined : fields[name]!()
  // The optional fields of a state, and of a machine's result.
  const optional = "sessions" in fields ? ["ends", "restored"] : "data" in fields ? ["ends"] : []
  return optional.includes(name) ? undefined : refuse(node, `the proof knows no field ${name} here`)
}

const notNull = (datum: Datum, node: AnyNode): Datum => {
  const value = datum === undefined ? undefined : toValue(datum)
  return value && isTerm(value) && value.sort === "Id" ? refuse(node, "a response may be null") : value
}

/** A response may be a boolean or a string. */
const asResponse = (term: Term): Term => term.sort === "Id" ? term : symbol(`response.of${term.sort}`, [term], "Id")

const same = (a: Term, b: Term): Term =>
  a.sort === "Id" || b.sort === "Id" ? eq(asResponse(a), asResponse(b)) : eq(a, b)

/** `a === b`. Two tables with the same contents may be different objects. */
const identical = (a: Datum, b: Datum, node: AnyNode): Term => {
  if (a === undefined || b === undefined) return a === b ? TRUE : FALSE
  const value = toValue(a)
  if (value !== emptyTable && !(isTerm(value) && value.sort === Contents)) return same(toTerm(a), toTerm(b))
  const [x, y] = [contentsOf(a), contentsOf(b)]
  return and(eq(x, y), some("sameTable", "Bool", [number(node.start), x, y]))
}

/** The value of a constant before its declaration. */
const undeclared = objectOf({})

/** A variable hides outer names in all of its scope, also before its declaration. */
const hiding = (names: readonly string[], outer: Locals, scope: AnyNode): Locals => {
  if (new Set(names).size < names.length) refuse(scope, "a function is declared twice")
  return new Map([...outer, ...names.map((name) => [name, undeclared] as const)])
}

export class Interpreter {
  readonly #resolve: Resolve
  readonly #decide: Decide

  constructor(resolve: Resolve, decide: Decide) {
    this.#resolve = resolve
    this.#decide = decide
  }

  evaluate(node: AnyNode, locals: Locals): Datum {
    return located(node, () => this.#expression(node, locals))
  }

  #bind(locals: Locals, pattern: AnyNode, datum: Datum): Locals {
    if (pattern.type === "Identifier") return new Map(locals).set(pattern.name, datum)
    if (pattern.type === "AssignmentPattern") {
      return this.#bind(locals, pattern.left, datum ?? this.evaluate(pattern.right, locals))
    }
    if (pattern.type === "ArrayPattern" && pattern.elements.length === 1 && pattern.elements[0]) {
      const pair = toValue(datum)
      if ("most" in pair && pair.most === 2) return this.#bind(locals, pattern.elements[0], pair.at(number(1)))
    }
    if (pattern.type !== "ObjectPattern") unsupported(pattern)
    return pattern.properties.reduce((outer, part) => {
      if (part.type !== "Property") unsupported(part)
      const name = part.computed ? undefined : nameOf(part.key)
      if (name === undefined) refuse(part, "a pattern may have only plain fields")
      return this.#bind(outer, part.value, located(part, () => property(datum, name, part)))
    }, locals)
  }

  /** A condition: a boolean, or a record that may be `undefined`. */
  #test(node: AnyNode, locals: Locals): Term {
    const datum = this.evaluate(node, locals)
    return located(node, () => datum === undefined ? FALSE : isRecord(toValue(datum)) ? TRUE : toTerm(datum, "Bool"))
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
        return of(this.#decide(this.#test(node.test, locals)) ? node.consequent : node.alternate)
      case "UnaryExpression":
        if (node.operator !== "!") refuse(node, `the operator ${node.operator} is not supported`)
        return not(this.#test(node.argument, locals))
      case "LogicalExpression":
        if (node.operator === "??") return notNull(of(node.left), node) ?? of(node.right)
        if (node.operator === "&&") return this.#holds(node.left, locals) ? of(node.right) : FALSE
        return this.#holds(node.left, locals) ? TRUE : of(node.right)
      case "BinaryExpression": {
        const [a, b] = [of(node.left), of(node.right)]
        if (node.operator === "===") return identical(a, b, node)
        if (node.operator === "!==") return not(identical(a, b, node))
        const operation = onNumbers.get(node.operator) ?? refuse(node, `the operator ${node.operator} is not supported`)
        return operation(toTerm(a, "Int"), toTerm(b, "Int"), node)
      }
      case "ObjectExpression":
        return this.#object(node, locals)
      case "ArrowFunctionExpression":
        return this.#closure(node, locals)
      case "CallExpression":
        return this.#call(node, locals)
      default:
        return unsupported(node)
    }
  }

  #object({ properties }: NodeOf<"ObjectExpression">, locals: Locals): Value {
    const fields: Record<string, Value> = {}
    let isClosed = true
    for (const part of properties) {
      if (part.type === "SpreadElement") {
        const spread = asRecord(toValue(this.evaluate(part.argument, locals)))
        isClosed &&= closed.has(spread)
        const unsure = closed.has(spread) ? undefined : Object.keys(fields).find((name) => !(name in spread.fields))
        if (unsure) refuse(part, `the spread object may have a field ${unsure} that the specification lacks`)
        for (const [name, value] of Object.entries(spread.fields)) fields[name] = value()
      } else {
        const name = part.computed || part.kind !== "init" ? undefined : nameOf(part.key)
        if (name === undefined || name in Object.prototype) refuse(part, "an object may have only plain fields")
        fields[name] = toValue(this.evaluate(part.value, locals) ?? (name === "reply" ? noReply : undefined))
      }
    }
    const object = objectOf(fields)
    if (isClosed) closed.add(object)
    return object
  }

  #closure(node: NodeOf<"ArrowFunctionExpression">, outer: Locals): Callable {
    if (node.async) refuse(node, "an async function is not supported")
    return (args, decide) => {
      const interpreter = new Interpreter(this.#resolve, decide)
      const start = hiding(node.params.flatMap(boundBy), outer, node)
      const locals = node.params.reduce((inner, pattern, n) => interpreter.#bind(inner, pattern, args[n]), start)
      return node.body.type === "BlockStatement"
        ? interpreter.#block(node.body, locals, () => refuse(node, "the function must end in `return`"))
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

  /** What the function returns if it runs this block, and after it `then`. */
  #block(node: AnyNode, outer: Locals, then: () => Datum): Datum {
    const statements = statementsOf(node).filter(({ type }) => type !== "EmptyStatement")
    return this.#returned(statements, hiding(declaredIn(statements), outer, node), then)
  }

  #returned([node, ...rest]: readonly AnyNode[], locals: Locals, then: () => Datum): Datum {
    if (node === undefined) return then()
    if (node.type === "ReturnStatement") return node.argument ? this.evaluate(node.argument, locals) : undefined
    if (node.type === "IfStatement") {
      const taken = this.#decide(this.#test(node.test, locals)) ? node.consequent : node.alternate
      const after = (): Datum => this.#returned(rest, locals, then)
      return taken ? this.#block(taken, locals, after) : after()
    }
    if (node.type !== "VariableDeclaration") unsupported(node)
    if (node.kind !== "const") refuse(node, `${node.kind} is not supported`)
    const declared = node.declarations
      .reduce((outer, { id, init }) => this.#bind(outer, id, this.evaluate(init!, outer)), locals)
    return this.#returned(rest, declared, then)
  }
}
