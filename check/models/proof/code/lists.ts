/**
 * Arrays. A list of entries or of pieces is a sequence. Any other list is read as a set, so nothing may depend on its
 * order. Lists of servers are counted, so the reader admits no way to build one with a duplicate unnoticed.
 */
import { and, FALSE, ite, le, not, number, or, plus, some, symbol, TRUE, valueOf } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  apply,
  asGroup,
  asSet,
  concat,
  condition,
  exists,
  extreme,
  filter,
  image,
  isEither,
  isRecord,
  isSequence,
  isSet,
  isTerm,
  merge,
  sequence,
  setOf,
  subSeq,
  tuple,
  union
} from "../symbolic/index.ts"
import type { Sequence, Sets, Value } from "../symbolic/index.ts"
import { orNaN, withoutNaN } from "./nan.ts"
import { nameOf, propertyIn, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import {
  Callable,
  Choice,
  either,
  hasSort,
  keyAt,
  loaded,
  maybe,
  None,
  pathTo,
  read,
  someRecord,
  toBoolean,
  toTerm,
  toValue,
  Unsorted,
  valueAt
} from "./values.ts"
import type { Context, Datum, Maybe } from "./values.ts"

const isServer = (value: Value): boolean => hasSort(value, "Id")

const hasServers = (set: Sets): boolean => {
  let found = false
  set.all((element) => {
    found ||= isServer(element)
    return TRUE
  })
  return found
}

export const repeatsIn = (set: Sets): Term => set.repeats ?? FALSE

/**
 * A list that has a server twice if `repeats` holds. Of such a list nothing is known. It becomes another unknown list
 * whenever it is filtered or stored, so that no test of its elements can tell what it counts for.
 */
const repeating = (set: Sets, repeats: Term): Sets =>
  repeats === FALSE ? set : {
    ...asSet(merge(repeats, some("twice", "Group", [asGroup(set), repeats]), set)),
    group: undefined,
    repeats
  }

export const stored = (value: Value): Value => isSet(value) ? repeating(value, repeatsIn(value)) : value

/** The elements of both lists. */
const joined = (a: Sets, b: Sets): Sets => {
  const shares = hasServers(b) ? condition(exists(b, a.has)) : FALSE
  return repeating(union(a, b), or(repeatsIn(a), repeatsIn(b), shares))
}

const placesOf = (count: number): Array<Term> => Array.from({ length: count }, (_, n) => number(n + 1))

/** The elements of an array literal. */
const itemsOf = (list: Value): Array<Value> | undefined =>
  isSequence(list) && list.most !== undefined && valueOf(list.length) === list.most
    ? placesOf(list.most).map((n) => list.at(n))
    : undefined

export const toSet = (list: Value, node: AnyNode): Sets => {
  if (isEither(list)) return asSet(merge(list.c, toSet(list.a, node), toSet(list.b, node)))
  if (!isSequence(list)) return asSet(list)
  if (list.most === undefined) refuse(node, "a sequence is used as a set")
  const items = itemsOf(list)
  if (items !== undefined && (items.length < 2 || !isServer(items[0]!))) return setOf(items)
  return placesOf(list.most)
    .reduce((set, n) => asSet(merge(le(n, list.length), joined(set, setOf([list.at(n)])), set)), setOf([]))
}

/** Whether the list is read as a set, so that it has no length that is a number. */
export const isCounted = (list: Value): boolean =>
  isSequence(list) ? Boolean(list.most) && isServer(list.at(number(1))) : isSet(list) || hasSort(list, "Group")

/** The element of a sequence at an index from 0. */
export const nth = (list: Value, { defined, value: index }: Maybe, node: AnyNode): Datum => {
  if (!isSequence(list)) refuse(node, "a list has no known order")
  const isInside = condition(and(defined, le(number(0), index), le(plus(index, 1), list.length)))
  if (isInside === FALSE) return None
  const value = apply(list, [plus(index, 1)])
  if (isInside === TRUE) return loaded(value)
  const canStore = isTerm(value) && value.sort !== "Bool"
  return new Choice(isInside, loaded(value), None, canStore ? orNaN(value, isInside) : undefined)
}

/** `list.slice(start, end)`. A negative index counts from the end. */
export const slice = (list: Value, [start, end]: ReadonlyArray<Term>, node: AnyNode): Sequence => {
  if (!isSequence(list)) refuse(node, "the result depends on the order of the list")
  const place = (n: Term): Term => ite(le(number(0), n), n, extreme("Max", setOf([number(0), plus(list.length, n)])))
  const last = end === undefined ? list.length : extreme("Min", setOf([place(end), list.length]))
  return subSeq(list, plus(place(start ?? number(0)), 1), last)
}

/** An element that `map` or `push` yields. Two such elements may be equal. */
export const uncounted = (element: Value, node: AnyNode): Value =>
  isServer(element) ? refuse(node, "the list of servers may get a duplicate") : element

export const isEmpty = (set: Sets): Term => set.all(() => FALSE)

const elementsOf = (node: NodeOf<"ArrayExpression">): ReadonlyArray<AnyNode> =>
  node.elements.map((element) => element ?? refuse(node, "the array has a hole"))

/** The elements of a list that may have duplicates: a caller's list, or `groups.flat()`. */
const withDuplicates = (node: AnyNode, context: Context): Sets => {
  const method = node.type === "CallExpression" && node.arguments.length === 0 ? propertyIn(node.callee) : undefined
  if (method?.name !== "flat") {
    const list = read(node, context)
    return toSet(list instanceof Unsorted ? list.value : toValue(list, node), node)
  }
  const groups = valueAt(method.object, context)
  if (!isSequence(groups) || groups.most === undefined) refuse(node, "only groups of voters may be flattened")
  return placesOf(groups.most)
    .map((n) => filter(toSet(groups.at(n), node), () => le(n, groups.length)))
    .reduce(union, setOf([]))
}

/** `new Set([a, ...b])`, which drops duplicates; `undefined` for any other expression. */
const distinct = (node: AnyNode, context: Context): Sets | undefined => {
  if (node.type !== "NewExpression" || nameOf(node.callee) !== "Set") return undefined
  const list = node.arguments[0] ?? refuse(node, "a set must be made from an array")
  const setAt = (part: AnyNode): Sets => withDuplicates(part, context)
  const parts = list.type !== "ArrayExpression"
    ? [setAt(list)]
    : elementsOf(list).map((part) =>
      part.type === "SpreadElement" ? setAt(part.argument) : setOf([valueAt(part, context)])
    )
  return parts.reduce(union, setOf([]))
}

/** The lists, one after the other. */
const concatenated = (lists: ReadonlyArray<Value>, node: AnyNode): Value => {
  const items = lists.map(itemsOf)
  if (items.every((part) => part !== undefined)) return tuple(items.flat())
  if (lists.every(isSequence) && lists.some(({ most }) => most === undefined)) return lists.reduce(concat)
  const [long, short] = [lists.filter((_, n) => !items[n]), items.flatMap((part) => part ?? [])]
  return [...long.map((list) => toSet(list, node)), ...short.map((item) => setOf([item]))].reduce(joined)
}

export const arrayLiteral = (node: NodeOf<"ArrayExpression">, context: Context): Value => {
  const lists = elementsOf(node).map((part) =>
    part.type === "SpreadElement"
      ? distinct(part.argument, context) ?? valueAt(part.argument, context)
      : tuple([stored(valueAt(part, context))])
  )
  return concatenated(lists, node)
}

/** The function that a method gets. JavaScript would also hand it the index and the array. */
const callbackAt = (node: AnyNode, context: Context): (element: Value) => Datum => {
  const callback = read(node, context)
  if (!(callback instanceof Callable) || callback.parameters > 1) refuse(node, "a callback may have one parameter")
  return (element) => {
    const term = isTerm(element) ? element : isRecord(element)
      ? someRecord
      : refuse(node, "the elements of the list are too complex")
    return callback.call([() => element], [...pathTo(node, context), term], node)
  }
}

/** Any number of the set that fits: no order is assumed. */
const find = (fitting: Sets, node: AnyNode, context: Context): Datum => {
  const none = condition(isEmpty(fitting))
  const key = [...keyAt(node, context), fitting.all((x) => symbol("of", [toTerm(x, "Int", node, "a number")], "Bool"))]
  const areNumbers = condition(fitting.all((x) => withoutNaN(x as Term)[1]))
  const found = some("find", "Int", key, (x) => or(none, fitting.has(x)))
  return either(none, None, maybe(found, or(areNumbers, some("isNumber", "Bool", key))))
}

export const arrayMethod = (list: Value, name: string, node: NodeOf<"CallExpression">, context: Context): Datum => {
  // The check of purity has shown that the array is new, and that the comparison has no effect.
  if (name === "sort" || name === "toSorted") return toSet(list, node)
  if (name === "slice") {
    return slice(list, node.arguments.map((end) => toTerm(read(end, context), "Int", end, "a number")), node)
  }
  const argument = node.arguments.length === 1 ? node.arguments[0]! : refuse(node, `${name} must have one argument`)
  const test = (): (element: Value) => Term => {
    const callback = callbackAt(argument, context)
    return (element) => toBoolean(callback(element), argument)
  }
  const every = (holds: (element: Value) => Term): Term =>
    isSequence(list) ? list.domain[0]!.all((n) => holds(list.at(n as Term))) : toSet(list, node).all(holds)
  switch (name) {
    case "includes": {
      const sought = read(argument, context)
      return toSet(list, node).has(hasSort(sought, "Word") ? sought : toTerm(sought, "Id", argument, "a server"))
    }
    case "filter": {
      const set = toSet(list, node)
      return repeating(filter(set, test()), repeatsIn(set))
    }
    case "find":
      return find(filter(toSet(list, node), test()), node, context)
    case "every":
      return every(test())
    case "some": {
      const holds = test()
      return not(every((element) => not(holds(element))))
    }
    case "map": {
      const callback = callbackAt(argument, context)
      const mapped = (element: Value): Value => uncounted(toValue(callback(element), argument), node)
      if (isSequence(list)) return sequence(list.length, (n) => mapped(list.at(n)), { most: list.most })
      return image(toSet(list, node), mapped)
    }
    case "concat": {
      const other = valueAt(argument, context)
      if (isTerm(other) && other.sort !== "Group") refuse(argument, "concat must get an array")
      return concatenated([list, other], node)
    }
    default:
      return refuse(node, `the method ${name} is not supported`)
  }
}
