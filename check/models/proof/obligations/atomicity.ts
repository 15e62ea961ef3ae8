/** The constants and the unknown state of spec/proof/Atomicity.tla, in the forms that each source's rules take. */
import {
  asOpaque,
  changed,
  executeSwapAt,
  homeOf,
  isUnconditional,
  keysOf,
  mergedStoreSteps,
  objectOf,
  Opaque,
  sessionRulesOf,
  shardRulesOf,
  slotIn,
  transparentSwaps,
  withNames
} from "../code/kv/index.ts"
import { FALSE, number, some, symbol, TRUE, word } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import {
  asFunction,
  asRecord,
  asSequence,
  asSet,
  asTerm,
  choose,
  elementsOf,
  equal,
  exists,
  field,
  fingerprint,
  image,
  isEither,
  isRecord,
  merge,
  nil,
  record,
  setWhere,
  tuple
} from "../symbolic/index.ts"
import type { Operator, Rec, Scope, Value } from "../symbolic/index.ts"
import { uninterpreted } from "./constants.ts"
import { inductiveObligations } from "./inductive.ts"
import type { Obligation } from "./Obligation.ts"
import { anyList, anyNumbers, anyObject, anySet, anyStore, anyTable, total } from "./stores.ts"
import type { Request } from "./Theory.ts"
import { anyTables, constant, everything } from "./unknowns.ts"

/** How a source represents the state. The invariant shows that each step keeps the `id` of a row that of its number. */
interface Forms {
  readonly idOf: (x: Term) => Value
  /** Any list of shards. */
  readonly shards: (name: string, args: readonly Term[]) => Value
  readonly kv: (name: string, args: readonly Term[]) => Value
  readonly ledger: (shard: Term) => Value
  readonly given: (request: Request) => Scope
}

const withFields = (base: Value, more: Readonly<Record<string, Value>>): Rec => ({
  kind: "record",
  fields: { ...asRecord(base).fields, ...objectOf(more).fields }
})

const inLedger = (store: Operator, name: string): Value => field(field(store(), "ledger"), name)

const orNil = (name: string, args: readonly Term[], sort: string): Value =>
  merge(symbol(`${name}.isNil`, args, "Bool"), nil, symbol(name, args, sort))

/** Each slot has one transaction, so the other fields determine `number`. It spares the solver that step. */
const idInSpec = (x: Term): Value =>
  withFields(slotIn(x, homeOf(x)), { home: homeOf(x), restores: number(0), number: x })

/** The sessions for transactions cache only votes, and the theorem reads no other session. */
const kvInSpec: Forms["kv"] = (name, args) => {
  const kv = anyStore("spec", name, args)
  const sessions = asFunction(field(kv, "sessions"))
  const votesOf = (id: Term): Value =>
    anyTable(`${name}.votes`, [...args, id], "Int", (seq) => orNil(`${name}.vote`, [...args, id, seq], "Bool"))
  return withFields(kv, {
    sessions: { ...sessions, at: (id) => withFields(sessions.at(id!), { replies: votesOf(id!) }) }
  })
}

const mapInSpec = (name: string, args: readonly Term[]): Value =>
  total("Word", (key) => symbol(name, [...args, key!], "Id"))

const keyOf = (...values: Operator[]): Term => some("key", "Word", values.map((value) => fingerprint(value())))

const changedInSpec: Operator = (data, to, lives) =>
  mapInSpec("Changed", [keyOf(data!), asTerm(to!()), asTerm(lives!())])

/** The counterpart of `transparentSwaps`, which says what is assumed. */
const executeAtInSpec: Operator = (...args) => {
  const [, , data, swap] = args as [Operator, Operator, Operator, Operator]
  const part = (name: string) => (): Value => field(swap(), name)
  const response = isUnconditional(swap()) ? TRUE : symbol("executed.response", [keyOf(...args)], "Bool")
  const other = (name: string): Value => field(anyStore("spec", "executed", [keyOf(...args)]), name)
  return record({
    data: () => choose(response, () => changedInSpec(data, part("to"), part("lives")), () => other("data")),
    ends: () => other("ends"),
    response: () => response
  })
}

const hasElementIn = (set: string): Operator => (store, x) =>
  exists(asSet(inLedger(store!, set)), (each) => equal(field(field(each, "id"), "number"), x!()))

const inSpec: Forms = {
  idOf: idInSpec,
  shards: anyNumbers,
  kv: kvInSpec,
  ledger: (shard) =>
    anyObject("ledger", [shard], { barrier: "Int" }, {
      versions: total("Word", (key) => symbol("versions", [shard, key!], "Int")),
      intents: anyList("intents", [shard], (x) =>
        anyObject("intent", [shard, x], { to: Opaque, lives: Opaque }, {
          id: idInSpec(x),
          held: image(
            anySet("held", [shard, x], "Word"),
            (key) => tuple([key, orNil("end", [shard, x, asTerm(key)], "Int")])
          )
        })),
      records: anyList(
        "records",
        [shard],
        (x) => objectOf({ id: idInSpec(x), participants: anyNumbers("record", [shard, x]) })
      )
    }),
  given: () => ({
    Key: () => everything("Word"),
    HasIndex: () => FALSE,
    TransactionOf: (id) => field(id!(), "number"),
    Elements: (list) => elementsOf(asSequence(list!())),
    IntentsIn: (store) => inLedger(store!, "intents"),
    RecordsIn: (store) => inLedger(store!, "records"),
    HasIntent: hasElementIn("intents"),
    HasRecord: hasElementIn("records"),
    Changed: changedInSpec,
    executeAt: executeAtInSpec,
    keysOf: (swap) => anySet("keysOf", [asOpaque(swap!())], "Word")
  })
}

/** The rows of one of the ledger's tables, as the specification's set of records. */
const rowsIn = (table: string, recordOf: (row: Value) => Value): Operator => (store) => {
  const { at, domain } = asFunction(inLedger(store!, table))
  return image(
    setWhere("Int", domain[0]!.has, { infinite: true }),
    (id) => withFields(recordOf(at(asTerm(id))), { id })
  )
}

const hasRowIn = (table: string): Operator => (store, id) => asFunction(inLedger(store!, table)).domain[0]!.has(id!())

/** The specification's reply in place of a `Blocker`. */
const asVote = (reply: Value): Value =>
  isEither(reply) ? merge(reply.c, asVote(reply.a), asVote(reply.b)) : isRecord(reply) ? word("locked") : reply

const rulesInCode = ({ read, sources }: Request): Scope => {
  const rule = shardRulesOf(sources, { ...transparentSwaps, ...mergedStoreSteps(sources, read) }, read)
  const Transact = rule("Intents.Transact")
  const { Advance, InitKV } = sessionRulesOf(sources)
  const machine = ["Begin", "RecoverIntent", "RecoverRecord", "Wanted", "Step"]
  return {
    ...Object.fromEntries(machine.map((name) => [name, rule(`Coordinator.${name}`)])),
    Advance: (...args) => withNames(Advance!(...args)),
    InitKV: InitKV!,
    voteIn: rule("Intents.voteIn", { orElse: word("open") }),
    EmptyLedger: rule("Ledger.EmptyLedger"),
    Transact: (...args) => {
      const voted = Transact(...args)
      return objectOf({ store: field(voted, "store"), reply: asVote(field(voted, "reply")) })
    }
  }
}

const inCode: Forms = {
  idOf: (x) => x,
  shards: (name, args) => anySet(name, args, "Int"),
  kv: (name, args) => anyStore("code", name, args),
  ledger: (shard) =>
    anyObject("ledger", [shard], { barrier: "Int", versions: Opaque }, {
      owners: anyTable("owners", [shard], Opaque, "Int"),
      intents: anyTable("intents", [shard], "Int", (x) =>
        anyObject("intent", [shard, x], { to: Opaque, lives: Opaque, timeoutMs: "Int" }, {
          held: image(anySet("held", [shard, x], Opaque), (key) =>
            tuple([key, symbol("end", [shard, x, asTerm(key)], Opaque)]))
        })),
      records: anyTable("records", [shard], "Int", (x) =>
        anySet("record", [shard, x], "Int"))
    }),
  given: (request) => ({
    ...rulesInCode(request),
    HasIndex: () => TRUE,
    TransactionOf: (id) => id!(),
    Elements: (list) => list!(),
    IntentsIn: rowsIn("intents", (intent) => intent),
    RecordsIn: rowsIn("records", (participants) => objectOf({ participants })),
    HasIntent: hasRowIn("intents"),
    HasRecord: hasRowIn("records"),
    Changed: (...args) => changed(args.map((arg) => arg())),
    executeAt: (...args) => executeSwapAt(args.map((arg) => arg())),
    keysOf: (swap) => keysOf(swap!())
  })
}

const history = anyTables("A", {
  opened: "Int Int",
  started: "Int Int Bool",
  sent: "Int Int Word Bool",
  said: "Int Int Word Word Bool",
  prepared: "Int Int Bool",
  wrote: "Int Int Bool",
  differed: "Int Bool"
})

export const atomicityObligations = (request: Request): Iterable<Obligation> => {
  const { given, idOf, kv, ledger, shards } = request.source === "spec" ? inSpec : inCode
  const machine = (x: Term, n: Term): Value =>
    anyObject("machine", [x, n], { knowsAll: "Bool", phase: "Word", outcome: "Word" }, {
      id: idOf(x),
      participants: shards("machine.participants", [x, n]),
      remaining: shards("machine.remaining", [x, n])
    })
  const swapSorts = { from: Opaque, to: Opaque, lives: Opaque, until: Opaque }
  return inductiveObligations(request, {
    module: "Atomicity",
    topic: "atomicity",
    state: withFields(history, {
      stores: total("Int", (s) => objectOf({ kv: kv("kv", [s!]), ledger: ledger(s!) })),
      machines: total("Int Int", (x, n) => machine(x!, n!))
    }),
    parameters: {
      list: shards("list.given", []),
      event: anyObject("event", [], { type: "Word", shard: "Int" }),
      kv: kv("kv.given", [])
    },
    given: () => ({
      Words: () => everything("Word"),
      Timeout: () => constant("Timeout", "Int"),
      Home: (x) => homeOf(asTerm(x!())),
      IdOf: (x) => idOf(asTerm(x!())),
      Participants: (x) => shards("Participants", [asTerm(x!())]),
      Part: (x, s) => anyObject("Part", [asTerm(x!()), asTerm(s!())], swapSorts, { op: word("swap") }),
      SlotIn: (x, s) => slotIn(asTerm(x!()), asTerm(s!())),
      livesOf: (swap) => field(swap!(), "lives"),
      User: uninterpreted("User", "Int"),
      IsPooled: uninterpreted("IsPooled", "Bool"),
      ...given(request)
    })
  })
}
