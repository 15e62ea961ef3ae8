/** Converts the replicated state between its forms in the specification and in the code. */
import { and, eq, FALSE, number, symbol, TRUE } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import {
  asRecord,
  field,
  image,
  isEither,
  isTerm,
  merge,
  once,
  record,
  setOf,
  singleton
} from "../../symbolic/index.ts"
import type { Rec, Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import { absent, contentsOf, emptyTable, noContents, objectOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"
import { asOpaque } from "./opaque.ts"
import { onAllPaths } from "./paths.ts"

/** The optional fields of a store, of a machine's result, and of a shard's content. */
export const optionalFieldsOf = ({ fields }: Rec): readonly string[] => {
  if ("sessions" in fields) return ["ends", "restored"]
  if ("data" in fields) return ["ends"]
  return "opened" in fields && "kv" in fields ? ["ledger"] : []
}

const optional = (isPresent: Term, value: Value): Value => ({ kind: "either", c: isPresent, a: value, b: absent })

/** The code may leave out `ends` if no key has an expiry time. It has `restored` if the state has an epoch. */
export const toCode = (kv: Value): Rec => {
  const { ends, hasEpoch, offset, ...others } = asRecord(kv).fields
  const unknown = (name: string, sort: string): Term => symbol(name, [asOpaque(kv)], sort)
  const isAbsent = (): Term => and(eq(contentsOf(ends!()), noContents), unknown("ends.isAbsent", "Bool"))
  const restored = record({ epoch: () => unknown("kv.epoch", "Int"), offset: offset! })
  const optionals: Rec["fields"] = {
    ends: once(() => ({ kind: "either", c: isAbsent(), a: absent, b: ends!() })),
    restored: once(() => optional(toTerm(hasEpoch!()), restored))
  }
  return { kind: "record", fields: { ...others, ...optionals } }
}

const known = ["time", "data", "sessions", "ends", "restored", "bytes"]

/** A value for each case of an optional field. */
const whether = (value: Value = absent, ifPresent: (x: Value) => Value, otherwise: Value): Value => {
  if (!isEither(value)) return value === absent ? otherwise : ifPresent(value)
  return merge(value.c, whether(value.a, ifPresent, otherwise), whether(value.b, ifPresent, otherwise))
}

export const fromCode = (datum: Datum): Value => {
  const kv = asRecord(toValue(datum))
  const other = Object.keys(kv.fields).find((name) => !known.includes(name))
  if (other !== undefined) refuse(`the state may not get the field ${other}`)
  const restored = kv.fields["restored"]?.()
  return objectOf({
    time: field(kv, "time"),
    data: contentsOf(field(kv, "data")),
    sessions: field(kv, "sessions"),
    ends: whether(kv.fields["ends"]?.(), contentsOf, noContents),
    hasEpoch: whether(restored, () => TRUE, FALSE),
    offset: whether(restored, (x) => field(x, "offset"), number(0))
  })
}

/** The stores of all paths of a call as one store, so that the caller does not go on once for each of them. */
export const mergedStores = (callee: Callable): Callable => (args) => {
  const noRestore = objectOf({ epoch: number(0), offset: number(0) })
  const { ends, hasEnds, hasRestored, restored, ...others } = asRecord(onAllPaths((decide) => {
    const kv = asRecord(toValue(callee(args, decide)))
    const [ends, restored] = ["ends", "restored"].map((name) => kv.fields[name]?.())
    const optionals = objectOf({
      hasEnds: whether(ends, () => TRUE, FALSE),
      ends: whether(ends, contentsOf, noContents),
      hasRestored: whether(restored, () => TRUE, FALSE),
      restored: whether(restored, (x) => x, noRestore),
      data: contentsOf(field(kv, "data"))
    })
    return { kind: "record", fields: { ...kv.fields, ...optionals.fields } }
  })).fields
  const optionals = objectOf({
    ends: optional(toTerm(hasEnds!()), ends!()),
    restored: optional(toTerm(hasRestored!()), restored!())
  })
  return { kind: "record", fields: { ...others, ...optionals.fields } }
}

/**
 * Applies `convert` to each record in a value, from the outside in; `undefined` goes on into the record. One value gives
 * one result, so paths that share a part still share it.
 */
const deeply = (convert: (record: Rec) => Value | undefined): (value: Value) => Value => {
  const results = new WeakMap<Value, Value>([[emptyTable, emptyTable], [absent, absent]])
  const converted = (value: Exclude<Value, Term>): Value => {
    switch (value.kind) {
      case "either":
        return merge(value.c, inner(value.a), inner(value.b))
      case "function":
        return { ...value, at: (...args) => inner(value.at(...args)) }
      case "set": {
        if (value.sort !== undefined) return value
        if (value.items?.length === 1) return singleton(inner(value.items[0]!))
        const list = value.items === undefined ? image(value, inner) : setOf(value.items.map(inner))
        return { ...list, has: (x) => (isTerm(x) ? value : list).has(x) }
      }
      case "record": {
        const fields = Object.entries(value.fields).map(([name, part]) => [name, once(() => inner(part()))])
        return convert(value) ?? { kind: "record", fields: Object.fromEntries(fields) }
      }
    }
  }
  const inner = (value: Value): Value =>
    isTerm(value) ? value : results.get(value) ?? results.set(value, converted(value)).get(value)!
  return inner
}

/** An argument of a rule, with each store in it in the code's form. */
export const argumentToCode = deeply((x) => "hasEpoch" in x.fields ? toCode(x) : undefined)

/** A result of a rule, with each store in it in the specification's form. A ledger that is absent is `undefined`. */
export const resultFromCode: (value: Value) => Value = deeply((x) => {
  const optionals = optionalFieldsOf(x)
  if (optionals.includes("restored")) return fromCode(x)
  if (!optionals.includes("ledger") || "ledger" in x.fields) return undefined
  return resultFromCode({ kind: "record", fields: { ...x.fields, ledger: () => asOpaque(undefined) } })
})

const anyReply = objectOf({
  session: symbol("absent.session", [], "Int"),
  seq: symbol("absent.seq", [], "Int"),
  response: symbol("absent.response", [], "Id")
})

/** A field that a reply lacks is arbitrary. Replies of one shape merge, so the goal is not repeated for each path. */
export const appliedFrom = (result: Value, state: string = "kv"): Value =>
  objectOf({
    kv: fromCode(field(result, state)),
    reply: { kind: "record", fields: { ...anyReply.fields, ...asRecord(field(result, "reply")).fields } }
  })
