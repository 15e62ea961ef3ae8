/** The rules of a replica group that an execution calls, with their signatures. */
import { Advance } from "../../../src/kv/Sessions.ts"
import type { KV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import * as Access from "../../../src/shards/Access.ts"
import { change } from "../../../src/shards/Configs.ts"
import * as Epochs from "../../../src/shards/Epochs.ts"
import * as Group from "../../../src/shards/Group.ts"
import * as Identity from "../../../src/shards/GroupIdentity.ts"
import * as Intents from "../../../src/shards/Intents.ts"
import { bucketOf, EmptyLedger } from "../../../src/shards/Ledger.ts"
import type { Ledger, LedgerChange } from "../../../src/shards/Ledger.ts"
import { withLedgers } from "../../../src/shards/Machine.ts"
import { equal, setOf } from "../../models/proof/concrete/index.ts"
import type { Value } from "../../models/proof/concrete/index.ts"
import { omitted, optional, plain, rulesOf } from "./Rules.ts"
import type { Caller } from "./Rules.ts"
import {
  allKeys,
  changeValue,
  configValue as config,
  contentValue as content,
  copyValue,
  functionOf,
  groupValue as group,
  idValue,
  intentValue,
  kvValue,
  recordValue,
  sessionValue,
  storeConstants,
  tableValue
} from "./storeValues.ts"

export interface Chunk extends Group.Piece {
  /** What the earlier chunks contain. The specification removes an intent by its value, and the code by its id. */
  readonly before: Group.Content
}

const ledgerChange = ({ intents, records, versions, ...rest }: LedgerChange, before: Ledger): Value => {
  const rows = <V>(
    ids: ReadonlyArray<string>,
    table: Table.Table<string, V | null>,
    row: (id: string, v: V) => Value
  ) => setOf(Table.entries(table).flatMap(([id, v]) => v !== null && ids.includes(id) ? [row(id, v)] : []))
  return {
    intents: rows(Table.keys(intents), intents, intentValue),
    goneIntents: rows(Table.keys(intents), before.intents, intentValue),
    records: rows(Table.keys(records), records, recordValue),
    goneRecords: rows(Table.keys(records), before.records, recordValue),
    versions: functionOf(Table.entries(versions).map(([at, n]) => [allKeys.find((key) => bucketOf(key) === at)!, n])),
    ...rest
  }
}

const chunk = (piece: Group.Piece): Value => {
  const { before, change: changed, ...header } = piece as Chunk
  const { appends: _, ends, epoch = 0, ledger, sessions, values, ...rest } = changed
  const tables = { values: tableValue(values), ends: tableValue(ends), sessions: tableValue(sessions, sessionValue) }
  const ofLedger = ledger && { ledger: ledgerChange(ledger, before.ledger ?? EmptyLedger) }
  return { ...header, change: { ...rest, epoch, ...tables, ...ofLedger } }
}

/** The specification does not say who holds a lock. */
const reply = (r: Group.ShardReply): Value => r.status === "LOCKED" ? { status: r.status } : r
const voted = (v: Intents.Voted): Value => ({
  ...v,
  store: content(v.store),
  reply: typeof v.reply === "object" && "id" in v.reply ? "locked" : v.reply
})

const done = (d: Group.Done<Group.ShardReply>): Value => ({
  ...d,
  group: group(d.group),
  says: setOf(d.says.map(reply))
})
const request = (r: Intents.TransactionRequest): Value => plain("id" in r ? { ...r, id: idValue(r.id) } : r)

/**
 * spec/Group.tla declares one difference: the code may raise versions for a swap that writes a key twice and changes
 * nothing. The result of such a swap is compared with the shard's earlier versions in it.
 */
const served = (result: Group.Done<Group.ShardReply>, [g, , entry]: Parameters<typeof Group.Serve>): Value => {
  const { request: r, shard, time } = entry
  const writes = r.type === "command" && r.operation.op === "swap" ? r.operation.to : []
  const [before, after] = [Table.get(g.shards, shard), Table.get(result.group.shards, shard)]
  if (new Map(writes).size === writes.length || !before?.ledger || !after?.ledger) return done(result)
  const stored = ({ data, ends }: KV): Value => [tableValue(data), tableValue(ends)]
  if (!equal(stored(Advance(before.kv, time)), stored(after.kv))) return done(result)
  const ledger = { ...after.ledger, versions: before.ledger.versions }
  const shards = Table.set(result.group.shards, shard, { ...after, ledger })
  return done({ ...result, group: { ...result.group, shards } })
}

const seen = (result: Access.Seen, [, , keys, kind]: Parameters<typeof Access.Read>): Value => {
  if (result === "overdue") return { status: "OVERDUE" }
  if ("status" in result) return reply(result)
  // A listing begins with its cursor and the number of keys, which the specification lacks.
  if (kind === "scan") return { status: "OK", listed: setOf(result.slice(2)) }
  const hasVersion = kind.startsWith("version")
  const values = result.slice(hasVersion ? 1 : 0).map((value, n) => [keys[n] ?? n, value] as const)
  return {
    status: "OK",
    ...hasVersion && { version: result[0]! },
    ...(kind !== "version" || values.length > 0) && { values: functionOf(values) }
  }
}

const Read: (shard: Group.Content, time: number, keys: ReadonlyArray<string>, kind: Access.ReadKind) => Access.Seen =
  Access.Read
const Restored: (shard: Group.Content) => Group.Content = Intents.Restored
const code = { ...Epochs, ...Group, ...Intents, Read, Restored, change, withLedgers }

export const shardRules = (caller: Caller, shards: number) => {
  const constants = { ...storeConstants, Shards: () => shards }
  return {
    ...rulesOf(caller, { module: "ShardEpochs", constants }, code, {
      InitGroup: [[omitted], group],
      change: [[config, changeValue], optional(config)],
      Reconfigure: [[group, plain, config], done],
      Serve: [[group, plain, plain], served],
      Look: [[group, plain, plain], optional(kvValue)],
      Read: [[content, plain, setOf, plain], seen],
      Transact: [[content, plain, request], voted],
      departuresOf: [[group, plain, config], (all) => setOf(all.map(copyValue))],
      Install: [[group, plain, chunk], done],
      replyTo: [[group, plain, plain], plain],
      Forget: [[group, plain, plain], done],
      BeginShardEpoch: [[content, plain], content],
      Restored: [[content], content],
      keepingEpoch: [[group, group], group],
      withLedgers: [[group], group]
    }),
    ...rulesOf(caller, { module: "GroupIdentity", constants }, Identity, {
      Claim: [[plain, plain], plain],
      MayTake: [[group, plain, config, plain, plain], plain],
      Skip: [[group, plain, config], group],
      answersFor: [[plain, plain], plain]
    })
  }
}

export type ShardRules = ReturnType<typeof shardRules>
