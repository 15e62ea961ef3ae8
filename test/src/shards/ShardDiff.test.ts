// Goal: whatever a shard consists of, its migration comes in chunks of about the given size, so no log entry grows with
// the shard. Method: shards with twelve items of one kind, each of a known size.
import { expect, test } from "vitest"
import type { Session } from "../../../src/kv/Sessions.ts"
import { byNumber, tableOf } from "../../../src/kv/Table.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { InitShard } from "../../../src/shards/Group.ts"
import type { Change, Content } from "../../../src/shards/Group.ts"
import { EmptyLedger } from "../../../src/shards/Ledger.ts"
import type { Intent, Ledger } from "../../../src/shards/Ledger.ts"

const numbers = Array.from({ length: 12 }, (_, n) => n + 10)
/** Each key has ten characters. */
const twelve = <V>(value: V) => tableOf(numbers.map((n) => [`abcdefgh${n}`, value] as const))
const withKv = (more: Partial<Content["kv"]>): Content => ({ ...InitShard, kv: { ...InitShard.kv, ...more } })
const withLedger = (more: Partial<Ledger>): Content => ({ ...InitShard, ledger: { ...EmptyLedger, ...more } })

const text = "x".repeat(90)
const replies = tableOf<number, string | boolean>([[1, text], [2, true]], byNumber)
const session = { timeout: 1, used: 0, first: 1, replies } as Session
const intent: Intent = { held: [["k", null], ["l", null]], to: [["k", text]], lives: [], timeoutMs: 1 }
const [keys, intents] = [withKv({ data: twelve(text) }), withLedger({ intents: twelve(intent) })]
const records = withLedger({ records: twelve([1, 2, 3]) })

const itemsIn = ({ ends, ledger, sessions, values }: Change): number =>
  [values, ends, sessions, ledger?.intents, ledger?.records].reduce((sum, table) => sum + (table?.size ?? 0), 0)

test.each<[string, before: Content, after: Content, itemSize: number]>([
  ["values", InitShard, keys, 100],
  ["deleted keys", keys, InitShard, 10],
  ["expiries", InitShard, withKv({ ends: twelve(5) }), 18],
  ["sessions", InitShard, withKv({ sessions: tableOf(numbers.map((id) => [id, session] as const), byNumber) }), 138],
  ["intents", InitShard, intents, 165],
  ["resolved intents", intents, withLedger({}), 10],
  ["records", InitShard, records, 22],
  ["forgotten records", records, withLedger({}), 10]
])("a chunk of %s ends with the item that fills it", (_, before, after, itemSize) => {
  const chunksOf = (size: number) => Array.from(partsOf(before, after, size), (one) => [itemsIn(one.change), one.last])
  expect(chunksOf(4 * itemSize)).toEqual([[4, false], [4, false], [4, true]])
  expect(chunksOf(4 * itemSize + 1)).toEqual([[5, false], [5, false], [2, true]])
})
