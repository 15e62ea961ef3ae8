// Goal: every reachable state survives a snapshot and a migration, and a large snapshot is decoded in slices. Method:
// random logs with extreme numbers; counts of slices.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { decode } from "../../../src/kv/Encoding.ts"
import { extended } from "../../../src/kv/extended.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import type { Swap } from "../../../src/kv/Map.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import type { Machine } from "../../../src/raft/Machine.ts"
import { InitConfig, Join } from "../../../src/shards/Configs.ts"
import { pieceIn, pieceText } from "../../../src/shards/Encoding.ts"
import { InitShard, joined } from "../../../src/shards/Group.ts"
import { groupMachine } from "../../../src/shards/Machine.ts"
import type { GroupRequest } from "../../../src/shards/Machine.ts"
import { partsOf } from "../../../src/shards/ShardDiff.ts"
import { text } from "./arbitraries.ts"

const group = groupMachine(1, 1)
const start: GroupRequest = { type: "reconfigure", config: Join(InitConfig(1), [1])!, converted: true }
const served = (request: Request): GroupRequest => ({ type: "serve", shard: 1, request })
const open: Request = { type: "open", timeout: Number.MAX_SAFE_INTEGER }

const stateAfter = <State, R>(machine: Machine<State, R, unknown>, requests: ReadonlyArray<R>): State =>
  requests.reduce(
    (state, request, n) =>
      machine.apply(state, n + 1, { type: "command", term: 1, value: machine.encode(request, 3, state) }).state,
    machine.init
  )

describe("with extreme numbers", () => {
  const edge = fc.constantFrom(
    1,
    2,
    50,
    2 ** 52,
    Number.MAX_SAFE_INTEGER - 1,
    Number.MAX_SAFE_INTEGER,
    2 ** 53,
    1e21,
    -1,
    0.5
  )
  const session = fc.constantFrom(1, 2)
  const swap = fc.tuple(fc.constantFrom("a", "b", "c"), edge)
    .map(([key, life]): Swap => ({ op: "swap", from: [], to: [[key, "v"]], lives: [[key, life]] }))
  const request: fc.Arbitrary<Request> = fc.oneof(
    edge.map((timeout): Request => ({ type: "open", timeout })),
    fc.record({ type: fc.constant("command" as const), session, seq: edge, first: fc.constant(1), operation: swap })
  )
  const id = fc.tuple(session, fc.constantFrom("1", "2", "9007199254740993", "1234567890".repeat(3), "9".repeat(400)))
    .map(([number, seq]) => `1:${number}:${seq}`)
  const transaction = fc.oneof(
    fc.record({
      type: fc.constant("prepare" as const),
      id,
      slot: fc.record({ session, seq: edge }),
      swap,
      timeoutMs: edge
    }),
    fc.record({ type: fc.constant("decide" as const), id, swap, participants: fc.array(edge, { maxLength: 1 }) }),
    fc.record({ type: fc.constantFrom("settle" as const, "commit" as const, "abort" as const), id })
  ).map((asked): GroupRequest => ({ type: "transact", shard: 1, request: asked }))
  const groupState = fc.array(fc.oneof(request.map(served), transaction), { maxLength: 20, size: "max" })
    .map((requests) => stateAfter(group, [start, served(open), served(open), ...requests]))
  const pieceSize = fc.integer({ min: 1, max: 40 })

  test("the store's snapshot gives the same state", async () => {
    await fc.assert(fc.property(fc.array(request), pieceSize, (requests, size) => {
      const state = stateAfter(mapMachine, [open, open, ...requests])
      expect(mapMachine.fromPieces([...mapMachine.piecesOf(state, size)])).toEqual(state)
    }))
  })

  test("a group's snapshot gives the same state", async () => {
    await fc.assert(
      fc.property(groupState, pieceSize, (state, size) => {
        expect(group.fromPieces([...group.piecesOf(state, size)])).toEqual(state)
      }),
      { numRuns: 200 }
    )
  })

  test("a shard migrates with its keys, TTLs and intents", async () => {
    await fc.assert(
      fc.property(groupState, (state) => {
        const content = Table.get(state.shards, 1)!
        let arrived = InitShard
        for (const { change, last } of partsOf(InitShard, content, 40)) {
          arrived = joined(
            arrived,
            pieceIn(pieceText({ shard: 1, num: 2, copy: 1, offset: 0, done: last, change }))!.change
          )
        }
        const ends = Table.entries<string, number>(content.kv.ends ?? Table.empty)
        expect(arrived.kv.data).toEqual(content.kv.data)
        expect(Table.entries(arrived.kv.ends ?? Table.empty)).toEqual(
          ends.map(([key, end]) => [key, Math.min(end, Number.MAX_SAFE_INTEGER)])
        )
        expect(Table.keys(arrived.ledger!.intents)).toEqual(Table.keys(content.ledger!.intents))
      }),
      { numRuns: 200 }
    )
  })

  test("an entry with an unsafe integer is not decoded as a request, as in earlier versions", () => {
    expect(decode("*1 swap 1 1 1 0 0 1 1:k 9007199254740991 ")).toBeDefined()
    for (const life of ["9007199254740992", "1e+21", "Infinity"])
      expect(decode(`*1 swap 1 1 1 0 0 1 1:k ${life} `)).toBeUndefined()
  })

  test("a snapshot with a malformed number is refused", () => {
    for (const end of ["-1", "1.5", "1e+2", "NaN", "9007199254740992x", ""]) {
      expect(() => mapMachine.fromPieces([`ends 1 1:k ${end} 9 1 1:k 1:x 0 `]), end).toThrow(SyntaxError)
    }
  })
})

describe("a large snapshot", () => {
  const to = Array.from({ length: 4000 }, (_, n) => [`key ${n}`, "v".repeat(100)] as const)
  const fill: Request = { type: "command", session: 1, seq: 1, first: 1, operation: { op: "swap", from: [], to } }

  const expectSlices = <State, R>(machine: Machine<State, R, unknown>, requests: ReadonlyArray<R>): void => {
    const state = stateAfter(machine, requests)
    const pieces = [...machine.piecesOf(state, 2 ** 12)]
    let read = 0
    const counted = Object.assign([...pieces], {
      *[Symbol.iterator]() {
        for (const piece of pieces) {
          read += piece.length
          yield piece
        }
      }
    })
    const work = machine.restore!(counted)
    let step: IteratorResult<void, State>
    do {
      read = 0
      step = work.next()
      expect(read).toBeLessThan(2 ** 17)
    } while (step.done !== true)
    expect(pieces.length).toBeGreaterThan(100)
    expect(step.value).toEqual(state)
  }

  test("of the store is read in slices", () => expectSlices(mapMachine, [open, fill]))
  test("of a group is read in slices", () => expectSlices(group, [start, served(open), served(fill)]))
})

describe("tables", () => {
  const key = fc.oneof(text, fc.constantFrom("costarring", "liquid", "declinate", "macallums"))
  const entries = fc.array(fc.tuple(key, fc.nat(20)), { size: "+1" })
  const measure = (value: number): number => value
  const weight = (name: string, value: number): number => name.length + value

  test("a builder gives the same table as `set`, for entries in any order", async () => {
    await fc.assert(fc.property(entries, (all) => {
      const table = Table.tableOf(all, measure)
      for (const order of [all, Table.walk(table)]) {
        const builder = new Table.Builder<string, number>()
        for (const [name, value] of order) builder.add(name, value, value)
        expect(builder.finish()).toEqual(table)
      }
    }))
  })

  test("`growth` is the difference of two sums, and the parts of a table add up to it", async () => {
    await fc.assert(fc.property(entries, entries, (all, more) => {
      const before = Table.tableOf(all)
      const after = more.reduce(
        (table, [name, value]) => value < 5 ? Table.remove(table, name) : Table.set(table, name, value),
        before
      )
      const total = (table: typeof before): number =>
        Table.entries(table).reduce((sum, entry) => sum + weight(...entry), 0)
      expect(Table.growth(before, after, weight)).toBe(total(after) - total(before))
      expect([...Table.partsOf(after, 3)].reduce((sum, part) => sum + Table.sum(part, weight), 0)).toBe(total(after))
    }))
  })
})

test("`extended` appends, whether it copies or not", async () => {
  await fc.assert(
    fc.property(fc.nat(9000), text, (length, more) => extended("x".repeat(length), more) === "x".repeat(length) + more)
  )
})
