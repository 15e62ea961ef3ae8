/** All definitions of src/kv and src/shards that the reader replaces and does not read, by module and name. */
import { and, eq, ite, number, some, symbol, word } from "../../logic/index.ts"
import type { Term } from "../../logic/index.ts"
import {
  asFunction,
  asRecord,
  asTerm,
  exists,
  extreme,
  field,
  filter,
  fingerprint,
  merge,
  nil,
  range,
  setOf
} from "../../symbolic/index.ts"
import type { Rec, Sets, Value } from "../../symbolic/index.ts"
import { refuse } from "../../tla/index.ts"
import { digestOf } from "../digest.ts"
import type { Sources } from "../Program.ts"
import { parse, placeOf } from "../syntax.ts"
import { anySize, Contents, contentsOf, objectOf, toTerm, toValue } from "./data.ts"
import type { Callable, Datum } from "./data.ts"
import type { Definitions } from "./Definitions.ts"
import { elementsOf, listByKeys } from "./lists.ts"
import { anyFunction, asOpaque, Opaque, opaque } from "./opaque.ts"
import { isOverdue, rowOf } from "./rows.ts"
import { fromCode } from "./states.ts"
import { tableFunctions } from "./tables.ts"

const tableDigest = "6a6459639283"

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

/** Any function of the time, the expiry times, the map and the operation. */
export const executeAt = ([time, ends, data, operation]: readonly Datum[]): Value => {
  const args = [toTerm(time, "Int"), contentsOf(ends), contentsOf(data), asOpaque(operation)]
  return objectOf({
    data: symbol("executeAt.data", args, Contents),
    ends: symbol("executeAt.ends", args, Contents),
    response: symbol("executeAt.response", args, "Id")
  })
}

export const hasEpochPrefix = ([key]: readonly Datum[]): Term => symbol("hasEpochPrefix", [toTerm(key, "Word")], "Bool")

/** Any function of the number. */
export const tokenFor = anyFunction("tokenFor", "Word")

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
  ["Math.max", (args) => extreme("Max", setOf(args.map((arg) => toTerm(arg, "Int"))))],
  ["kv/Map.executeAt", executeAt],
  ["kv/Locks.tokenFor", tokenFor],
  ["kv/Epochs.hasEpochPrefix", hasEpochPrefix],
  ["kv/Epochs.readValue", readValue],
  ["kv/Epochs.epochIn", decoder("epoch")],
  ["kv/Encoding.requestIn", decoder("request")],
  ["kv/Machine.bytesAfter", () => anySize],
  ...Object.entries(tableFunctions).map(([name, meaning]) => [`kv/Table.${name}`, meaning] as const)
])

/** The code's list of holders is the specification's function on the shards. */
const holderOf: Callable = ([config, shard]) => {
  const { at, domain } = asFunction(field(toValue(config), "holder"))
  return ite(domain[0]!.has(toTerm(shard, "Int")), asTerm(at(toTerm(shard))), nil)
}

const shardsOf: Callable = ([holder, group]) => {
  const { at, domain } = asFunction(toValue(holder))
  return listByKeys(filter(domain[0]!, (shard) => eq(asTerm(at(asTerm(shard))), toTerm(group))))
}

const InitConfig: Callable = ([shards]) =>
  objectOf({
    num: number(0),
    groups: setOf([]),
    holder: { kind: "function", domain: [range(number(1), toTerm(shards, "Int"))], at: () => nil }
  })

/** Any function of a content and a change. */
export const joined = ([content, change]: readonly Datum[]): Rec => {
  const { fields } = asRecord(toValue(content))
  const args = [toTerm(fields["opened"]!(), "Int"), ...[fields["kv"]!(), fields["ledger"]?.(), change].map(asOpaque)]
  return objectOf({
    opened: symbol("joined.opened", args, "Int"),
    kv: opaque("joined.kv", ...args),
    ledger: opaque("joined.ledger", ...args)
  })
}

export const bucketOf = anyFunction("bucketOf")

export const keysOf = (operation: Value): Sets => elementsOf(anyFunction("keysOf")([operation]))

/** What a read returns for a value and its expiry time, at a log time. */
export const lasting = (value: Datum, end: Datum, time: Datum): Term => anyFunction("Lasting")([value, end, time])

const rowIn = (kv: Datum, table: "data" | "ends", key: Datum): Term => rowOf(field(fromCode(kv), table), asOpaque(key))

const lastingText: Callable = ([kv, time, key]) => lasting(rowIn(kv, "data", key), rowIn(kv, "ends", key), time)

const isDoubtful: Callable = ([kv, time, keys]) =>
  exists(elementsOf(keys), (key) => isOverdue(rowIn(kv, "ends", key), toTerm(time, "Int")))

/**
 * Any function of the map, the counts of writes and the keys. One step reads one epoch, so the epoch need not be an
 * argument. Swaps.tla says what a version tells.
 */
const versionOf: Callable = ([store, keys]) => {
  const [kv, ledger] = [field(toValue(store), "kv"), field(toValue(store), "ledger")]
  const parts = [field(kv, "data"), field(ledger, "versions"), elementsOf(keys)]
  return some("version", Opaque, parts.map(fingerprint))
}

/** Any list or object that the arguments determine. The proof knows only a list's length, and compares the rest. */
const anyHolder = (name: string) => (args: readonly Datum[]): Rec =>
  objectOf({ length: anyFunction(`${name}.length`, "Int")(args), contents: anyFunction(name)(args) })

/** A transaction's id is a number, which determines its home and its slot in each shard. */
export const homeOf = (id: Term): Term => symbol("Home", [id], "Int")

export const slotIn = (id: Term, shard: Term): Rec =>
  objectOf({ session: symbol("SlotIn.session", [id, shard], "Int"), seq: symbol("SlotIn.seq", [id, shard], "Int") })

const slotOf: Callable = ([id]) => slotIn(toTerm(id, "Int"), homeOf(toTerm(id)))

interface Pinned {
  /** The digest of the definition's syntax. */
  readonly digest: string
  readonly meaning: Datum
}

/** What the theorems about src/shards take on trust besides. Of most, they assume only that it is a pure function. */
export const trustedInShards: Readonly<Record<string, Pinned>> = {
  "shards/Configs.InitConfig": { digest: "1f1caebc536b", meaning: InitConfig },
  "shards/Configs.holderOf": { digest: "4dc9a9d46998", meaning: holderOf },
  "shards/Configs.shardsOf": { digest: "9adf49024602", meaning: shardsOf },
  "shards/Group.joined": { digest: "0985869a2b97", meaning: joined },
  "shards/Intents.versionOf": { digest: "493e3e8ef469", meaning: versionOf },
  "shards/KeyListing.isPartName": { digest: "01b6d79f08ee", meaning: anyFunction("isPartName", "Bool") },
  "shards/LegacyLocks.isReserved": { digest: "48a942ebebc7", meaning: anyFunction("isReserved", "Bool") },
  "shards/LegacyLocks.takenAmong": { digest: "365957a6d6c0", meaning: anyHolder("takenAmong") },
  "shards/Ledger.bucketOf": { digest: "d03e169c88e2", meaning: bucketOf },
  "shards/Ledger.homeOf": { digest: "764b4f92d946", meaning: ([id]) => homeOf(toTerm(id, "Int")) },
  "shards/Ledger.slotOf": { digest: "6ecf75878114", meaning: slotOf },
  "kv/expiringKeys.isDoubtful": { digest: "0456e902585f", meaning: isDoubtful },
  "kv/expiringKeys.lastingText": { digest: "d13377a1d48c", meaning: lastingText },
  "kv/Map.keysOf": { digest: "91ddb42d2197", meaning: anyFunction("keysOf") },
  "kv/Map.livesOf": { digest: "dae9a31d3e03", meaning: anyFunction("livesOf") }
}

export const checkDigests = (definitions: Definitions): void => {
  for (const [id, pinned] of Object.entries(trustedInShards)) {
    const digest = digestOf(definitions.syntax(id))
    if (digest === pinned.digest) continue
    refuse(
      `${id.split(".")[1]} is taken on trust, and has changed: run its tests, then set its digest to ${digest} in `
        + "check/models/proof/code/kv/trusted.ts",
      placeOf(definitions.syntax(id))
    )
  }
}

// A theorem may take a definition for any pure function if another theorem reads it. That needs no digest.

/** For theorems that do not look into a ledger. Atomicity.tla reads these functions. */
export const opaqueLedgers: Readonly<Record<string, Datum>> = {
  "shards/Intents.withWrites": anyFunction("withWrites"),
  "shards/Access.obstacleToClear": ([shard, operation], decide) => {
    const args = [asRecord(toValue(shard)).fields["ledger"]?.(), operation]
    return decide(anyFunction("blocksClear", "Bool")(args))
      ? objectOf({ status: word("LOCKED"), by: anyHolder("blocker")(args) })
      : undefined
  },
  "shards/Intents.blockerOf": (args, decide) =>
    decide(anyFunction("isBlocked", "Bool")(args)) ? anyHolder("blocker")(args) : undefined
}

/** Any function of its arguments that gives a store and a reply. */
export const applied = (args: readonly Datum[]): Value =>
  objectOf({
    kv: anyFunction("applied.kv")(args),
    reply: objectOf({ status: word("APPLIED"), text: anyFunction("applied.reply")(args) })
  })

/** For theorems that do not look into a store either. ShardOnce.tla reads these definitions. */
export const opaqueStores: Readonly<Record<string, Datum>> = {
  ...opaqueLedgers,
  "kv/Sessions.InitKV": opaque("InitKV"),
  "kv/Sessions.storeMachine": opaque("storeMachine"),
  "kv/Sessions.Advance": anyFunction("Advance"),
  "kv/Sessions.applyAdvanced": applied
}
