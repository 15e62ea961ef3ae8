/** The state of spec/proof/Atomicity.tla in the forms of the specification, and what the proof trusts of its rules. */
import { asOpaque, homeOf, isOverdue, lasting, noRow, objectOf, Opaque, slotIn } from "../code/kv/index.ts"
import {
  and,
  eq,
  FALSE,
  forall,
  ite,
  le,
  not,
  number,
  or,
  some,
  symbol,
  triggered,
  TRUE,
  word
} from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  apply,
  asFunction,
  asRecord,
  asSequence,
  asSet,
  asTerm,
  condition,
  elementsOf,
  equal,
  exists,
  field,
  fingerprint,
  image,
  merge,
  nil,
  setOf,
  tuple,
  union
} from "../symbolic/index.ts"
import type { Operator, Value } from "../symbolic/index.ts"
import { cellFacts, executedAt, nullCell, writesOf } from "./cells.ts"
import { uninterpreted } from "./constants.ts"
import { byShape, checked, inLedger, resultWith, withFields } from "./Forms.ts"
import type { Forms } from "./Forms.ts"
import { definitionIn } from "./modules.ts"
import { obstacles } from "./results.ts"
import { anyList, anyNumbers, anyObject, anySet, anyStore, anyTable, sessionsInSpec, total } from "./stores.ts"

const orNil = (name: string, args: readonly Term[], sort: string): Value =>
  merge(symbol(`${name}.isNil`, args, "Bool"), nil, symbol(name, args, sort))

/** Each slot has one transaction, so the other fields determine `number`. It spares the solver that step. */
const idOf = (x: Term): Value => withFields(slotIn(x, homeOf(x)), { home: homeOf(x), restores: number(0), number: x })

/**
 * A session caches votes or responses. A response has the form of a vote here: the rules only pass it on, and the
 * translator refuses one that takes it for a string.
 */
const kv: Forms["kv"] = (name, args) => {
  const store = anyStore("spec", name, args)
  const sessions = asFunction(field(store, "sessions"))
  const votesOf = (id: Term): Value =>
    anyTable(`${name}.votes`, [...args, id], "Int", (seq) => orNil(`${name}.vote`, [...args, id, seq], "Bool"))
  return withFields(store, {
    sessions: { ...sessions, at: (id) => withFields(sessions.at(id!), { replies: votesOf(id!) }) }
  })
}

const ledger: Forms["ledger"] = (shard) =>
  anyObject(
    "ledger",
    [shard],
    { barrier: "Int" },
    {
      versions: total("Word", (key) => symbol("versions", [shard, key!], "Int")),
      intents: anyList(
        "intents",
        [shard],
        (x) =>
          anyObject(
            "intent",
            [shard, x],
            { to: Opaque, lives: Opaque },
            {
              id: idOf(x),
              held: image(
                anySet("held", [shard, x], "Word"),
                (key) => tuple([key, orNil("end", [shard, x, asTerm(key)], "Int")])
              )
            }
          )
      ),
      records: anyList(
        "records",
        [shard],
        (x) => objectOf({ id: idOf(x), participants: anyNumbers("record", [shard, x]) })
      )
    }
  )

/** The view of a value of the map. `none` stands for Nil. */
const viewOf = (stored: Value, none: Term): Term => {
  const value = asTerm(stored, "Id")
  return value === nil ? none : ite(eq(value, nil), none, asOpaque(value))
}

const valueIn = (data: Value, key: Value): Term => viewOf(apply(data, [asTerm(key)]), noRow)

const endIn = (ends: Value, key: Value): Term => {
  const { at, domain } = asFunction(ends)
  const has = condition(domain[0]!.has(key))
  return has === FALSE ? noRow : ite(has, asOpaque(at(asTerm(key))), noRow)
}

const eachView = (sort: string, holds: (x: Term) => Term): Term =>
  forall(
    sort,
    (x) => triggered(and(not(eq(asOpaque(x), noRow)), not(eq(asOpaque(x), nullCell)), holds(x)), [[asOpaque(x)]])
  )

/** A value and a time are neither absent nor null, and a time's view determines the time. */
const viewFacts: Term = and(
  eachView("Id", () => TRUE),
  eachView("Int", (end) => eq(symbol("timeOf", [asOpaque(end)], "Int"), end)),
  forall("Int", (end) =>
    forall("Int", (time) => {
      const overdue = isOverdue(asOpaque(end), time)
      return triggered(eq(overdue, not(le(time, end))), [[overdue]])
    }))
)

const resultOf = (call: Term, op: Value): Value => {
  const { data, ends } = asRecord(anyStore("spec", "executed", [call])).fields
  const isSwap = field(op, "op") === word("swap")
  const response = isSwap ? symbol("executed.response", [call], "Bool") : orNil("executed.response", [call], "Bool")
  return objectOf({ data: data!(), ends: ends!(), response })
}

const hasElementIn = (set: string): Operator => (store, x) =>
  exists(asSet(inLedger(store!, set)), (each) => equal(field(field(each, "id"), "number"), x!()))

/** `Read` takes the field `values` only from a result that has it. The translator takes it from each shape. */
const withValues = (seen: Value): Value =>
  "values" in asRecord(seen).fields ? seen : withFields(seen, { values: anyTable("noValues", [], "Word", Opaque) })

/** Only the solver knows a status that comes from CHOOSE. Any result but a known refusal must show the map's values. */
const resultOfRead = (seen: Value): Value => {
  const { values, version } = asRecord(seen).fields
  const isRefused = or(...[...obstacles, "OVERDUE"].map((status) => equal(field(seen, "status"), word(status))))
  const list = values && asFunction(values())
  const all = union(
    setOf(version ? [version()] : []),
    list ? image(list.domain[0]!, (key) => list.at(asTerm(key))) : setOf([])
  )
  return merge(isRefused, resultWith(), resultWith(all))
}

export const inSpec: Forms = {
  keys: "Word",
  idOf,
  shards: anyNumbers,
  kv,
  ledger,
  file: "spec/Intents.tla",
  given: (_, evaluator) => ({
    HasIndex: () => FALSE,
    TransactionOf: (id) => field(id!(), "number"),
    Elements: (list) => elementsOf(asSequence(list!())),
    IntentsIn: (store) => inLedger(store!, "intents"),
    RecordsIn: (store) => inLedger(store!, "records"),
    HasIntent: hasElementIn("intents"),
    HasRecord: hasElementIn("records"),
    Offset: sessionsInSpec["Offset"]!,
    ValueIn: (data, key) => valueIn(data!(), key!()),
    EndIn: (ends, key) => endIn(ends!(), key!()),
    CountOf: (store, key) => apply(field(store!(), "versions"), [asTerm(key!())]),
    IsYes: (response) => equal(response!(), TRUE),
    WritesOf: (swap) => writesOf(tuple([]), field(swap!(), "to"), field(swap!(), "lives")),
    TableFacts: () => and(cellFacts, viewFacts),
    Checked: checked(nil),
    Results: (seen) => byShape(seen!(), resultOfRead),
    isConverted: () => TRUE,
    valuesAt: (...args) =>
      byShape(evaluator.unfolded(definitionIn(evaluator.modules, "valuesAt"))(...args), withValues),
    valueOf: (...args: Operator[]) =>
      viewOf(evaluator.unfolded(definitionIn(evaluator.modules, "valueOf"))(...args), nullCell),
    // The proof does not read these operators.
    executeAt: (time, ends, data, op) => executedAt(evaluator, resultOf)(time!(), ends!(), data!(), op!()),
    keysOf: (op) => anySet("keysOf", [asOpaque(op!())], "Word"),
    isReserved: uninterpreted("isReserved", "Bool"),
    readValue: (_store, key) => orNil("readValue", [asTerm(key!())], "Bool"),
    lastingText: (store, time, key) =>
      lasting(valueIn(field(store!(), "data"), key!()), endIn(field(store!(), "ends"), key!()), time!()),
    versionOf: (store, keys) =>
      some(
        "version",
        Opaque,
        [field(field(store!(), "kv"), "data"), inLedger(store!, "versions"), keys!()].map(
          fingerprint
        )
      )
  })
}
