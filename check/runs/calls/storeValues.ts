/** The values of src/kv and src/shards as values of the specification. */
import type { KV, Session } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Config, Wish } from "../../../src/shards/Configs.ts"
import type { Content, Group } from "../../../src/shards/Group.ts"
import { bucketOf } from "../../../src/shards/Ledger.ts"
import type { Intent, Ledger, TransactionId } from "../../../src/shards/Ledger.ts"
import { cached, FunctionValue, range, setOf, setOfDistinct } from "../../models/proof/concrete/index.ts"
import type { RecordValue, Value } from "../../models/proof/concrete/index.ts"
import { plain } from "./Rules.ts"
import type { Scope } from "./Rules.ts"

/** No two of the keys share a version counter, because the specification has one for each key. */
export const userKeys: ReadonlyArray<string> = ["a", "b", "c"]
const lockKey = "\0lock a"
const epochKey = "\0epoch"
export const allKeys: ReadonlyArray<string> = [...userKeys, lockKey, epochKey]

export const functionOf = (pairs: Iterable<readonly [string | number, Value]>): FunctionValue => {
  const values = new Map<Value, Value>(pairs)
  return new FunctionValue([setOfDistinct([...values.keys()])], ([key]) => values.get(key!)!)
}

const keySet = setOfDistinct(allKeys)
const lockOf = functionOf(allKeys.map((key) => [key, key === "a" ? lockKey : key]))

export const storeConstants: Scope["constants"] = {
  Key: () => keySet,
  LockOf: () => lockOf,
  // The operator `numberIn` searches this set. An execution is too short to count past it.
  Numbers: () => range(-99, 99),
  hasEpochPrefix: (key) => key === epochKey,
  // The operator spells out small numbers only, and an epoch has 15 digits. locks.ts compares the operator itself.
  tokenFor: (number) => `${400_000_000_000_000 + Number(number)}`
}

export const tableValue = <K extends string | number, V>(
  table: Table.Table<K, V> | undefined,
  convert: (value: V) => Value = plain
): Value => functionOf(table === undefined ? [] : Table.entries(table).map(([key, value]) => [key, convert(value)]))

export const sessionValue = cached((s: Session): Value => ({ ...s, replies: tableValue(s.replies) }))

export const dataValue = cached((data: KV["data"]): Value =>
  functionOf([...allKeys.map((key) => [key, null] as const), ...Table.entries(data)])
)

export const kvValue = cached((kv: KV): Value => ({
  ...kv,
  data: dataValue(kv.data),
  ends: tableValue(kv.ends),
  sessions: tableValue(kv.sessions, sessionValue),
  restored: plain(kv.restored ?? { epoch: 0, offset: 0 })
}))

/** Each restore appends an `r` to the id. */
export const idValue = (id: TransactionId): Value => {
  const [home, session, seq] = id.split(":").map((part) => Number.parseInt(part, 10))
  return plain({ home, session, seq, restores: id.split("r").length - 1 })
}

/** The specification lacks an intent's timeout. */
export const intentValue = (id: TransactionId, { held, timeoutMs: _timeoutMs, ...rest }: Intent): Value => ({
  id: idValue(id),
  held: setOf(held),
  ...rest
})

export const recordValue = (id: TransactionId, participants: ReadonlyArray<number>): Value => ({
  id: idValue(id),
  participants
})

/** The specification lacks `owners`, which is an index of the intents. */
const ledgerValue = cached(({ intents, owners: _owners, records, versions, ...rest }: Ledger): Value => ({
  intents: setOfDistinct(Table.entries(intents).map((row) => intentValue(...row))),
  records: setOfDistinct(Table.entries(records).map((row) => recordValue(...row))),
  versions: functionOf(allKeys.map((key) => [key, Table.get(versions, bucketOf(key)) ?? 0])),
  ...rest
}))

export const contentValue = cached((
  { kv, ledger, ...rest }: { readonly kv: KV; readonly ledger?: Ledger | undefined }
): Value => ({ ...rest, kv: kvValue(kv), ...ledger && { ledger: ledgerValue(ledger) } }))

export const configValue = cached((config: Config): Value => ({ ...config, groups: setOf(config.groups) }))

export const changeValue = (change: Wish | null): Value =>
  change !== null && "groups" in change ? { ...change, groups: setOf(change.groups) } : change

/** A shard that arrives or leaves. */
export const copyValue = cached((copy: { readonly content: Content }): Value => ({
  ...copy,
  content: contentValue(copy.content)
}))

export const groupValue = cached((g: Group): RecordValue => ({
  ...g,
  config: configValue(g.config),
  shards: tableValue(g.shards, contentValue),
  arriving: tableValue(g.arriving, copyValue),
  leaving: setOfDistinct(g.leaving.map(copyValue))
}))
