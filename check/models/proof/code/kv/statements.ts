/** Runs the statements of a function of src/kv or src/shards on one path. */
import { FALSE, TRUE } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import { asRecord, condition, isRecord, nil, setOf, union } from "../../symbolic/index.ts"
import { declaredIn, located, refuse, statementsOf, unsupported } from "../syntax.ts"
import type { AnyNode, NodeOf } from "../syntax.ts"
import { objectOf, toTerm, toValue } from "./data.ts"
import type { Datum } from "./data.ts"
import { elementsOf } from "./lists.ts"
import { changeIn, loop } from "./loops.ts"
import type { Exit } from "./loops.ts"
import { identical } from "./operators.ts"
import { bind } from "./patterns.ts"
import { changed, hiding } from "./variables.ts"
import type { Place } from "./variables.ts"

export const holds = (formula: Term, place: Place): boolean => place.decide(condition(formula))

/** A condition: a boolean, or a record that may be `undefined` or `null`. */
export const truthOf = (node: AnyNode, place: Place): Term => {
  const datum = place.evaluate(node, place)
  if (datum === undefined || datum === nil) return FALSE
  return located(node, () => isRecord(toValue(datum)) ? TRUE : toTerm(datum, "Bool"))
}

const declare = (node: NodeOf<"VariableDeclaration">, place: Place): void => {
  if (node.kind !== "const" && node.kind !== "let") refuse(node, `${node.kind} is not supported`)
  for (const { id, init } of node.declarations) {
    const isNew = id.type === "Identifier" && (init?.type === "ObjectExpression" || init?.type === "ArrayExpression")
    bind(
      place,
      id,
      init ? place.evaluate(init, place) : undefined,
      node.kind === "let" ? "let" : isNew ? "new" : "constant"
    )
  }
}

const change = (node: AnyNode, place: Place): void => {
  const { field, kind, target, value } = changeIn(node) ?? unsupported(node)
  const datum = place.evaluate(value, place)
  const variable = changed(target, place, kind !== "assign")
  if (kind === "assign") variable.datum = datum
  else if (kind === "push") variable.datum = union(elementsOf(variable.datum), setOf([toValue(datum)]))
  else {
    if (field! in Object.prototype) refuse(node, "an object may have only plain fields")
    const { fields } = asRecord(toValue(variable.datum))
    variable.datum = { kind: "record", fields: { ...fields, ...objectOf({ [field!]: toValue(datum) }).fields } }
  }
}

const inOrder = (statements: readonly AnyNode[], place: Place): Exit => {
  for (const statement of statements) {
    const exit = located(statement, () => run(statement, place))
    if (exit !== undefined) return exit
  }
  return undefined
}

const block = (node: AnyNode, outer: Place): Exit =>
  inOrder(statementsOf(node), hiding(declaredIn(statementsOf(node)), outer, node))

const cases = (node: NodeOf<"SwitchStatement">, outer: Place): Exit => {
  const value = outer.evaluate(node.discriminant, outer)
  const from = (first: number): AnyNode[] => node.cases.slice(first).flatMap(({ consequent }) => consequent)
  const place = hiding(declaredIn(from(0)), outer, node)
  const matches = (test: AnyNode): boolean =>
    holds(identical(value, place.evaluate(test, place), test, place.decide), place)
  const matching = node.cases.findIndex(({ test }) => test && matches(test))
  const first = matching >= 0 ? matching : node.cases.findIndex(({ test }) => !test)
  const exit = first < 0 ? undefined : inOrder(from(first), place)
  return exit === "break" ? undefined : exit
}

const run = (node: AnyNode, place: Place): Exit => {
  switch (node.type) {
    case "EmptyStatement":
      return undefined
    case "BlockStatement":
      return block(node, place)
    case "ReturnStatement":
      return { result: node.argument ? place.evaluate(node.argument, place) : undefined }
    case "BreakStatement":
      return node.label ? unsupported(node) : "break"
    case "ContinueStatement":
      return node.label ? unsupported(node) : "continue"
    case "IfStatement": {
      const taken = holds(truthOf(node.test, place), place) ? node.consequent : node.alternate
      return taken ? block(taken, place) : undefined
    }
    case "SwitchStatement":
      return cases(node, place)
    case "ForOfStatement":
      return loop(node, place, (inner) => block(node.body, inner))
    case "VariableDeclaration":
      return void declare(node, place)
    case "ExpressionStatement":
      return void change(node.expression, place)
    default:
      return unsupported(node)
  }
}

/** What a function with this body returns. */
export const resultOf = (body: AnyNode, place: Place): Datum => {
  const exit = block(body, place)
  return typeof exit === "object" ? exit.result : refuse(body, "the function must end in `return`")
}
