/** Objects: records and tables. This file knows where the code's fields differ from the specification's. */
import { eq, FALSE, number, plus, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  apply, field, isEither, isRecord, isSequence, isTerm, merge, record, setOf, tuple, union
} from "../symbolic/index.ts"
import type { Fun, Value } from "../symbolic/index.ts"
import { toSet } from "./lists.ts"
import { isLiteral, nameOf, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import { booleanAt, isTable, maybe, numberAt, opaque, Optional, read, toTerm, valueAt } from "./values.ts"
import type { Context, Datum } from "./values.ts"

type Fields = Record<string, () => Value>

/** Fields that are arrays in the code and sets in the specification. */
const sets = new Set(["members", "votesGranted", "pipelined", "recentActive", "sends"])

/** Fields that only trusted functions may name: the code keeps them in another form than the specification. */
const hidden = new Set(["pages", "configuration", "configurationIndex"])

/** The types of messages whose `round` is 0 when it is absent. */
const inRounds = ["AppendEntriesRequest", "AppendEntriesResponse", "InstallSnapshotRequest", "InstallSnapshotResponse"]

const has = (value: Value, name: string): boolean => isRecord(value) && Object.hasOwn(value.fields, name)
const isLog = (value: Value): boolean => has(value, "entries") && !has(value, "type")
const isServer = (value: Value): boolean => has(value, "currentTerm")

/** What the specification has for a field that the code may leave out. */
const absentAs = (object: Value, name: string): Term | undefined =>
  name === "transfer" ? FALSE : name === "lease" || (name === "round" && has(object, "type")) ? number(0) : undefined

/** `object.name`. */
export const property = (object: Value, name: string, node: AnyNode, { reader }: Context): Datum => {
  if (isEither(object)) refuse(node, "the object has no single type")
  if (name === "length") return isSequence(object) ? object.length : refuse(node, "this way to count is not supported")
  if (name === "settings" && isServer(object)) return reader.settings()
  if (name === "places" && isTerm(object) && object.sort === "Value") return opaque
  if (hidden.has(name) || (name === "entries" && isLog(object))) refuse(node, `only trusted code may read ${name}`)
  const absent = absentAs(object, name)
  return absent === undefined ? field(object, name) : new Optional(field(object, name) as Term, absent)
}

/** `object[key]`. */
export const element = (object: Value, key: AnyNode, context: Context): Datum => {
  if (isTable(object)) {
    const j = toTerm(read(key, context), "Id", key, "a server")
    return maybe(toTerm(apply(object, [j]), "Int", key, "a table of numbers"), object.domain[0]!.has(j))
  }
  return isSequence(object) ? nth(object, numberAt(key, context).value, key) : refuse(key, "a list has no known order")
}

/** The element of a sequence at an index from 0. */
export const nth = (list: Fun, index: Term, node: AnyNode): Value => {
  const value = apply(list, [plus(index, 1)])
  return isTerm(value) && value.sort === "Int" ? refuse(node, "a sequence of numbers is not supported") : value
}

/** `{ ...table, [j]: row }`. */
const withRow = (table: Fun, part: AnyNode, context: Context): Fun => {
  if (part.type !== "Property" || !part.computed) refuse(part, "only computed rows may follow a table")
  const j = toTerm(read(part.key, context), "Id", part.key, "a server")
  const row = numberAt(part.value, context).value
  return {
    kind: "function",
    domain: [union(table.domain[0]!, setOf([j]))],
    at: (i) => merge(eq(i!, j), row, table.at(i!))
  }
}

/** The condition in `...(condition ? { transfer: true } : {})`. */
const transferIn = (node: AnyNode): AnyNode | undefined => {
  if (node.type !== "ConditionalExpression") return undefined
  const [yes, no] = [node.consequent, node.alternate]
    .map((arm) => arm.type === "ObjectExpression" ? arm.properties : undefined)
  const flag = yes?.length === 1 && no?.length === 0 ? yes[0] : undefined
  return flag?.type === "Property" && !flag.computed && nameOf(flag.key) === "transfer" && isLiteral(flag.value, true)
    ? node.test
    : undefined
}

const spread = (node: AnyNode, earlier: Fields, context: Context): Fields => {
  const test = transferIn(node)
  const object = test === undefined ? valueAt(node, context) : record({ transfer: () => booleanAt(test, context) })
  if (!isRecord(object)) refuse(node, "only a record may be spread here")
  if (isLog(object)) refuse(node, "only trusted code may change a log")
  // A field that is absent in the code would not replace the earlier one.
  const replaced = Object.keys(object.fields).find((name) =>
    Object.hasOwn(earlier, name) && (hidden.has(name) || absentAs(object, name) !== undefined))
  return replaced === undefined ? object.fields : refuse(node, `${replaced} may be absent, and cannot replace a field`)
}

const named = (part: NodeOf<"Property">, context: Context): Fields => {
  const { value } = part
  const name = (part.computed ? undefined : nameOf(part.key)) ?? refuse(part, "a record may have only plain fields")
  if (name === "pages" && value.type === "ArrayExpression" && value.elements.length === 0) {
    return { entries: () => tuple([]) }
  }
  if (hidden.has(name) || ["settings", "members", "places"].includes(name)) {
    refuse(part, `only trusted code may set ${name}`)
  }
  return { [name]: () => sets.has(name) ? toSet(valueAt(value, context), value) : valueAt(value, context) }
}

export const objectLiteral = (node: NodeOf<"ObjectExpression">, context: Context): Value => {
  const [first, ...rest] = node.properties
  if (first === undefined) return { kind: "function", domain: [setOf([])], at: () => number(0) }
  if (first.type === "SpreadElement" && transferIn(first.argument) === undefined) {
    const table = valueAt(first.argument, context)
    if (isTable(table)) return rest.reduce((old: Fun, part) => withRow(old, part, context), table)
  }
  const fields: Fields = {}
  for (const part of node.properties) {
    Object.assign(fields, part.type === "SpreadElement" ? spread(part.argument, fields, context) : named(part, context))
  }
  const { type } = fields
  const setsEntries = node.properties.some((part) => part.type === "Property" && nameOf(part.key) === "entries")
  if (setsEntries && type === undefined) refuse(node, "a log has pages, not entries")
  if ("dest" in fields && inRounds.some((name) => type?.() === word(name))) fields["round"] ??= () => number(0)
  // The specification's snapshot has only the configuration, from which the members follow.
  if ("data" in fields && "configuration" in fields && type === undefined) delete fields["members"]
  // A step or a read is a set of one record, since `undefined` may take its place.
  return "server" in fields || "leader" in fields ? setOf([record(fields)]) : record(fields)
}
