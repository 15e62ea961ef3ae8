// Goal: intents and records survive snapshots and migrations, count towards the quota, and are converted from the lock
// protocol's values. Method: a group's state machine, with encoded entries.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { transactionIn, transactionArguments } from "../../../src/client/transactionArguments.ts"
import type { Operation, Swap } from "../../../src/kv/Map.ts"
import { Reader } from "../../../src/kv/Netstrings.ts"
import * as Table from "../../../src/kv/Table.ts"
import { Read } from "../../../src/shards/Access.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { InitConfig, Join } from "../../../src/shards/Configs.ts"
import { decodeRequest, encodeRequest, pieceIn, pieceText } from "../../../src/shards/Encoding.ts"
import { InitShard, joined } from "../../../src/shards/Group.ts"
import type { Content } from "../../../src/shards/Group.ts"
import { Restored } from "../../../src/shards/Intents.ts"
import type { TransactionRequest } from "../../../src/shards/Intents.ts"
import { partName } from "../../../src/shards/KeyListing.ts"
import { EmptyLedger, withChange } from "../../../src/shards/Ledger.ts"
import type { Intent } from "../../../src/shards/Ledger.ts"
import { ledgerFrom, ledgerText } from "../../../src/shards/LedgerEncoding.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupRequest } from "../../../src/shards/Machine.ts"
import { lockOf, recordOf } from "../../../src/shards/LegacyLocks.ts"
import { long } from "../../support/long.ts"
import { Commit, LockKeys } from "./lockProtocol.ts"

const machine = groupMachine(1, 2)
const config = Join(InitConfig(2), [1])!

/** A group with two shards. Each has the sessions 1 and 2 for transactions, and 3 for commands. */
class Log {
  state = machine.init
  seq = 0

  constructor(converted: boolean) {
    this.take({ type: "reconfigure", config, ...converted ? { converted } : {} })
    for (const shard of [1, 1, 1, 2, 2, 2]) this.take({ type: "serve", shard, request: { type: "open", timeout: 1e9 } })
  }

  take(request: GroupRequest, elapsed = 0) {
    const { reply, state } = machine.apply(this.state, 1, {
      type: "command",
      term: 1,
      value: machine.encode(request, elapsed, this.state)
    })
    this.state = state
    return reply
  }

  transact(request: TransactionRequest, shard = 1, elapsed = 0) {
    return this.take({ type: "transact", shard, request }, elapsed)
  }

  command(operation: Operation, shard = 1, elapsed = 0) {
    const seq = ++this.seq
    return this.take(
      { type: "serve", shard, request: { type: "command", session: 3, seq, first: seq, operation } },
      elapsed
    )
  }

  content(shard = 1) {
    return Table.get(this.state.shards, shard)!
  }

  read(keys: ReadonlyArray<string>, kind: Parameters<typeof Read>[3] = "values", shard = 1) {
    return Read(this.content(shard), this.state.time, keys, kind)
  }
}

const writing = (to: Swap["to"], more: Partial<Swap> = {}): Swap => ({ op: "swap", from: [], to, ...more })
const prepare = (swap: Swap, seq = 1): TransactionRequest => ({
  type: "prepare",
  id: `2:1:${seq}`,
  slot: { session: 1, seq },
  swap,
  timeoutMs: 200
})

const key = fc.constantFrom("a", "b", "c", "d é\n")
const said = fc.array(fc.tuple(key, fc.option(fc.string({ unit: "binary", maxLength: 3 }))), { maxLength: 3 })
const swap: fc.Arbitrary<Swap> = fc.tuple(said, fc.option(fc.tuple(key, fc.option(fc.nat(30))), { freq: 2 }))
  .map(([to, life]) =>
    writing([["a", "v"], ...to].slice(to.length > 0 ? 1 : 0) as Swap["to"], life === null ? {} : { lives: [life] })
  )
const step = fc.record({
  type: fc.constantFrom("prepare", "prepare", "decide", "commit", "abort", "forget", "settle", "command"),
  swap,
  back: fc.nat(3),
  elapsed: fc.nat(9)
})

const requestOf = (type: string, operation: Swap, n: number, back: number): TransactionRequest =>
  type === "prepare"
    ? prepare(operation, n)
    : type === "decide"
    ? { type, id: `1:2:${n}`, swap: operation, participants: [2] }
    : {
      type,
      id: `${type === "forget" || type === "settle" ? "1:2" : "2:1"}:${Math.max(1, n - back)}`
    } as TransactionRequest

const plain = <A>(value: A): A => JSON.parse(JSON.stringify(value)) as A

test(
  "after any entries, a snapshot and a migration in rounds of small chunks give the same shard, of the same size",
  long,
  async () => {
    const met = { intents: 0, records: 0, removals: 0 }
    await fc.assert(
      fc.property(fc.array(step, { minLength: 10, maxLength: 30 }), fc.integer({ min: 1, max: 60 }), (steps, size) => {
        const log = new Log(true)
        const target = groupMachine(2, 2)
        let [sent, arrived, there, offset] = [InitShard, InitShard, target.init, 0] as [
          Content,
          Content,
          typeof target.init,
          number
        ]
        for (const [n, { back, elapsed, swap: operation, type }] of steps.entries()) {
          const request = requestOf(type, operation, n + 1, back)
          if (type === "command") log.command(operation, 1, elapsed)
          else {
            log.transact(request, 1, elapsed)
            expect(plain(transactionIn(transactionArguments(request, (text) => text)))).toEqual(plain(request))
          }
          expect(machine.fromPieces([...machine.piecesOf(log.state, 50)])).toEqual(log.state)
          if (n % 3 > 0) continue
          for (const { change } of partsOf(sent, log.content(), size)) {
            const piece = pieceIn(pieceText({ shard: 1, num: 1, copy: 1, offset: offset++, done: false, change }))!
            arrived = joined(arrived, piece.change)
            there = target.apply(there, 1, {
              type: "command",
              term: 1,
              value: target.encode({ type: "install", piece }, 0, there)
            }).state
            met.removals += Table.entries(change.ledger!.intents).filter(([, intent]) => intent === null).length
          }
          sent = log.content()
          expect(arrived).toEqual(sent)
          expect(there.bytes).toBe(log.state.bytes)
          met.intents += sent.ledger!.intents.size
          met.records += sent.ledger!.records.size
        }
      }),
      { seed: 1, numRuns: 150 }
    )
    for (const count of Object.values(met)) expect(count).toBeGreaterThan(20)
  }
)

test("entries with intents keep their stored encoding, with or without the stars of earlier releases", () => {
  const stored: ReadonlyArray<readonly [GroupRequest, string]> = [
    [{ type: "reconfigure", config, converted: true }, "***start 7 1 1 1 2 1 1 "],
    [
      { type: "transact", shard: 1, request: prepare(writing([["k", "v"]], { lives: [["k", 9]] })) },
      "***txn 7 1 prepare 5:2:1:1 1 1 200 0 1 1:k 1:v 1 1:k 9 0 "
    ],
    [{
      type: "transact",
      shard: 2,
      request: { type: "decide", id: "2:1:1", swap: writing([["k", null]]), participants: [1] }
    }, "***txn 7 2 decide 5:2:1:1 1 1 0 1 1:k null 0 0 "],
    [{ type: "transact", shard: 1, request: { type: "commit", id: "2:1:1" } }, "***txn 7 1 commit 5:2:1:1 "],
    [{ type: "transact", shard: 1, request: { type: "convert" } }, "***txn 7 1 convert "]
  ]
  for (const [request, value] of stored) {
    expect(encodeRequest({ time: 7, request })).toBe(value.slice(3))
    expect(decodeRequest(value)).toEqual({ time: 7, request })
    expect(decodeRequest(value.slice(3))).toEqual({ time: 7, request })
  }
  const { change } = partsOf(InitShard, new Log(true).content(), 9).next().value!
  const piece = { shard: 1, num: 2, copy: 1, offset: 0, done: false, change }
  expect(encodeRequest({ time: 7, request: { type: "install", piece } })).toMatch(/^piece /)
})

describe("the quota", () => {
  const grows = (request: TransactionRequest) => machine.size!.grows({ type: "transact", shard: 1, request })
  const [writes, deletes, reads] = [writing([["k", "v"]]), writing([["k", null]]), writing([], { from: [["k", "v"]] })]

  test("charges an intent's writes once, from the prepare on", () => {
    const log = new Log(true)
    const sizes = [prepare(writing([["k", "1234"]])), { type: "commit", id: "2:1:1" }, prepare(writes, 2), {
      type: "abort",
      id: "2:1:2"
    }]
      .map((request) => log.transact(request as TransactionRequest) && log.state.bytes)
    expect(sizes).toEqual([5, 5, 7, 5])
  })

  test("refuses new writes, but no read, deletion or end of a transaction", () => {
    expect([writes, deletes, reads].map((part) => grows(prepare(part)))).toEqual([true, false, false])
    expect([writes, deletes].map((part) => grows({ type: "decide", id: "1:1:1", swap: part, participants: [2] })))
      .toEqual([true, false])
    for (const type of ["settle", "commit", "abort", "forget"] as const)
      expect(grows({ type, id: "1:1:1" })).toBe(false)
  })
})

test("a leader deduplicates a retried prepare or decide, but not a settle", () => {
  const idOf = (request: TransactionRequest) => machine.once!.idOf({ type: "transact", shard: 2, request })
  const decide = { type: "decide", id: "2:1:1", swap: writing([]), participants: [1] } as const
  expect(
    new Set([idOf(decide), idOf({ ...decide }), idOf(prepare(writing([]))), idOf({ ...decide, id: "2:1:2" })]).size
  ).toBe(3)
  expect(idOf({ type: "settle", id: "2:1:1" })).toBeUndefined()
})

describe("a shard's size", () => {
  const size = (log: Log, time = 0) => Read(log.content(), time, [partName(1, 0, 0)], "scan")

  test("waits for an intent that adds or deletes a key, and for no other", () => {
    const log = new Log(true)
    log.command(writing([["a", "1"], ["b", "1"]]))
    log.transact(prepare(writing([["a", "2"]])))
    expect(size(log)).toEqual([expect.anything(), "2"])
    log.transact(prepare(writing([["b", null]]), 2))
    expect(size(log)).toEqual({ status: "LOCKED", by: { id: "2:1:2", timeoutMs: 200 } })
  })

  test("is marked if it counts a key that is due to expire", () => {
    const log = new Log(true)
    log.command(writing([["a", "1"]], { lives: [["a", 5]] }))
    expect([5, 6].map((time) => (size(log, time) as ReadonlyArray<string>).slice(1))).toEqual([
      ["1"],
      ["1", partName(1, 0, 0)]
    ])
    log.command({ op: "get", key: partName(1, 0, 0) }, 1, 6)
    expect(size(log, 6)).toEqual([null, "0"])
  })

  test("leaves out a malformed lock", () => {
    const log = new Log(false)
    log.command({ op: "put", key: lockOf("x"), value: "hello" })
    expect(size(log)).toEqual([expect.anything(), "0"])
  })
})

test("a conversion makes no intent of a malformed lock, which then blocks nothing", () => {
  const texts = ["hello", "null", "[]", `["2.0.x","k"]`, `["2.0.x","k",[1]]`, `["2.0.x","k",["v"],-1]`, `[2,"k",[]]`]
  for (const text of [...texts, `["9.0.x","k",["v"]]`]) {
    const log = new Log(false)
    log.command(writing([["k", "old"], [lockOf("k"), text]]))
    expect(log.read(["k"]), text).toMatchObject({ status: "LOCKED" })
    log.transact({ type: "convert" })
    expect(log.read(["k"]), text).toEqual(["old"])
  }
})

test("a lock with an endless TTL, as earlier versions allowed, is converted and committed, and survives snapshots", () => {
  const log = new Log(false)
  const throughSnapshot = () => log.state = machine.fromPieces([...machine.piecesOf(log.state, 50)])
  log.command(LockKeys("1.0.x", "h", writing([["o", "new"]], { lives: [["o", Number.MAX_SAFE_INTEGER]] })), 2, 1000)
  log.transact({ type: "convert" }, 2)
  throughSnapshot()
  log.transact({ type: "commit", id: "1.0.x" }, 2)
  throughSnapshot()
  expect(log.read(["o"], "values", 2)).toEqual(["new"])
})

describe("a transaction of the lock protocol, with its home in shard 1,", () => {
  const id = "1.0.x"
  const [home, other] = [writing([["h", "new"]]), writing([["o", "new"]], { lives: [["o", null]] })]
  const stoppedAfter = (entries: number) => {
    const log = new Log(false)
    log.command(writing([["o", "old"], [lockOf("m"), "malformed"]], { lives: [["o", 50]] }), 2)
    const all = [
      [LockKeys(id, "h", home), 1],
      [LockKeys(id, "h", other), 2],
      [Commit(id, "h", home, ["h", "o"]), 1]
    ] as const
    for (const [operation, shard] of all.slice(0, entries))
      expect(log.command(operation, shard)).toMatchObject({ response: true })
    return log
  }

  test.each([[2, "unknown", "abort", null, "old"], [3, "yes", "commit", "new", "new"]] as const)(
    "stopped after %i entries, is converted and settles with %s",
    (entries, vote, type, ...values) => {
      const log = stoppedAfter(entries)
      log.transact({ type: "convert" }, 2)
      expect(log.read(["o"], "values", 2)).toMatchObject({ status: "LOCKED", by: { id } })
      expect(log.transact({ type: "settle", id })).toEqual({ status: "VOTED", vote })
      log.transact({ type, id }, 2)
      expect([log.read(["h"]), log.read(["o"], "values", 2)].flat()).toEqual(values)
      expect(Table.entries(log.content(2).kv.ends!)).toEqual([["o", 50]])
      expect(Table.keys(log.content(2).kv.data)).toEqual([lockOf("m"), "o"])
      expect(machine.fromPieces([...machine.piecesOf(log.state, 50)])).toEqual(log.state)
      // An earlier client would take an absent record for an abort.
      expect([log.read([recordOf(id)]), log.command({ op: "get", key: recordOf(id) })]).toEqual([
        { status: "RESERVED" },
        { status: "RESERVED" }
      ])
    }
  )

  test("has another id in all shards after a restore", () => {
    const log = stoppedAfter(3)
    const [first, second] = [Restored(log.content(1)).kv.data, Restored(log.content(2)).kv.data]
    expect(Table.keys(first)).toEqual([recordOf(`${id}r`), "h"])
    expect(Table.get(second, lockOf("o"))).toBe(`["${id}r","h",["new"],null]`)
  })
})

test("a key stays locked if a snapshot falls between the arrival of its next intent and the removal of its last", () => {
  const intent = { held: [["key", null] as const], to: [], lives: [], timeoutMs: 1 }
  const change = (id: string, to: Intent | null) => ({ ...EmptyLedger, intents: Table.tableOf([[id, to]]) })
  for (const [last, next] of [["1:1:1", "1:1:2"], ["1:1:2", "1:1:1"]] as const) {
    const both = withChange(withChange(EmptyLedger, change(last, intent)), change(next, intent))
    const restored = withChange(EmptyLedger, ledgerFrom(new Reader([...ledgerText(both)].join(""))))
    for (const ledger of [both, restored]) {
      expect(Table.entries(withChange(ledger, change(last, null)).owners)).toEqual([["key", next]])
    }
  }
})
