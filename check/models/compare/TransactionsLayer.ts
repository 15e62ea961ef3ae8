/** The models of cross-shard transactions, behind the interface that all model tools use. */
import * as Table from "../../../src/kv/Table.ts"
import { bucketOf, EmptyLedger, transactionId, withIntent, withRecord } from "../../../src/shards/Ledger.ts"
import type { Intent, Ledger } from "../../../src/shards/Ledger.ts"
import type { World } from "../../tools/explorer/Model.ts"
import { properties, sometimes } from "../shards/TransactionProperties.ts"
import { Actions, actorsOf, setOf } from "../shards/Transactions.ts"
import type { Bounds, TransactionsWorld } from "../shards/Transactions.ts"
import { plain } from "../families/Decode.ts"
import { toTla } from "../table/Encode.ts"
import type { Layer } from "./Layer.ts"
import { checked, nextOf, stringSet } from "../table/Module.ts"
import type { Module } from "../table/Module.ts"
import { oneActorLayer } from "./SingleActor.ts"
import type { TransactionsSpec } from "../table/Table.ts"
import { isModelValue, isSet } from "../../tools/tlc/Value.ts"
import type { Value } from "../../tools/tlc/Value.ts"
import { boundsOf, transactionsLines, transactionsModel } from "../families/TransactionsModel.ts"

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

export const transactionsLayer = (spec: TransactionsSpec): Layer<TransactionsWorld, never, null> => {
  const bounds = boundsOf(spec)
  return oneActorLayer({ model: transactionsModel(spec, bounds), sometimes, module: transactionsModule(spec, bounds), worldOf, linesOf: transactionsLines })
}
