/** The explorer's model of cross-shard transactions, and its states as text. */
import type { Swap } from "../../../src/kv/Map.ts"
import type { KV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Store } from "../../../src/shards/Ledger.ts"
import { canonical } from "../../tools/explorer/Intern.ts"
import { silent } from "../../tools/explorer/Model.ts"
import type { Model } from "../../tools/explorer/Model.ts"
import { properties, sometimes } from "../shards/TransactionProperties.ts"
import { Actions, actorsOf, InitWorld } from "../shards/Transactions.ts"
import type { Bounds, TransactionsWorld } from "../shards/Transactions.ts"
import { edgeLabel } from "../table/Module.ts"
import { mustReach } from "../table/mustReach.ts"
import type { TransactionsSpec } from "../table/Table.ts"

export const boundsOf = ({ initial, operations, shardOf }: TransactionsSpec): Bounds =>
  ({ initial, shardOf, operations: operations as Readonly<Record<string, ReadonlyArray<Swap>>> })

export const transactionsModel = (spec: TransactionsSpec, bounds: Bounds): Model<TransactionsWorld, never, null> => ({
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

const tableText = (table: Table.Table<string | number, unknown> = Table.empty): string =>
  `{${Table.entries(table).map(([key, value]) => `${key}=${typeof value === "string" ? value : canonical(value)}`).join(", ")}}`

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

export const transactionsLines = ({ backup, calls, machines, net, reader, restored, results, stores }: TransactionsWorld): ReadonlyArray<string> => [
  ...stores.flatMap(storeLines),
  ...Object.entries(calls).flatMap(([c, call]) => call === null ? [] : [`${c} calls ${canonical(call)}`, `${c} result ${results[c]}`]),
  ...Object.entries(machines).flatMap(([p, m]) =>
    m === null ? [] : [`${p} ${m.id} in phase ${m.phase}, waiting for [${m.remaining.join(" ")}], outcome ${m.outcome}`]),
  ...net.map(({ id, shard, type }) => `sent ${type} ${id} to shard ${shard}`),
  ...backup?.stores.flatMap(storeLines).map((line) => `backup of ${line}`) ?? [],
  ...restored ? ["restored"] : [],
  ...reader === null ? [] : [`reader ${canonical(reader)}`]
]
