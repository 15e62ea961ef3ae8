/** The functions that the proved code of src/kv calls and that the reader takes on trust, by module and name. */
import { and, eq, le, plus, symbol, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import {
  asFunction,
  asNumber,
  asRecord,
  asTerm,
  extreme,
  field,
  filter,
  isRecord,
  isTerm,
  merge,
  setOf,
  union
} from "../../symbolic/index.ts"
import type { Fun, Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import { digestOf } from "../digest.ts"
import type { Sources } from "../Program.ts"
import { parse } from "../syntax.ts"
import { anySize, Contents, contentsOf, emptyTable, objectOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"

const tableDigest = "6e396e9b9fa8"

/** Refuses any src/kv/Table.ts but the one that passed its tests. */
export const checkTable = (sources: Sources): void => {
  const file = "src/kv/Table.ts"
  const digest = digestOf(parse(file, sources.read(file)))
  if (digest === tableDigest) return
  refuse(
    `the table is taken on trust, and has changed: run its tests, then set tableDigest to ${digest} in `
      + "check/models/proof/code/kv/trusted.ts",
    { file, line: 1 }
  )
}

const tableOf = (datum: Datum): Fun => asFunction(toValue(datum))

/** `removeBelow` goes by measures. That of a session is its deadline, and that of a response is its number. */
const measureOf = (key: Term, value: Value): Term =>
  isRecord(value) ? plus(asNumber(field(value, "used")), asNumber(field(value, "timeout"))) : key

const get: Callable = ([table, key], decide) =>
  decide(tableOf(table).domain[0]!.has(toTerm(key, "Int"))) ? tableOf(table).at(toTerm(key)) : undefined

const set: Callable = ([table, key, value, measure]) => {
  const [old, k, row] = [tableOf(table), toTerm(key, "Int"), toValue(value)]
  if (measure !== measureOf(k, row)) refuse("a session must be measured by its deadline, and a response by its number")
  return { kind: "function", domain: [union(old.domain[0]!, setOf([k]))], at: (n) => merge(eq(n!, k), row, old.at(n!)) }
}

const removeBelow: Callable = ([table, bound]) => {
  const least = toTerm(bound, "Int")
  if (isTerm(toValue(table))) return symbol("Table.removeBelow", [contentsOf(table), least], Contents)
  const { at, domain } = tableOf(table)
  const stays = (key: Term): Term => le(least, measureOf(key, at(key)))
  return { kind: "function", domain: [filter(domain[0]!, (key) => stays(asNumber(key)))], at }
}

/** Any function of the time, the expiry times, the map and the operation. */
const executeAt = ([time, ends, data, operation]: readonly Datum[]): Value => {
  const parts = Object.entries(asRecord(toValue(operation)).fields).toSorted(([a], [b]) => a < b ? -1 : 1)
  const args = [toTerm(time, "Int"), contentsOf(ends), contentsOf(data), ...parts.map(([, part]) => asTerm(part()))]
  return objectOf({
    data: symbol("executeAt.data", args, Contents),
    ends: symbol("executeAt.ends", args, Contents),
    response: symbol("executeAt.response", args, "Id")
  })
}

const hasEpochPrefix = ([key]: readonly Datum[]): Term => symbol("hasEpochPrefix", [toTerm(key, "Word")], "Bool")

/** Any response. One step reads one epoch, so the epoch need not be an argument. */
const readValue = ([kv, key]: readonly Datum[]): Term =>
  symbol("readValue", [contentsOf(field(toValue(kv), "data")), toTerm(key, "Word")], "Id")

/** The specification's `storeMachine`, and the read of an epoch, which changes nothing. */
export const storeMachine = (kv: Value, operation: Value): Value => {
  const [data, ends, key] = [field(kv, "data"), field(kv, "ends"), field(operation, "key")]
  return merge(
    and(eq(toTerm(field(operation, "op")), word("get")), toTerm(field(kv, "hasEpoch")), hasEpochPrefix([key])),
    objectOf({ data, ends, response: readValue([kv, key]) }),
    executeAt([field(kv, "time"), ends, data, operation])
  )
}

/** What the decoders find in an entry of the log. */
interface Decoded {
  readonly request?: Value
  readonly epoch?: Value
}

const decoded = new WeakMap<Value, Decoded>()

/** An entry that only the decoders can read. */
export const entryWith = (contents: Decoded): Value => {
  const entry = objectOf({})
  decoded.set(entry, contents)
  return entry
}

const decoder = (part: keyof Decoded): Callable => ([entry]) =>
  (decoded.get(toValue(entry)) ?? refuse("only the committed entry may be decoded"))[part]

export const trusted: ReadonlyMap<string, Datum> = new Map<string, Datum>([
  ["undefined", undefined],
  ["Math.max", (args) => extreme("Max", setOf(args.map((arg) => toTerm(arg, "Int"))))],
  ["Map.executeAt", executeAt],
  ["Epochs.hasEpochPrefix", hasEpochPrefix],
  ["Epochs.readValue", readValue],
  ["Epochs.epochIn", decoder("epoch")],
  ["Encoding.requestIn", decoder("request")],
  ["Machine.bytesAfter", () => anySize],
  ["Table.empty", emptyTable],
  ["Table.get", get],
  ["Table.set", set],
  ["Table.removeBelow", removeBelow],
  // Of these two the proof assumes only that they are functions.
  ["Table.remove", ([table, key]) => symbol("Table.remove", [contentsOf(table), toTerm(key, "Word")], Contents)],
  ["Table.changes", ([from, to]) => symbol("Table.changes", [contentsOf(from), contentsOf(to)], Contents)]
])
