/** The obligations of spec/proof/Migration.tla: a shard that migrates behaves like one that never moves. */
import {
  anyFunction,
  applied,
  emptyTable,
  joined,
  objectOf,
  Opaque,
  opaqueStores,
  shardRulesOf
} from "../code/kv/index.ts"
import { eq, not, number, symbol } from "../logic/index.ts"
import type { Term } from "../logic/index.ts"
import { asNumber, asRecord, nil, range, record, setWhere } from "../symbolic/index.ts"
import type { Scope, Value } from "../symbolic/index.ts"
import { uninterpreted } from "./constants.ts"
import { inductiveObligations } from "./inductive.ts"
import type { Obligation, Source } from "./Obligation.ts"
import { anyList, anyObject, anySet, anyTable, total } from "./stores.ts"
import type { Request } from "./Theory.ts"
import { anyTables, constant } from "./unknowns.ts"

export const shardCount: Term = constant("Shards", "Int")

/** The numbers of groups and the identities of logs may be null, and so they have its sort. */
const notNil = setWhere("Id", (x) => not(eq(x, nil)), { infinite: true })

export const configAt = (num: Term): Value =>
  objectOf({
    num,
    groups: anySet("config.groups", [num], "Id"),
    holder: {
      kind: "function",
      domain: [range(number(1), shardCount)],
      at: (shard) => symbol("config.holder", [num, shard!], "Id"),
      unknown: true
    }
  })

/** The store is opaque. Only the code's content has a ledger. */
const anyContent = (source: Source, name: string, args: readonly Term[] = []): Value =>
  anyObject(name, args, { opened: "Int", kv: Opaque, ...source === "code" && { ledger: Opaque } })

/** The invariant `InConfiguration` says that each log's configuration has this form. */
const anyGroup = (source: Source, log: Term): Value => {
  const withContent = (name: string, sorts: Record<string, string>) => (key: Term): Value =>
    anyObject(name, [log, key], sorts, { content: anyContent(source, `${name}.content`, [log, key]) })
  return objectOf({
    config: configAt(symbol("group.num", [log], "Int")),
    shards: anyTable("shards", [log], "Int", (shard) => anyContent(source, "shards", [log, shard])),
    arriving: anyTable("arriving", [log], "Int", withContent("arriving", { copy: "Int", pieces: "Int" })),
    leaving: anyList("leaving", [log], withContent("leaving", { shard: "Int", num: "Int", dest: "Id" }))
  })
}

const anyState = (source: Source): Value =>
  record({
    ...asRecord(anyTables("A", {
      since: "Id Int",
      owners: "Id Int Id",
      dest: "Id Int Int Id",
      frozen: "Id Int Int Bool",
      count: "Id Int Int Int Int",
      change: "Id Int Int Int Int Int",
      done: "Id Int Int Int Int Bool",
      arrived: "Int Int Bool",
      at: "Int Id",
      reach: "Int Int",
      visited: "Id Int Int"
    })).fields,
    groups: () => total("Id", (log) => anyGroup(source, log!)),
    final: () => total("Id Int Int", (...args) => anyContent(source, "A.final", args)),
    sum: () => total("Id Int Int Int Int", (...args) => anyContent(source, "A.sum", args)),
    truth: () => total("Int", (shard) => anyContent(source, "A.truth", [shard!]))
  })

/** Of these definitions of the specification, the proof assumes only that they are functions. */
const inSpec: Scope = {
  InitKV: () => constant("InitKV", Opaque),
  apply: (...args) => applied(args.map((arg) => arg())),
  isLocked: (...args) => anyFunction("isLocked", "Bool")(args.map((arg) => arg())),
  joined: (content, change) => {
    const { kv, opened } = joined([content!(), change!()]).fields
    return objectOf({ opened: opened!(), kv: kv!() })
  }
}

const inCode = ({ read, sources }: Request): Scope => {
  const rule = shardRulesOf(sources, opaqueStores, read)
  const twins = (module: string, names: string): Scope =>
    Object.fromEntries(names.split(" ").map((name) => [name, rule(`${module}.${name}`)]))
  return {
    ...twins("Group", "InitShard serves joined Serve Reconfigure departuresOf Install replyTo Forget"),
    ...twins("GroupIdentity", "Claim MayTake Skip answersFor"),
    InitGroup: () => rule("Group.InitGroup")(() => shardCount),
    Look: rule("Group.Look", { isOptional: true })
  }
}

export const migrationObligations = (request: Request): Iterable<Obligation> => {
  const { source } = request
  const sent = anyObject("request", [], { type: "Word", session: "Int", operation: Opaque, rest: Opaque })
  return inductiveObligations(request, {
    module: "Migration",
    topic: "migration",
    state: anyState(source),
    parameters: {
      v: constant("v", "Id"),
      source: constant("source", "Id"),
      done: constant("done", "Bool"),
      content: anyContent(source, "content"),
      departure: anyObject("departure", [], { shard: "Int", num: "Int", dest: "Id", frozen: "Bool" }, {
        content: anyContent(source, "departure.content")
      }),
      entry: anyObject("entry", [], { shard: "Int", time: "Int" }, { request: sent })
    },
    given: () => ({
      Identities: () => notNil,
      GroupIds: () => notNil,
      // The same table as in Map.tla, but with no rows to merge.
      NoTable: () => emptyTable,
      Shards: () => shardCount,
      Number: uninterpreted("Number", "Id"),
      Named: uninterpreted("Named", "Bool"),
      TenureOf: uninterpreted("TenureOf", "Int"),
      ConfigAt: (num) => configAt(asNumber(num!())),
      ...source === "spec" ? inSpec : inCode(request)
    })
  })
}
