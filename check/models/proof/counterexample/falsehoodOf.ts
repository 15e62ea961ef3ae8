/** Descends into a false formula on concrete values, to the innermost part that is false or has no value. */
import { boxes } from "../../scenarios/story/Notation.ts"
import { WholeLog } from "../concrete/Logs.ts"
import { asSet, EvaluationError, FunctionValue, isRecord, show } from "../concrete/values.ts"
import type { Value } from "../concrete/values.ts"
import { infix } from "../tla/operators.ts"
import type { Definition, Modules, Node } from "../tla/index.ts"
import type { Condition, Falsehood } from "./Counterexample.ts"
import { formulaText } from "./formulaText.ts"
import { entriesOf } from "./toCode.ts"

export interface Language {
  readonly modules: Modules
  readonly evaluate: (node: Node, values: Readonly<Record<string, Value>>) => Value
  readonly conditionOf: (name: string) => Condition | undefined
}

/** An expression in its scope. */
interface Part {
  readonly node: Node
  readonly values: Readonly<Record<string, Value>>
  readonly lets: ReadonlyArray<Definition>
  readonly within: ReadonlyArray<Condition>
  /** The true antecedent of the nearest implication in the same definition. */
  readonly antecedent?: Node | undefined
}

/** Servers, messages and abstract states are too long for a line, and are shown elsewhere. */
const valueText = (v: Value): string | undefined =>
  v instanceof WholeLog
    ? boxes(entriesOf(v.cuts.slice(1).map(({ last }) => last))) || "[]"
    : isRecord(v) && "value" in v
    ? boxes(entriesOf([v]))
    : v instanceof FunctionValue || (isRecord(v) && !("voters" in v))
    ? undefined
    : show(v).replaceAll('"', "")

const connectives = new Set(["/\\", "\\/", "~", "=>", "<=>"])

/** The operands of the relations in a formula. */
const operandsIn = (node: Node): ReadonlyArray<Node> =>
  node.t === "call" && connectives.has(node.name)
    ? node.args.flatMap(operandsIn)
    : node.t === "apply" || (node.t === "call" && node.args.length > 0)
    ? node.args
    : [node]

/** `name(args)` must be false, or have no value. */
export const falsehoodOf = (language: Language, name: string, args: ReadonlyArray<Value>): Falsehood => {
  const { conditionOf, evaluate, modules } = language

  const valueOf = ({ lets, node, values }: Part): Value | EvaluationError => {
    try {
      return evaluate(lets.length === 0 ? node : { ...node, t: "let", definitions: lets, body: node }, values)
    } catch (error) {
      if (error instanceof EvaluationError) return error
      throw error
    }
  }
  const isUndefined = (part: Part) => valueOf(part) instanceof EvaluationError
  const fails = (part: Part) => valueOf(part) !== true

  const bodyOf = (called: string, given: ReadonlyArray<Value>, outer: ReadonlyArray<Condition>): Part => {
    const { body, params } = modules.get(called)!
    const values = Object.fromEntries(params.map((param, n) => [param, given[n]!]))
    return { node: body, values, lets: [], within: [...outer, conditionOf(called)!] }
  }

  /** What a name, a LET or the field of a record stands for. */
  const unfolded = (part: Part): Part | undefined => {
    const { lets, node, within } = part
    if (node.t === "let") return { ...part, node: node.body, lets: [...lets, ...node.definitions] }
    if (node.t === "field") {
      let of: Part | undefined = { ...part, node: node.of }
      while (of !== undefined && of.node.t !== "record") of = unfolded(of)
      const found = of?.node.t === "record" ? of.node.fields.find(([field]) => field === node.name) : undefined
      return found && { ...of!, node: found[1], within }
    }
    if (node.t !== "call" || Object.hasOwn(part.values, node.name)) return undefined
    const local = lets.find((definition) => definition.name === node.name)
    if (local !== undefined) return local.params.length === 0 ? { ...part, node: local.body } : undefined
    // The operators of the specification, and infix operators, are clearer by their names.
    if (infix.has(node.name) || !conditionOf(node.name)?.file.includes("/proof/")) return undefined
    const given = node.args.map((arg) => valueOf({ ...part, node: arg }))
    return given.some((v) => v instanceof EvaluationError)
      ? undefined
      : bodyOf(node.name, given as Array<Value>, within)
  }

  /** The part that causes this one to be false or undefined. */
  const causeOf = (part: Part): Part | undefined => {
    const { node } = part
    const at = (inner: Node): Part => ({ ...part, node: inner })
    if (node.t === "if")
      return isUndefined(at(node.c))
        ? at(node.c)
        : at(valueOf(at(node.c)) === true ? node.a : node.b)
    if (node.t === "\\A") {
      const [first, ...bound] = node.bound
      const set = valueOf(at(first!.set))
      if (set instanceof EvaluationError) return at(first!.set)
      const body = at(bound.length === 0 ? node.body : { ...node, bound })
      return asSet(set).elements().map((x) => ({ ...body, values: { ...part.values, [first!.name]: x } })).find(fails)
    }
    if (node.t === "call" && node.name === "/\\") return node.args.map(at).find(fails)
    if (node.t === "call" && node.name === "=>") {
      const [antecedent, consequent] = node.args as [Node, Node]
      return isUndefined(at(antecedent)) ? at(antecedent) : { ...at(consequent), antecedent }
    }
    if (!isUndefined(part)) return unfolded(part)
    const operands = node.t === "call" ? node.args : node.t === "apply"
      ? [node.of, ...node.args]
      : node.t === "record"
      ? node.fields.map(([, value]) => value)
      : node.t === "field"
      ? [node.of]
      : []
    return operands.map(at).find(isUndefined) ?? unfolded(part)
  }

  let part = bodyOf(name, args, [])
  for (let cause = causeOf(part); cause !== undefined; cause = causeOf(part)) part = cause

  const { node, within } = part
  const result = valueOf(part)
  const antecedent = within.length > 1 && result === false ? part.antecedent : undefined
  const formula: Node = antecedent === undefined ? node : { ...node, t: "call", name: "=>", args: [antecedent, node] }
  const values = operandsIn(formula).flatMap((operand) => {
    const value = valueOf({ ...part, node: operand })
    const text = value instanceof EvaluationError ? undefined : valueText(value)
    const isLiteral = operand.t === "number" || operand.t === "string" || text === formulaText(operand)
    return text === undefined || isLiteral ? [] : [`${formulaText(operand)} is ${text}`]
  })
  const problem = result instanceof EvaluationError ? [`the expression has no value: ${result.message}`] : []
  return { within, formula: formulaText(formula), values: [...new Set(values), ...problem] }
}
