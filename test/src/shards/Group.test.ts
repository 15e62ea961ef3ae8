// Goal: a group serves its own shards, migrates the others, and loses no data. Method: one shard migrates between two
// groups, entry by entry.
import { describe, expect, it } from "vitest"
import type { Operation } from "../../../src/kv/Map.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { holderOf, InitConfig, Join, Leave } from "../../../src/shards/Configs.ts"
import {
  awaited,
  Forget,
  hasArrived,
  InitGroup,
  InitShard,
  Install,
  joined,
  Look,
  Reconfigure,
  replyTo,
  Serve,
  serves
} from "../../../src/shards/Group.ts"
import type { Change, Content, Group, Piece } from "../../../src/shards/Group.ts"
import { withLedgers } from "../../../src/shards/Machine.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { lockOf } from "../../../src/shards/LegacyLocks.ts"

const first = Join(InitConfig(2), [1])!
const second = Join(first, [2])!
const third = Leave(second, [1])!

const open: Request = { type: "open", timeout: 5 }
const append: Request = {
  type: "command",
  session: 1,
  seq: 1,
  first: 1,
  operation: { op: "append", key: "k", value: "x" }
}

const served = (g: Group, i: number, ...requests: ReadonlyArray<Request>): Group =>
  requests.reduce((group, request) => Serve(group, i, { shard: 2, time: 0, request }).group, g)

/** Group 1 has both shards, and something in the second, which is group 2's by the next configuration. */
const before = served(Reconfigure(InitGroup(2), 1, first).group, 1, open, append)
const source = Reconfigure(before, 1, second).group
const target = Reconfigure(Reconfigure(InitGroup(2), 2, first).group, 2, second).group
const { content, num, shard } = source.leaving[0]!
const change: Change = partsOf(InitShard, content, Infinity).next().value!.change
const whole: Piece = { shard, num, copy: 1, offset: 0, done: true, change }

/** The same in two pieces. */
const pieces: readonly [Piece, Piece] = [
  { ...whole, done: false, change: { ...change, sessions: Table.empty } },
  { ...whole, offset: 1, change: { ...change, values: Table.empty } }
]

describe("a request", () => {
  it("SKV.AtApply: is refused once an earlier entry has assigned its shard to another group", () => {
    expect(Serve(before, 1, { shard: 2, time: 0, request: append }).says).toMatchObject([{ status: "OK" }])
    expect(Serve(source, 1, { shard: 2, time: 0, request: append }).says).toEqual([{ status: "WRONG_GROUP" }])
  })

  it("SKV.WrongGroup: changes nothing in a group that does not serve its shard", () => {
    for (const [g, i] of [[source, 1], [target, 2]] as const)
      expect(Serve(g, i, { shard: 2, time: 9, request: append }).group).toBe(g)
  })

  it("Txn.Locked: changes nothing while its key is locked, unless it names the lock", () => {
    const key = "k"
    const serve = (g: Group, operation: Operation) =>
      Serve(g, 1, {
        shard: 2,
        time: 0,
        request: { type: "command", session: 1, seq: 2 + Number(g !== before), first: 2, operation }
      })
    const { group: locked } = serve(before, { op: "put", key: lockOf(key), value: "t" })
    for (const operation of [{ op: "get", key }, { op: "swap", from: [], to: [[key, "x"]] }] as const) {
      expect(serve(locked, operation)).toEqual({ group: locked, says: [{ status: "LOCKED", by: [key] }] })
    }
    expect(serve(locked, { op: "swap", from: [], to: [[key, "x"], [lockOf(key), null]] }).says).toMatchObject([{
      status: "OK"
    }])
  })
})

describe("a read that bypasses the log", () => {
  it("SKV.Look: sees served shards, and no outgoing or incoming shard", () => {
    expect(Look(before, 1, 2)).toBe(Table.get(before.shards, 2)!.kv)
    for (const [g, i] of [[before, 2], [source, 1], [target, 2]] as const) expect(Look(g, i, 2)).toBeUndefined()
  })
})

describe("the next configuration", () => {
  it("SKV.Freeze: stops serving a reassigned shard, and keeps an unchanged copy", () => {
    expect(Table.keys(source.shards)).toEqual([1])
    expect(source.leaving).toEqual([{ shard: 2, num: 2, dest: 2, content: Table.get(before.shards, 2) }])
  })

  it("SKV.OneByOne: is applied in order, and waits for incoming shards but not for outgoing ones", () => {
    expect(awaited(target, 2)).toEqual([2])
    expect(Reconfigure(target, 2, third).group).toBe(target)
    expect(Reconfigure(before, 1, third).group).toBe(before)
    const { group } = Install(target, 2, whole)
    expect(Reconfigure(group, 2, third).group.config).toBe(third)
    // What leaves holds nothing up.
    expect(Reconfigure(source, 1, third).group.leaving).toHaveLength(2)
  })
})

describe("an incoming shard", () => {
  it("SKV.EndsTravel: keeps a key whose TTL was extended after an earlier round had copied it", () => {
    const lasting = (seq: number, life: number, time: number) => ({
      shard: 2,
      time,
      request: {
        type: "command",
        session: 1,
        seq,
        first: 1,
        operation: { op: "swap", from: [], to: [], lives: [["k", life]] }
      } as const
    })
    const one = Serve(before, 1, lasting(2, 3, 0)).group
    const other = Serve(one, 1, lasting(3, 9, 2)).group
    const later = Serve(other, 1, { shard: 2, time: 5, request: open }).group
    const [first, last] = [one, later].map((g) => Table.get(g.shards, 2)!) as [Content, Content]
    const copied = [[InitShard, first], [first, last]].reduce(
      (sum, [from, to]) => joined(sum, partsOf(from!, to!, Infinity).next().value!.change),
      InitShard
    )
    expect(copied).toEqual(last)
    expect(Table.get(copied.kv.data, "k")).toBe("x")
    expect(Table.entries(copied.kv.ends!)).toEqual([["k", 11]])
  })

  it("SKV.NotYet: may arrive before its configuration, except for its last chunk", () => {
    const early = Reconfigure(InitGroup(2), 2, first).group
    expect(Install(early, 2, whole)).toEqual({ group: early, says: [] })
    const half = Install(early, 2, pieces[0]).group
    expect(half.arriving.size).toBe(1)
    expect(Install(half, 2, pieces[1])).toEqual({ group: half, says: [] })
    expect(Install(Reconfigure(half, 2, second).group, 2, pieces[1])).toEqual(Install(target, 2, whole))
  })

  it("SKV.NewCopy: is copied again by a new leader of the source, and the old leader's chunks are ignored", () => {
    const [one, two] = pieces
    const half = Install(target, 2, one).group
    const again = Install(half, 2, { ...one, copy: 2, change: { ...one.change, values: Table.empty } }).group
    expect(Table.get(again.arriving, 2)).toMatchObject({ copy: 2, pieces: 1, content: { kv: { data: { size: 0 } } } })
    for (const late of [{ ...one, offset: 1 }, two, one]) expect(Install(again, 2, late).group).toBe(again)
    expect(Install(half, 2, { ...two, copy: 2 }).group).toBe(half)
  })

  it("SKV.InstallOnce: is not overwritten by a late duplicate, which is acknowledged again", () => {
    const { group } = Install(target, 2, whole)
    expect(serves(group, 2, 2)).toBe(true)
    const later = served(group, 2, { ...append, seq: 2, first: 2 })
    expect(Install(later, 2, whole)).toEqual({ group: later, says: [] })
    expect(replyTo(later, 2, whole)).toEqual({ status: "ARRIVED", shard: 2, num: 2 })
  })

  it("SKV.Reply: is reported as arrived only when it is complete, and until then the reply names the next chunk", () => {
    const [one, two] = pieces
    const early = Reconfigure(InitGroup(2), 2, first).group
    expect(replyTo(early, 2, two)).toEqual({ status: "NOT_YET" })
    expect(replyTo(early, 2, one)).toEqual({ status: "EXPECTS", shard: 2, num: 2, copy: 1, offset: 0 })
    const half = Install(target, 2, one).group
    expect(replyTo(half, 2, two)).toEqual({ status: "EXPECTS", shard: 2, num: 2, copy: 1, offset: 1 })
    expect(replyTo(half, 2, { ...one, copy: 2 })).toEqual({ status: "EXPECTS", shard: 2, num: 2, copy: 2, offset: 0 })
    expect(replyTo(Install(half, 2, two).group, 2, two)).toEqual({ status: "ARRIVED", shard: 2, num: 2 })
  })

  it("SKV.InOrder: ignores duplicate chunks and chunks that are out of order", () => {
    const [one, two] = pieces
    expect(Install(target, 2, two)).toEqual({ group: target, says: [] })
    const half = Install(target, 2, one)
    expect(replyTo(half.group, 2, one).status).toBe("EXPECTS")
    expect(serves(half.group, 2, 2)).toBe(false)
    expect(Install(half.group, 2, one).group).toBe(half.group)
    expect(Install(half.group, 2, two)).toEqual(Install(target, 2, whole))
  })

  it("brings its sessions, so a retried command takes effect once", () => {
    const { group } = Install(target, 2, whole)
    const again = Serve(group, 2, { shard: 2, time: 0, request: append })
    expect(again.says).toEqual([{ status: "OK", session: 1, seq: 1, response: null }])
    expect(Table.get(Table.get(again.group.shards, 2)!.kv.data, "k")).toBe("x")
  })

  it("SKV.Forget: is deleted at the source only by an acknowledgement of the same configuration", () => {
    expect(Forget(source, 2, 1).group).toEqual(source)
    expect(Forget(source, 2, 2).group.leaving).toEqual([])
  })
})

describe("hasArrived", () => {
  it("is true for a shard that the current configuration assigns to another group", () => {
    expect([holderOf(second, 1), Table.get(target.shards, 1)]).toEqual([1, undefined])
    expect(hasArrived(target, 2, 1, second.num)).toBe(true)
    // The group still waits for its own shard.
    expect(hasArrived(target, 2, 2, second.num)).toBe(false)
  })
})

it("a swap that writes a key twice and leaves its value raises its version, unlike in the specification", () => {
  const versionsAfter = (...values: ReadonlyArray<string>) => {
    const operation: Operation = { op: "swap", from: [], to: values.map((value) => ["k", value]) }
    const { ledger } = Table.get(served(withLedgers(before), 1, { ...append, seq: 2, operation }).shards, 2)!
    return Table.entries(ledger!.versions).map(([, version]) => version)
  }
  expect([versionsAfter("x"), versionsAfter("y", "x")]).toEqual([[], [1]])
})
