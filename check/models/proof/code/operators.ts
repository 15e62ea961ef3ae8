/** Binary operators, with JavaScript's meaning for `undefined` and for the identity of objects. */
import { and, eq, FALSE, le, minus, not, or, plus, some, sum, TRUE, valueOf } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { equal, isRecord, isTerm, nil } from "../symbolic/index.ts"
import { equals, exceeds, withConstant } from "./counts.ts"
import { hasRow } from "./objects.ts"
import { refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import {
  assuming,
  branch,
  Callable,
  Count,
  either,
  hasSort,
  inEach,
  isNull,
  Maybe,
  maybe,
  narrowed,
  None,
  Optional,
  keyAt,
  read,
  toBoolean,
  toNumber,
  toValue
} from "./values.ts"
import type { Context, Datum } from "./values.ts"

const primitives = ["Int", "Bool", "Word", "Id"]

/** Whether a datum that is no choice is `undefined`. */
const isUndefined = (datum: Datum, node: AnyNode, context: Context): Term => {
  if (datum instanceof Maybe) return and(not(datum.defined), some("notNaN", "Bool", keyAt(node, context)))
  if (datum !== None && !(datum instanceof Callable || datum instanceof Count)) toValue(datum, node)
  return datum === None ? TRUE : FALSE
}

/** Whether a datum that is no choice is `undefined` or `null`. */
export const isNullish = (datum: Datum, node: AnyNode, context: Context): Term =>
  hasSort(datum, "Id") ? eq(datum, nil) : isUndefined(datum, node, context)

const isSame = (left: Datum, right: Datum, node: AnyNode, context: Context): Term => {
  if (left === None || right === None) return isUndefined(left === None ? right : left, node, context)
  if (left instanceof Count || right instanceof Count) return equals(left, right, node)
  if (left instanceof Optional && left.absent === FALSE && right === TRUE) return left.value
  if (left instanceof Maybe && right instanceof Maybe) refuse(node, "both numbers may be undefined")
  if (left instanceof Maybe || right instanceof Maybe) {
    const [a, b] = [toNumber(left, node), toNumber(right, node)]
    return and(a.defined, b.defined, equal(a.value, b.value))
  }
  const [a, b] = [toValue(left, node), toValue(right, node)]
  if ((isTerm(a) && primitives.includes(a.sort)) || isNull(b)) return equal(a, b)
  // Equal objects need not be the same object, and equal configurations may have different places.
  return and(some("same", "Bool", keyAt(node, context)), isRecord(a) ? TRUE : equal(a, b))
}

/** `left === right`. */
export const identical = (left: Datum, right: Datum, node: AnyNode, context: Context): Term =>
  toBoolean(inEach(left, (a) => inEach(right, (b) => isSame(a, b, node, context))), node)

/** `left == right`, where one side is `null` or `undefined`. */
const looselyEqual = (left: Datum, right: Datum, node: AnyNode, context: Context): Term => {
  const other = right === None || isNull(right) ? left : left === None || isNull(left) ? right : undefined
  if (other === undefined) refuse(node, "the operators == and != may compare only with null or undefined")
  return toBoolean(inEach(other, (leaf) => isNullish(leaf, node, context)), node)
}

/** `a <= b` if `orEqual`, else `a < b`. */
const isBelow = (a: Datum, b: Datum, orEqual: boolean, node: AnyNode, context: Context): Term => {
  if (a instanceof Count || b instanceof Count) {
    return orEqual ? not(exceeds(a, b, node, context)) : exceeds(b, a, node, context)
  }
  const [x, y] = [toNumber(a, node), toNumber(b, node)]
  return and(x.defined, y.defined, orEqual ? le(x.value, y.value) : not(le(y.value, x.value)))
}

export const product = (a: Term, b: Term, node: AnyNode): Term => {
  const [factor, term] = valueOf(a) === undefined ? [valueOf(b), a] : [valueOf(a), b]
  return sum([[factor ?? refuse(node, "the operator * needs a constant on one side"), term]])
}

const arithmetic = new Map<string, (a: Term, b: Term, node: AnyNode) => Term>([
  ["+", plus],
  ["-", minus],
  ["*", product]
])

export const binary = (node: NodeOf<"BinaryExpression">, context: Context): Datum => {
  const { operator } = node
  if (operator === "in") return hasRow(node.right, node.left, context)
  const [left, right] = [read(node.left, context), read(node.right, context)] as const
  switch (operator) {
    case "===":
      return identical(left, right, node, context)
    case "!==":
      return not(identical(left, right, node, context))
    case "==":
      return looselyEqual(left, right, node, context)
    case "!=":
      return not(looselyEqual(left, right, node, context))
    case "<":
    case "<=":
      return isBelow(left, right, operator === "<=", node, context)
    case ">":
    case ">=":
      return isBelow(right, left, operator === ">=", node, context)
  }
  if (left instanceof Count || right instanceof Count) return withConstant(left, operator, right, node)
  const operation = arithmetic.get(operator) ?? refuse(node, `the operator ${operator} is not supported`)
  const [a, b] = [toNumber(left, node), toNumber(right, node)]
  return maybe(operation(a.value, b.value, node), and(a.defined, b.defined))
}

/** `datum`, or `fallback` in place of `undefined`: a default value. With `orNull`, it is `datum ?? fallback`. */
export const orDefault = (
  datum: Datum,
  fallback: () => Datum,
  node: AnyNode,
  context: Context,
  orNull = false
): Datum =>
  inEach(datum, (leaf) => {
    if (leaf instanceof Optional && fallback() === leaf.absent) return leaf.value
    const isAbsent = (orNull ? isNullish : isUndefined)(leaf, node, context)
    return isAbsent === FALSE ? leaf : either(isAbsent, fallback(), leaf)
  })

export const logical = (node: NodeOf<"LogicalExpression">, context: Context): Datum => {
  const left = read(node.left, context)
  const right = (here: Context): Datum => read(node.right, here)
  if (node.operator === "??") return orDefault(left, () => right(context), node, context, true)
  const isAnd = node.operator === "&&"
  const test = toBoolean(left, node.left)
  const goesOn = isAnd ? test : not(test)
  if (!hasSort(left, "Bool")) {
    const present = !isAnd && left instanceof Optional ? left.value : left
    return branch(goesOn, context, right, (here) => narrowed(present, here))
  }
  if (goesOn === FALSE) return left
  const second = right(assuming(goesOn, context))
  if (hasSort(second, "Bool")) return isAnd ? and(test, second) : or(test, second)
  return either(goesOn, second, isAnd ? FALSE : TRUE)
}
