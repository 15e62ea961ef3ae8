/**
 * Arrays. A list of entries or of pieces is a sequence. Any other list is read as a set, so nothing may depend on its
 * order. Lists of servers are counted, so the reader admits no way to build one with a duplicate unnoticed.
 */
import { FALSE, ite, le, not, number, or, plus, some, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  asGroup, asSet, concat, condition, extreme, filter, image, isSequence, isTerm, merge, sequence, setOf, subSeq, tuple,
  union
} from "../symbolic/index.ts"
import type { Sets, Value } from "../symbolic/index.ts"
import { nameOf, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { Callable, Maybe, pathTo, read, toBoolean, toTerm, toValue, valueAt } from "./values.ts"
import type { Context, Datum } from "./values.ts"

const isServer = (value: Value): value is Term => isTerm(value) && value.sort === "Id"

/** The list with one more element. Of a list that has a server twice, nothing is known. */
const withOne = (set: Sets, element: Value): Sets => {
  const larger = union(set, setOf([element]))
  if (!isServer(element)) return larger
  return asSet(merge(condition(set.has(element)), some("twice", "Group", [asGroup(set), element]), larger))
}

export const toSet = (list: Value, node: AnyNode): Sets => {
  if (!isSequence(list)) return asSet(list)
  if (list.most === undefined) refuse(node, "a sequence is used as a set")
  const places = Array.from({ length: list.most }, (_, n) => number(n + 1))
  if (list.length === number(places.length) && (places.length < 2 || !isServer(list.at(places[0]!)))) {
    return setOf(places.map((n) => list.at(n)))
  }
  return places.reduce((set, n) => asSet(merge(le(n, list.length), withOne(set, list.at(n)), set)), setOf([]))
}

/** An element that `map` or `push` yields. Two such elements may be equal. */
export const uncounted = (element: Value, node: AnyNode): Value =>
  isServer(element) ? refuse(node, "the list of servers may get a duplicate") : element

export const isEmpty = (set: Sets): Term => set.all(() => FALSE)

/** `2 * part.length > whole.length`: the only way to count that the proof knows. */
export const isMajority = (part: Sets, whole: Sets, { reader }: Context): Term => ite(
  condition(part.all(whole.has)),
  reader.tla.call("Majority", part, whole) as Term,
  some("counted", "Bool", [asGroup(part), asGroup(whole)])
)

const elementsOf = (node: NodeOf<"ArrayExpression">): ReadonlyArray<AnyNode> =>
  node.elements.map((element) => element ?? refuse(node, "the array has a hole"))

/** `new Set([a, ...b])`, which drops duplicates; `undefined` for any other expression. */
const distinct = (node: AnyNode, context: Context): Sets | undefined => {
  if (node.type !== "NewExpression" || nameOf(node.callee) !== "Set") return undefined
  const [list] = node.arguments
  if (list?.type !== "ArrayExpression") refuse(node, "a set must be made from an array literal")
  const parts = elementsOf(list).map((part) =>
    part.type === "SpreadElement" ? toSet(valueAt(part.argument, context), part) : setOf([valueAt(part, context)]))
  return parts.reduce(union, setOf([]))
}

export const arrayLiteral = (node: NodeOf<"ArrayExpression">, context: Context): Value => {
  const elements = elementsOf(node)
  const spread = elements.flatMap((e) => e.type === "SpreadElement"
    ? [distinct(e.argument, context) ?? valueAt(e.argument, context)]
    : [])
  const single = elements.flatMap((e) => e.type === "SpreadElement" ? [] : [valueAt(e, context)])
  const [first, second] = spread
  if (first === undefined) return tuple(single)
  if (second === undefined) return single.reduce(withOne, toSet(first, node))
  return elements.length === 2 && isSequence(first) && isSequence(second)
    ? concat(first, second)
    : refuse(node, "only two sequences may be joined")
}

/** The function that a method gets. JavaScript would also hand it the index and the array. */
const callbackAt = (node: AnyNode, context: Context): (element: Value) => Datum => {
  const callback = read(node, context)
  if (!(callback instanceof Callable) || callback.parameters > 1) refuse(node, "a callback may have one parameter")
  return (element) => {
    const term = isTerm(element) ? element : refuse(node, "the elements of the list are too complex")
    return callback.call([() => element], [...pathTo(node, context), term], node)
  }
}

/** Any number of the set that fits: no order is assumed. */
const find = (fitting: Sets, node: AnyNode, context: Context): Maybe => {
  const none = condition(isEmpty(fitting))
  const key = [...pathTo(node, context), fitting.all((x) => symbol("of", [toTerm(x, "Int", node, "a number")], "Bool"))]
  return new Maybe(some("find", "Int", key, (x) => or(none, fitting.has(x))), not(none))
}

export const arrayMethod = (list: Value, name: string, node: NodeOf<"CallExpression">, context: Context): Datum => {
  // The check of purity has shown that the array is new, and that the comparison has no effect.
  if (name === "sort") return toSet(list, node)
  const argument = node.arguments.length === 1 ? node.arguments[0]! : refuse(node, `${name} must have one argument`)
  const test = (): (element: Value) => Term => {
    const callback = callbackAt(argument, context)
    return (element) => toBoolean(callback(element), argument)
  }
  switch (name) {
    case "includes":
      return toSet(list, node).has(toTerm(read(argument, context), "Id", argument, "a server"))
    case "filter":
      return filter(toSet(list, node), test())
    case "find":
      return find(filter(toSet(list, node), test()), node, context)
    case "every": {
      const holds = test()
      return isSequence(list) ? list.domain[0]!.all((n) => holds(list.at(n as Term))) : asSet(list).all(holds)
    }
    case "map": {
      const callback = callbackAt(argument, context)
      const mapped = (element: Value): Value => uncounted(toValue(callback(element), argument), node)
      return isSequence(list) ? sequence(list.length, (n) => mapped(list.at(n))) : image(asSet(list), mapped)
    }
    case "slice": {
      if (!isSequence(list)) refuse(node, "the result depends on the order of the list")
      const start = toTerm(read(argument, context), "Int", argument, "a number")
      const fromEnd = extreme("Max", setOf([number(0), plus(list.length, start)]))
      return subSeq(list, plus(ite(le(number(0), start), start, fromEnd), 1), list.length)
    }
    default:
      return refuse(node, `the method ${name} is not supported`)
  }
}
