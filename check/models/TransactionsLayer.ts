/** The models of cross-shard transactions, behind the interface that all model tools use. */
import type { Swap } from "../../src/kv/Map.ts"
import type { KV } from "../../src/kv/Sessions.ts"
import * as Table from "../../src/kv/Table.ts"
import { bucketOf, EmptyLedger, transactionId, withIntent, withRecord } from "../../src/shards/Ledger.ts"
import type { Intent, Ledger, Store } from "../../src/shards/Ledger.ts"
import { canonical } from "../tools/explorer/Intern.ts"
import { silent } from "../tools/explorer/Model.ts"
import type { Model, World } from "../tools/explorer/Model.ts"
import { properties, sometimes } from "./shards/TransactionProperties.ts"
import { Actions, actorsOf, InitWorld, setOf } from "./shards/Transactions.ts"
import type { Bounds, TransactionsWorld } from "./shards/Transactions.ts"
import { plain } from "./Decode.ts"
import { toTla } from "./Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, edgeLabel, nextOf, stringSet } from "./Module.ts"
import type { Module } from "./Module.ts"
import { mustReach } from "./mustReach.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { TransactionsSpec } from "./Table.ts"
import { isModelValue, isSet } from "../tools/tlc/Value.ts"
import type { Value } from "../tools/tlc/Value.ts"

const boundsOf = ({ initial, operations, shardOf }: TransactionsSpec): Bounds =>
  ({ initial, shardOf, operations: operations as Readonly<Record<string, ReadonlyArray<Swap>>> })

const transactionsModel = (spec: TransactionsSpec, bounds: Bounds): Model<TransactionsWorld, never, null> => ({
  name: spec.name,
  actors: ["cluster"],
  root: { actors: [InitWorld(bounds)], messages: [], left: { ...spec.left }, ghost: null },
  actions: Actions.flatMap(({ name, of, outcomes, spends }) =>
    actorsOf(bounds)[of].map((one) => ({
      name: edgeLabel(name, one),
      ...(spends === undefined ? {} : { spends }),
      outcomes: (world: TransactionsWorld) => outcomes(bounds, world, one).map((actor) => ({ actor, sends: [] }))
    }))
  ),
  ...silent,
  properties: properties(bounds),
  mustReach: mustReach(spec.name, spec.mustReach, sometimes)
})

/** The constants of spec/Transactions.tla, and what is checked. */
const transactionsModule = ({ about, left, name }: TransactionsSpec, bounds: Bounds): Module => {
  const { initial, operations, shardOf } = bounds
  const actors = Actions.flatMap((action) => actorsOf(bounds)[action.of].map((id) => ({ id, actions: [action.name] })))
  return {
    name: "MC",
    tla: `---- MODULE MC ----
\\* Model ${name}: ${about}
EXTENDS Transactions, TLC

MCClients == ${toTla(Object.keys(operations))}
MCOperation == [${Object.entries(operations).map(([c, all]) => `${c} |-> {${all.map(toTla).join(", ")}}`).join(", ")}]
MCShardOf == ${toTla(shardOf)}
MCInitial == ${toTla(initial)}
MCBudgets == ${toTla(left)}
${nextOf(actors)}====
`,
    cfg: `SPECIFICATION MCSpec
CONSTANTS
  Nil = Nil
  Key = ${stringSet(Object.keys(shardOf))}
  Clients <- MCClients
  Operation <- MCOperation
  ShardOf <- MCShardOf
  Initial <- MCInitial
  Budgets <- MCBudgets
CHECK_DEADLOCK FALSE
` + checked(properties(bounds))
  }
}

/** A ledger as the specification has it. */
interface SpecLedger {
  readonly intents: ReadonlyArray<Omit<Intent, "timeoutMs"> & { readonly id: string }>
  readonly records: ReadonlyArray<{ readonly id: string; readonly participants: ReadonlyArray<number> }>
  readonly versions: Readonly<Record<string, number>>
  readonly barrier: number
}

const ledgerOf = ({ barrier, intents, records, versions }: SpecLedger): Ledger => {
  const counted = Object.entries(versions).filter(([, n]) => n > 0).map(([key, n]) => [bucketOf(key), n] as const)
  let ledger: Ledger = { ...EmptyLedger, barrier, versions: Table.tableOf(counted) }
  for (const { id, ...intent } of intents) ledger = withIntent(ledger, id, { ...intent, timeoutMs: 0 })
  for (const { id, participants } of records) ledger = withRecord(ledger, id, participants)
  return ledger
}

const idOf = (id: Readonly<Record<"home" | "session" | "seq" | "restores", number>>): string =>
  transactionId(id.home, id) + "r".repeat(id.restores)

/** A value of the specification as the code has it. `field`: its name in the record that it is in. */
const decoded = (value: Value, field?: string): unknown => {
  if (typeof value !== "object") return value
  if (isModelValue(value)) return null
  if (Array.isArray(value)) return value.map((one: Value) => decoded(one))
  if (isSet(value)) return setOf(value.$set.map((one) => decoded(one)))
  if (field === "kv") return plain(value)
  const fields = Object.fromEntries(Object.entries(value).map(([name, one]) => [name, decoded(one as Value, name)]))
  return field === "id" ? idOf(fields as never) : field === "ledger" ? ledgerOf(fields as never) : fields
}

/** The world that these values of the variables of spec/Transactions.tla are. */
const worldOf = (variables: { readonly [variable: string]: Value }): World<TransactionsWorld, never, null> => ({
  actors: [decoded(variables["world"]!) as TransactionsWorld],
  messages: [],
  left: decoded(variables["left"]!) as Record<string, number>,
  ghost: null
})

const tableText = (table: Table.Table<string | number, unknown> = Table.empty): string => canonical(Table.entries(table))

const mapText = ({ data, ends, sessions, time }: KV): string => {
  const votes = Table.entries(sessions).map(([n, { replies }]) => `${n}${tableText(replies)}`)
  return `at time ${time}: values ${tableText(data)}, expiry ${tableText(ends)}, sessions ${votes.join(" ")}`
}

const storeLines = ({ kv, ledger }: Store, n: number): ReadonlyArray<string> => [
  mapText(kv),
  ...Table.entries(ledger.intents).map(([id, { held, lives, to }]) => `intent ${id} ${canonical({ held, to, lives })}`),
  ...Table.keys(ledger.records).map((id) => `record ${id}`),
  `versions ${tableText(ledger.versions)}, barrier ${ledger.barrier}`
].map((line) => `shard ${n + 1} ${line}`)

const linesOf = ({ backup, calls, machines, net, reader, restored, results, stores }: TransactionsWorld): ReadonlyArray<string> => [
  ...stores.flatMap(storeLines),
  ...Object.entries(calls).flatMap(([c, call]) => call === null ? [] : [`${c} calls ${canonical(call)}`, `${c} result ${results[c]}`]),
  ...Object.entries(machines).flatMap(([p, m]) =>
    m === null ? [] : [`${p} ${m.id} in phase ${m.phase}, waiting for [${m.remaining.join(" ")}], outcome ${m.outcome}`]),
  ...net.map(({ id, shard, type }) => `sent ${type} ${id} to shard ${shard}`),
  ...backup?.stores.flatMap(storeLines).map((line) => `backup of ${line}`) ?? [],
  ...restored ? ["restored"] : [],
  ...reader === null ? [] : [`reader ${canonical(reader)}`]
]

export const transactionsLayer = (spec: TransactionsSpec): Layer<TransactionsWorld, never, null> => {
  const bounds = boundsOf(spec)
  return oneActorLayer({ model: transactionsModel(spec, bounds), sometimes, module: transactionsModule(spec, bounds), worldOf, linesOf })
}
