/** Binary operators, with JavaScript's meaning for `undefined` and for the identity of objects. */
import { and, FALSE, le, minus, not, or, plus, some, TRUE } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asSet, equal, isRecord, isSequence, isTerm } from "../symbolic/index.ts"
import { isEmpty, isMajority, toSet } from "./lists.ts"
import { isLiteral, propertyIn, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import {
  booleanAt, branch, Maybe, maybe, numberAt, Optional, pathTo, read, toBoolean, toNumber, toValue, valueAt
} from "./values.ts"
import type { Context, Datum } from "./values.ts"

type Binary = NodeOf<"BinaryExpression">

const primitives = ["Int", "Bool", "Word", "Id"]

const comparisons: Readonly<Record<string, (a: Term, b: Term) => Term>> = {
  "<=": le, ">=": (a, b) => le(b, a), "<": (a, b) => not(le(b, a)), ">": (a, b) => not(le(a, b))
}

/** The list in `list.length`. */
const countedIn = (node: AnyNode): AnyNode | undefined =>
  propertyIn(node)?.name === "length" ? propertyIn(node)?.object : undefined

const identical = (node: Binary, context: Context): Term => {
  const counted = isLiteral(node.right, 0) ? countedIn(node.left) : undefined
  const list = counted && valueAt(counted, context)
  if (list !== undefined && !isSequence(list)) return isEmpty(asSet(list))
  const [left, right] = [read(node.left, context), read(node.right, context)]
  if (left instanceof Optional && right === TRUE) return toBoolean(left, node)
  if (left instanceof Maybe && right instanceof Maybe) refuse(node, "both numbers may be undefined")
  if (left instanceof Maybe || right instanceof Maybe) {
    const [a, b] = [toNumber(left, node), toNumber(right, node)]
    return and(a.defined, b.defined, equal(a.value, b.value))
  }
  const [a, b] = [toValue(left, node), toValue(right, node)]
  if (isTerm(a) && primitives.includes(a.sort)) return equal(a, b)
  // Equal objects need not be the same object, and equal configurations may have different places.
  return and(some("same", "Bool", pathTo(node, context)), isRecord(a) ? TRUE : equal(a, b))
}

/** `2 * part.length > whole.length`; `undefined` for any other expression. */
const majority = ({ left, operator, right }: Binary, context: Context): Term | undefined => {
  if (operator !== ">" || left.type !== "BinaryExpression" || left.operator !== "*") return undefined
  const [part, whole] = [countedIn(left.right), countedIn(right)]
  if (!isLiteral(left.left, 2) || part === undefined || whole === undefined) return undefined
  return isMajority(toSet(valueAt(part, context), part), toSet(valueAt(whole, context), whole), context)
}

export const binary = (node: Binary, context: Context): Datum => {
  const { operator } = node
  if (operator === "===") return identical(node, context)
  if (operator === "!==") return not(identical(node, context))
  const counted = majority(node, context)
  if (counted !== undefined) return counted
  const compare = comparisons[operator]
  if (compare === undefined && operator !== "+" && operator !== "-") {
    refuse(node, `the operator ${operator} is not supported`)
  }
  const [a, b] = [numberAt(node.left, context), numberAt(node.right, context)]
  const defined = and(a.defined, b.defined)
  if (compare !== undefined) return and(defined, compare(a.value, b.value))
  return maybe(operator === "+" ? plus(a.value, b.value) : minus(a.value, b.value), defined)
}

/** `datum`, or `fallback` in place of `undefined`: a parameter's default, or the right side of `??`. */
export const orDefault = (datum: Datum, fallback: () => Datum, node: AnyNode): Datum => {
  if (datum instanceof Optional && fallback() === datum.absent) return datum.value
  const value = datum instanceof Maybe ? refuse(node, "the number may be undefined or NaN") : toValue(datum, node)
  return isTerm(value) && ["Int", "Bool", "Word"].includes(value.sort)
    ? value
    : refuse(node, "only a number, a boolean or a string may have a default")
}

export const logical = (node: NodeOf<"LogicalExpression">, context: Context): Datum => {
  if (node.operator === "??") {
    const left = read(node.left, context)
    const right = (): Datum => read(node.right, context)
    const isRow = left instanceof Maybe && node.left.type === "MemberExpression"
    return isRow ? branch(left.defined, () => left.value, right, node) : orDefault(left, right, node)
  }
  const left = booleanAt(node.left, context)
  if (node.operator === "&&") return left === FALSE ? FALSE : and(left, booleanAt(node.right, context))
  return left === TRUE ? TRUE : or(left, booleanAt(node.right, context))
}
