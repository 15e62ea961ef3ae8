/** The state of spec/proof/Atomicity.tla in the forms of src/shards, and the rules that are read from there. */
import {
  absent,
  bucketOf,
  Contents,
  contentsOf,
  hasEpochPrefix,
  itemsOf,
  keysOf,
  mergedStoreSteps,
  objectOf,
  Opaque,
  rowFacts,
  rowOf,
  sessionRulesOf,
  shardRulesOf,
  toValue,
  trueResponse
} from "../code/kv/index.ts"
import type { Datum } from "../code/kv/index.ts"
import { and, eq, forall, implies, ite, number, symbol, triggered, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  asFunction,
  asRecord,
  asTerm,
  condition,
  field,
  image,
  isRecord,
  isSet,
  setOf,
  setWhere,
  shapeOf,
  tuple,
  union
} from "../symbolic/index.ts"
import type { Evaluator, Operator, Scope, Value } from "../symbolic/index.ts"
import { cellFacts, executedAt, writesOf } from "./cells.ts"
import { byShape, checked, inLedger, resultWith, withFields } from "./Forms.ts"
import type { Forms } from "./Forms.ts"
import { obstacles, statusIn, votes, wordIn } from "./results.ts"
import { anyObject, anySet, anyStore, anyTable } from "./stores.ts"
import type { Request } from "./Theory.ts"

/** The rows of one of the ledger's tables, as the specification's set of records. */
const rowsIn = (table: string, recordOf: (row: Value) => Value): Operator => (store) => {
  const { at, domain } = asFunction(inLedger(store!, table))
  return image(
    setWhere("Int", domain[0]!.has, { infinite: true }),
    (id) => withFields(recordOf(at(asTerm(id))), { id })
  )
}

const hasRowIn = (table: string): Operator => (store, id) => asFunction(inLedger(store!, table)).domain[0]!.has(id!())

const countOf: Operator = (ledger, key) => {
  const { at, domain, most } = asFunction(field(ledger!(), "versions"))
  const bucket = bucketOf([key!()])
  return most === 0 ? number(0) : ite(condition(domain[0]!.has(bucket)), asTerm(at(bucket), "Int"), number(0))
}

/** Trusted: each key of a swap without comparisons is the first item of a pair in `to` or in `lives`. */
const keysOfWrites: Term = forall(Opaque, (to) =>
  forall(Opaque, (lives) =>
    forall(Opaque, (key) => {
      const isNamed = keysOf(writesOf(setOf([]), to, lives)).has(key)
      return triggered(implies(isNamed, union(itemsOf(to, 0), itemsOf(lives, 0)).has(key)), [[isNamed]])
    })))

const resultOf = (call: Term): Value =>
  anyObject("executed", [call], { data: Contents, ends: Contents, response: "Id" })

/** A swap is a record here, of opaque lists. */
const transparentSwaps = (evaluator: Evaluator): Record<string, Datum> => ({
  "kv/Map.livesOf": ([swap]) => asRecord(toValue(swap)).fields["lives"]?.() ?? setOf([]),
  "kv/Map.executeAt": ([time, ends, data, op]) =>
    executedAt(evaluator, resultOf)(toValue(time), contentsOf(ends), contentsOf(data), toValue(op))
})

/** A read returns a list, or is refused with an obstacle or with "overdue". */
const resultOfRead = (seen: Value): Value => {
  if (isSet(seen)) return resultWith(seen)
  const check = isRecord(seen) ? statusIn(obstacles) : wordIn(["overdue"])
  check("Read", seen)
  return resultWith()
}

/** A reply is a vote or a `Blocker`, for which the specification has the word "locked". */
const replyInSpec = (reply: Value): Value => {
  if (isRecord(reply) && shapeOf(reply.fields) === "id,timeoutMs") return word("locked")
  wordIn(votes)("Transact", reply)
  return reply
}

const rulesIn = ({ read, sources }: Request, evaluator: Evaluator): Scope => {
  const rule = shardRulesOf(sources, { ...transparentSwaps(evaluator), ...mergedStoreSteps(sources, read) }, read)
  const Transact = rule("Intents.Transact")
  const { InitKV, Offset } = sessionRulesOf(sources)
  const machine = ["Begin", "RecoverIntent", "RecoverRecord", "Wanted", "Step"]
  return {
    ...Object.fromEntries(machine.map((name) => [name, rule(`Coordinator.${name}`)])),
    InitKV: InitKV!,
    Offset: Offset!,
    voteIn: rule("Intents.voteIn", { orElse: word("open") }),
    versionOf: rule("Intents.versionOf"),
    EmptyLedger: rule("Ledger.EmptyLedger"),
    Serve: rule("Group.Serve"),
    // A list of values and a word cannot be merged, so each path converts its own result.
    Read: rule("Access.Read", { convert: resultOfRead }),
    Results: (seen) => seen!(),
    Checked: checked(absent),
    Transact: (...args) => {
      const voted = Transact(...args)
      return objectOf({ store: field(voted, "store"), reply: byShape(field(voted, "reply"), replyInSpec) })
    }
  }
}

export const inCode: Forms = {
  keys: Opaque,
  idOf: (x) => x,
  shards: (name, args) => anySet(name, args, "Int"),
  kv: (name, args) => anyStore("code", name, args),
  ledger: (shard) =>
    anyObject(
      "ledger",
      [shard],
      { barrier: "Int" },
      {
        versions: anyTable("versions", [shard], Opaque, "Int"),
        owners: anyTable("owners", [shard], Opaque, "Int"),
        intents: anyTable(
          "intents",
          [shard],
          "Int",
          (x) =>
            anyObject(
              "intent",
              [shard, x],
              { to: Opaque, lives: Opaque, timeoutMs: "Int" },
              {
                held: image(
                  anySet("held", [shard, x], Opaque),
                  (key) => tuple([key, symbol("end", [shard, x, asTerm(key)], Opaque)])
                )
              }
            )
        ),
        records: anyTable("records", [shard], "Int", (x) => anySet("record", [shard, x], "Int"))
      }
    ),
  file: "src/shards/Intents.ts",
  given: (request, evaluator) => ({
    ...rulesIn(request, evaluator),
    HasIndex: () => TRUE,
    TransactionOf: (id) => id!(),
    Elements: (list) => list!(),
    IntentsIn: rowsIn("intents", (intent) => intent),
    RecordsIn: rowsIn("records", (participants) => objectOf({ participants })),
    HasIntent: hasRowIn("intents"),
    HasRecord: hasRowIn("records"),
    ValueIn: (data, key) => rowOf(data!(), asTerm(key!())),
    EndIn: (ends, key) => rowOf(ends!(), asTerm(key!())),
    CountOf: countOf,
    IsYes: (response) => eq(asTerm(response!()), trueResponse),
    WritesOf: (swap) => writesOf(setOf([]), field(swap!(), "to"), field(swap!(), "lives")),
    TableFacts: () => and(cellFacts, rowFacts, keysOfWrites),
    hasEpochPrefix: (key) => hasEpochPrefix([key!()]),
    keysOf: (swap) => keysOf(swap!())
  })
}
