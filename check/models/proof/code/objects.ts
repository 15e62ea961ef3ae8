/** Objects: records and tables. This file knows where the code's fields differ from the specification's. */
import { eq, FALSE, ite, number, some, textOf, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { apply, field, isRecord, isSequence, merge, record, setOf, tuple, union } from "../symbolic/index.ts"
import type { Fun, Value } from "../symbolic/index.ts"
import { isCounted, nth, stored, toSet } from "./lists.ts"
import { nameOf, refuse } from "./syntax.ts"
import type { AnyNode, NodeOf } from "./syntax.ts"
import {
  branch,
  Choice,
  closed,
  Count,
  either,
  hasSort,
  inEach,
  isNull,
  isTable,
  isValue,
  keyAt,
  loaded,
  None,
  numberAt,
  opaque,
  Optional,
  read,
  Text,
  Thrown,
  toTerm,
  toValue,
  valueAt
} from "./values.ts"
import type { Context, Datum } from "./values.ts"

type Fields = Record<string, () => Value>

/** Fields that are arrays in the code and sets in the specification. */
const sets = new Set(["members", "votesGranted", "pipelined", "recentActive", "sends", "vouchers"])

/** Fields that only trusted functions may name: the code keeps them in another form than the specification. */
const hidden = new Set(["pages", "configuration", "configurationIndex"])

/** The types of messages whose `round` is 0 when it is absent. */
const inRounds = ["AppendEntriesRequest", "AppendEntriesResponse", "InstallSnapshotRequest", "InstallSnapshotResponse"]

/** The types that have each field. The proof's arbitrary message has all fields, where a real one has `undefined`. */
const typesWith = new Map(
  Object.entries({
    "lastLogIndex lastLogTerm": /VoteRequest/,
    "voteGranted": /VoteResponse/,
    "prevLogIndex prevLogTerm entries leaderCommit": /AppendEntriesRequest/,
    "success matchIndex rejectedIndex conflictTerm conflictIndex": /AppendEntriesResponse/,
    "lastIncludedTerm data": /InstallSnapshotRequest/,
    "lastIncludedIndex offset done": /InstallSnapshot/
  }).flatMap(([names, types]) => names.split(" ").map((name) => [name, types] as const))
)

/** The records whose literal names all their fields. Any other record may have fields that the specification lacks. */
const complete = new WeakSet<Value>()

/** The fields that the rest of an object is known to lack. */
const leftOut = new WeakMap<Value, ReadonlySet<string>>()

/** `{}`. */
const noRows: Fun = { kind: "function", domain: [setOf([])], at: () => number(0) }

const has = (value: Value, name: string): boolean => isRecord(value) && Object.hasOwn(value.fields, name)
const isLog = (value: Value): boolean => has(value, "entries") && !has(value, "type")
const isServer = (value: Value): boolean => has(value, "currentTerm")

/** What the specification has for a field that the code may leave out. */
const absentAs = (object: Value, name: string): Term | undefined =>
  name === "transfer" ? FALSE : name === "lease" || (name === "round" && has(object, "type")) ? number(0) : undefined

const fieldOf = (object: Value, name: string, node: AnyNode, { reader }: Context): Datum => {
  if (name === "length" && isCounted(object)) return new Count(toSet(object, node), "n")
  if (name === "length") return isSequence(object) ? object.length : refuse(node, "this way to count is not supported")
  if (name === "configurationIndex" && isLog(object)) {
    // Only trusted functions set this field, and their test checks it.
    const last = reader.tla.call(name, object, reader.tla.call("lastIndex", object)) as Term
    return either(eq(last, field(object, "lastIncludedIndex") as Term), None, last)
  }
  if (hidden.has(name) || (name === "entries" && isLog(object))) refuse(node, `only trusted code may read ${name}`)
  if ((object === noRows || complete.has(object)) && !(name in Object.prototype)) {
    return has(object, name) ? field(object, name) : None
  }
  if (name === "settings" && isServer(object)) return reader.settings()
  if (name === "places" && hasSort(object, "Value")) return opaque
  if (name === "value" && hasSort(object, "Entry"))
    return new Text(field(object, name) as Term, field(object, "type") as Term)
  const type = has(object, "dest") && has(object, "type") ? textOf(field(object, "type") as Term) : undefined
  if (type !== undefined && typesWith.get(name)?.test(type) === false) refuse(node, `${type} has no field ${name}`)
  const absent = absentAs(object, name)
  return absent === undefined ? field(object, name) : new Optional(field(object, name) as Term, absent)
}

/** Applies `f` to the object. JavaScript throws if that is `undefined` or `null`. */
export const inObject = (object: Datum, node: AnyNode, f: (object: Value) => Datum): Datum =>
  inEach(object, (leaf) => {
    if (leaf instanceof Text) refuse(node, "a string is used as an object")
    return leaf === None || isNull(leaf) ? Thrown : f(toValue(leaf, node))
  })

/** `object.name`. */
export const property = (object: Datum, name: string, node: AnyNode, context: Context): Datum => {
  const { tla } = context.reader
  // Only the obligations of helpers know the length of a command. That of a configuration depends on its places.
  if (object instanceof Text && object.type !== undefined && name === "length" && "Bytes" in tla.given) {
    const bytes = apply(tla.call("Bytes"), [object.value]) as Term
    return ite(eq(object.type, word("configuration")), some("length", "Int", keyAt(node, context)), bytes)
  }
  return inObject(object, node, (value) => fieldOf(value, name, node, context))
}

const serverAt = (node: AnyNode, context: Context): Term => toTerm(read(node, context), "Id", node, "a server")

/** `object[key]`. */
export const element = (object: Datum, key: AnyNode, context: Context): Datum =>
  inObject(object, key, (value) => {
    if (!isTable(value)) return nth(value, numberAt(key, context), key)
    const j = serverAt(key, context)
    return either(value.domain[0]!.has(j), loaded(toTerm(apply(value, [j]), "Int", key, "a table of numbers")), None)
  })

/** `key in table`. */
export const hasRow = (table: AnyNode, key: AnyNode, context: Context): Term => {
  const value = valueAt(table, context)
  return isTable(value) ? value.domain[0]!.has(serverAt(key, context)) : refuse(table, "a table is expected")
}

/** The number to store in a row of a table. */
export const rowAt = (node: AnyNode, context: Context): Value => toValue(numberAt(node, context), node)

/** The rest in `const { a, b, ...rest } = object`. */
export const without = (object: Datum, names: ReadonlyArray<string>, node: AnyNode): Datum =>
  inObject(object, node, (value) => {
    const fields = spreadFields(value, {}, node)
    // These fields decide what the reader takes a record for.
    const needed = names.find((name) => !has(value, name) || ["type", "dest", "members", ...hidden].includes(name))
    if (needed !== undefined) refuse(node, `a rest element cannot leave out ${needed}`)
    const rest = record(Object.fromEntries(Object.entries(fields).filter(([name]) => !names.includes(name))))
    leftOut.set(rest, new Set(names))
    if (closed.has(value)) closed.add(rest)
    return rest
  })

/** `{ ...table, [j]: row }`. */
const withRow = (table: Fun, part: AnyNode, context: Context): Fun => {
  if (part.type !== "Property" || !part.computed) refuse(part, "only computed rows may follow a table")
  const j = serverAt(part.key, context)
  const row = rowAt(part.value, context)
  return {
    kind: "function",
    domain: [union(table.domain[0]!, setOf([j]))],
    at: (i) => merge(eq(i!, j), row, table.at(i!))
  }
}

const spreadFields = (object: Value, earlier: Fields, node: AnyNode): Fields => {
  if (!isRecord(object)) refuse(node, "only a record may be spread here")
  if (isLog(object)) refuse(node, "only trusted code may change a log")
  // A field that is absent in the code would not replace the earlier one.
  const replaced = Object.keys(object.fields).find((name) =>
    Object.hasOwn(earlier, name) && (hidden.has(name) || (!complete.has(object) && absentAs(object, name)))
  )
  if (replaced !== undefined) refuse(node, `${replaced} may be absent, and cannot replace a field`)
  // In the code, the members of a snapshot are a part of its configuration.
  const mixes = (a: string, b: string): boolean => a in earlier && has(object, b)
  if (mixes("members", "configuration") || mixes("configuration", "members")) {
    refuse(node, "members and a configuration cannot come from two objects")
  }
  const isKnown = (name: string): boolean =>
    closed.has(object) || has(object, name) || leftOut.get(object)?.has(name) === true
  const unsure = Object.keys(earlier).find((name) => !isKnown(name))
  if (unsure !== undefined) refuse(node, `the spread object may have a field ${unsure} that the specification lacks`)
  return object.fields
}

/** The fields of `...object`. In `...(c ? { a } : {})` and `...(c && { a })`, the earlier `a` is the alternative. */
const spread = (object: Datum, earlier: Fields, node: AnyNode): Fields => {
  if (object === None || object === FALSE || object === noRows) return {}
  if (!(object instanceof Choice)) return spreadFields(toValue(object, node), earlier, node)
  const [yes, no] = [spread(object.yes, earlier, node), spread(object.no, earlier, node)]
  const before = { ...earlier }
  return Object.fromEntries(
    Object.keys({ ...yes, ...no }).map((name) => {
      const absent = "type" in before ? absentAs({ kind: "record", fields: before }, name) : undefined
      const [a, b] = [yes, no].map((side) =>
        side[name] ?? before[name] ?? (absent ? () => absent : refuse(node, `the field ${name} may be absent`))
      )
      return [name, () => merge(object.test, a!(), b!())]
    })
  )
}

/** Whether the reader knows every field that `...object` yields. */
const isClosed = (object: Datum): boolean =>
  object instanceof Choice
    ? isClosed(object.yes) && isClosed(object.no)
    : !isValue(object) || !isRecord(object) || closed.has(object)

const named = (part: NodeOf<"Property">, context: Context): Fields => {
  const { value } = part
  const name = part.computed ? undefined : nameOf(part.key)
  if (name === undefined || name in Object.prototype) refuse(part, "a record may have only plain fields")
  if (hidden.has(name) || ["settings", "members", "places"].includes(name)) {
    refuse(part, `only trusted code may set ${name}`)
  }
  return { [name]: () => stored(sets.has(name) ? toSet(valueAt(value, context), value) : valueAt(value, context)) }
}

/** `{ lastIncludedIndex, lastIncludedTerm, pages: [] }`; `undefined` for any other literal. */
const emptyLog = ({ properties }: NodeOf<"ObjectExpression">, context: Context): Value | undefined => {
  const parts = new Map<string | undefined, AnyNode>(
    properties.map((part) =>
      part.type === "Property" && !part.computed ? [nameOf(part.key), part.value] : [undefined, part]
    )
  )
  const [index, term, pages] = ["lastIncludedIndex", "lastIncludedTerm", "pages"].map((name) => parts.get(name))
  const hasNoPages = pages?.type === "ArrayExpression" && pages.elements.length === 0
  return parts.size !== 3 || !index || !term || !hasNoPages ? undefined : record({
    lastIncludedIndex: () => valueAt(index, context),
    lastIncludedTerm: () => valueAt(term, context),
    entries: () => tuple([])
  })
}

/** The record of a literal. `base` is the value of its first part, if that is a spread. */
const recordOf = ({ properties: parts }: NodeOf<"ObjectExpression">, context: Context, base?: Datum): Value => {
  const fields: Fields = {}
  const objects: Array<Datum> = []
  for (const part of parts) {
    if (part.type === "SpreadElement") objects.push(part === parts[0] ? base! : read(part.argument, context))
    Object.assign(fields, part.type === "Property" ? named(part, context) : spread(objects.at(-1)!, fields, part))
  }
  const { type } = fields
  const entries = parts.find((part) => part.type === "Property" && nameOf(part.key) === "entries")
  if (entries !== undefined && type === undefined) refuse(entries, "a log has pages, not entries")
  if ("dest" in fields && inRounds.some((name) => type?.() === word(name))) fields["round"] ??= () => number(0)
  if ("dest" in fields && type?.() === word("RequestVoteRequest")) fields["transfer"] ??= () => FALSE
  // The specification's snapshot has only the configuration, from which the members follow.
  if ("data" in fields && "configuration" in fields && type === undefined) delete fields["members"]
  const object = record(fields)
  if (objects.every(isClosed)) closed.add(object)
  return object
}

export const objectLiteral = (node: NodeOf<"ObjectExpression">, context: Context): Datum => {
  const [first, ...rest] = node.properties
  if (first === undefined) return noRows
  if (first.type === "SpreadElement") {
    const following = (base: Datum, here: Context): Datum => {
      if (base instanceof Choice) {
        return branch(base.test, here, (c) => following(base.yes, c), (c) => following(base.no, c))
      }
      const isRecordBase = base === noRows && rest.some((part) => part.type !== "Property" || !part.computed)
      if (!isValue(base) || !isTable(base) || isRecordBase) return recordOf(node, here, base)
      return rest.reduce((old: Fun, part) => withRow(old, part, here), base)
    }
    return following(read(first.argument, context), context)
  }
  if (first.computed) return node.properties.reduce((old: Fun, part) => withRow(old, part, context), noRows)
  const log = emptyLog(node, context)
  if (log !== undefined) return log
  const object = recordOf(node, context)
  if (rest.every(({ type }) => type === "Property") && isRecord(object) && !has(object, "type")) complete.add(object)
  return object
}
