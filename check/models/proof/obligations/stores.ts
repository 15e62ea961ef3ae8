/** Arbitrary tables, lists and stores. Each is a different one for different `args`. Only types are assumed. */
import { asOpaque, Contents, objectOf, tokenFor } from "../code/kv/index.ts"
import { and, eq, ite, le, number, some, symbol, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asFunction, asNumber, asTerm, field, image, range, record, sequence, setWhere } from "../symbolic/index.ts"
import type { Fun, Operator, Rec, Scope, Sets, Value } from "../symbolic/index.ts"
import type { Source } from "./Obligation.ts"
import { everything } from "./unknowns.ts"

/** Responses and the map's values may be Nil, and so they have its sort. */
export const Nullable = "Id"

export const symbols = (prefix: string, sorts: Record<string, string>, args: readonly Term[] = []): Rec["fields"] =>
  Object.fromEntries(Object.entries(sorts).map(([name, sort]) => [name, () => symbol(`${prefix}.${name}`, args, sort)]))

/** A record with unknown fields of these sorts, and with the fields `more`. */
export const anyObject = (
  name: string,
  args: readonly Term[],
  sorts: Record<string, string>,
  more: Readonly<Record<string, Value>> = {}
): Rec => ({ kind: "record", fields: { ...symbols(name, sorts, args), ...objectOf(more).fields } })

/** Any operation of the map, including a lock. `rest` stands for all other fields, such as a token in the request. */
export const anyOperation: Rec = anyObject("operation", [], { op: "Word", key: "Word", lease: "Int", rest: "Word" })

/** Any lock. Z3 needs fewer steps for locks and for all other operations than for both at once. */
export const anyLock: Rec = { kind: "record", fields: { ...anyOperation.fields, op: () => word("lock") } }

/** What spec/proof/Issuing.tla takes for given, in both sources. */
export const anyTokens: Scope = { tokenFor: (n) => tokenFor([n!()]) }

/** Any set of terms of one sort. It also stands for a list of them. */
export const anySet = (name: string, args: readonly Term[], sort: string): Sets =>
  setWhere(sort, (key) => symbol(`${name}.has`, [...args, key], "Bool"), { infinite: true })

/** Any set of records or pairs. `element` gives an arbitrary one for each number. */
export const anyList = (name: string, args: readonly Term[], element: (k: Term) => Value): Sets =>
  image(anySet(name, args, "Int"), (k) => element(asTerm(k)))

/** Any sequence of numbers. Each element has an `index`, so the solver need not search for one. */
export const anyNumbers = (name: string, args: readonly Term[]): Fun => {
  const elements = anySet(name, args, "Int")
  const at = (n: Term): Term => symbol(name, [...args, n], "Int")
  const length = some(`${name}.length`, "Int", args, (last) => {
    const indexes = range(number(1), last)
    const isAt = (n: Term, x: Term): Term => and(indexes.has(n), eq(at(n), x))
    return and(
      le(number(0), last),
      indexes.all((n) => elements.has(at(asTerm(n)))),
      elements.all((x) => isAt(symbol(`${name}.index`, [...args, asTerm(x)], "Int"), asTerm(x)))
    )
  })
  return sequence(length, at, { elements })
}

/** Any table. `at` is the sort of its rows, or gives an arbitrary row for each key. */
export const anyTable = (
  name: string,
  args: readonly Term[],
  keys: string,
  at: string | ((key: Term) => Value)
): Fun => ({
  kind: "function",
  domain: [anySet(name, args, keys)],
  at: (key) => typeof at === "string" ? symbol(name, [...args, key!], at) : at(key!),
  unknown: true
})

/** The function on all values of these sorts, which are separated by spaces. */
export const total = (sorts: string, at: (...args: Term[]) => Value): Fun => ({
  kind: "function",
  domain: sorts.split(" ").map(everything),
  at,
  unknown: true
})

/** Any map with its keys' expiry times, as the specification has them. */
const anyMap = (name: string, args: readonly Term[]): Rec["fields"] => ({
  data: () => ({ ...anyTable(`${name}.data`, args, "Word", Nullable), domain: [everything("Word")] }),
  ends: () => anyTable(`${name}.ends`, args, "Word", "Int")
})

/** A formula that determines the table. */
const keyOf = (table: Value, name: string): Term => {
  const { at, domain } = asFunction(table)
  return domain[0]!.all((key) => symbol(name, [asTerm(key), asTerm(at(asTerm(key)))], "Bool"))
}

/** The proof assumes only that the specification's `executeAt` is a function of its arguments. */
export const executeAt: Operator = (time, ends, data, operation) => {
  const tables = [keyOf(ends(), "inEnds"), keyOf(data(), "inData")]
  const call = some("call", "Word", [asNumber(time()), ...tables, asOpaque(operation())])
  return record({ ...anyMap("executed", [call]), ...symbols("executed", { response: Nullable }, [call]) })
}

const anyInSpec = (name: string, args: readonly Term[]): Rec["fields"] => ({
  ...anyMap(name, args),
  restored: () => anyObject(`${name}.restored`, args, { epoch: "Int", offset: "Int" })
})

/** What the theorems about sessions take for given in the specification. They assume nothing of a number's text. */
export const sessionsInSpec: Scope = {
  executeAt,
  Offset: (kv) => field(field(kv!(), "restored"), "offset"),
  ToString: (n) => symbol("ToString", [asNumber(n!())], Nullable)
}

/** The code's tables are opaque, and its state may have an epoch. */
const anyInCode = (name: string, args: readonly Term[]): Rec["fields"] => {
  const hasEpoch = symbol(`${name}.hasEpoch`, args, "Bool")
  return {
    ...symbols(`${name}.contents`, { data: Contents, ends: Contents }, args),
    hasEpoch: () => hasEpoch,
    offset: () => ite(hasEpoch, symbol(`${name}.offset`, args, "Int"), number(0))
  }
}

/** Any state of spec/Sessions.tla, in the form that the rules of the source take. */
export const anyStore = (source: Source, name: string, args: readonly Term[] = []): Value =>
  record({
    ...symbols(name, { time: "Int" }, args),
    ...source === "spec" ? anyInSpec(name, args) : anyInCode(name, args),
    sessions: () =>
      anyTable(
        `${name}.sessions`,
        args,
        "Int",
        (id) =>
          anyObject(
            `${name}.session`,
            [...args, id],
            { timeout: "Int", used: "Int", first: "Int" },
            { replies: anyTable(`${name}.session.replies`, [...args, id], "Int", Nullable) }
          )
      )
  })
