// Goal: many keys that expire together go in bounded slices, and every entry still gives the state and reply of `apply`.
// Method: random states and entries, with and without slices; a replica whose machine counts the keys of each slice.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { MeasuredKV } from "../../../../src/kv/Machine.ts"
import type { Operation } from "../../../../src/kv/Map.ts"
import type { Request } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import type { Machine } from "../../../../src/raft/Machine.ts"
import type { Entry } from "../../../../src/raft/Server.ts"
import { change, InitConfig } from "../../../../src/shards/Configs.ts"
import type { TransactionRequest } from "../../../../src/shards/Intents.ts"
import { groupMachine } from "../../../../src/shards/Machine.ts"
import type { GroupRequest } from "../../../../src/shards/Machine.ts"
import { lockOf, lockText } from "../../../../src/shards/LegacyLocks.ts"
import { servedSettings } from "../../../../src/shell/ClusterFile.ts"
import { replicate } from "../../../../src/shell/replica/Replica.ts"
import { Sweeper } from "../../../../src/shell/replica/ExpirySweeper.ts"
import { usualSliceSizes } from "../../../../src/shell/SliceSizes.ts"
import { layerMemory } from "../../../../src/shell/storage/Memory.ts"
import { Transport } from "../../../../src/shell/Transport.ts"

/** The last six are three pairs with the same hash. */
const key = fc.oneof(
  fc.nat(80).map((n) => `k${n}`),
  fc.constantFrom("costarring", "liquid", "declinate", "macallums", "altarages", "zinkes")
)

const setAll = (ttls: ReadonlyArray<readonly [string, number]>): Operation => ({
  op: "swap",
  from: [],
  to: ttls.map(([key]) => [key, `of ${key}`]),
  lives: ttls
})

const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc.array(fc.tuple(key, fc.integer({ min: 1, max: 20 })), { maxLength: 60, size: "max" }).map(setAll),
  key.map((key): Operation => ({ op: "put", key, value: "v" })),
  key.map((key): Operation => ({ op: "get", key })),
  key.map((key): Operation => ({ op: "put", key: lockOf(key), value: lockText({ id: "1 1 1", home: "h", to: [] }) }))
)

const open: Request = { type: "open", timeout: 1_000_000 }
const command = (seq: number, operation: Operation, session = 1): Request => ({
  type: "command",
  session,
  seq,
  first: seq,
  operation
})

const serve = (request: Request): GroupRequest => ({ type: "serve", shard: 2, request })
const transact = (request: TransactionRequest): GroupRequest => ({ type: "transact", shard: 2, request })
const join: GroupRequest = { type: "reconfigure", config: change(InitConfig(2), { type: "join", groups: [1] })! }

const entryOf = (value: string): Entry => ({ type: "command", term: 1, value })

/** Applies each request so many milliseconds after the one before, and after every slice too; the replies and slices. */
const compare = <State, R, Reply>(
  machine: Machine<State, R, Reply>,
  requests: ReadonlyArray<readonly [R, number]>,
  size: number
): { readonly replies: ReadonlyArray<Reply | undefined>; readonly slices: number } => {
  let [state, slices] = [machine.init, 0]
  const replies = requests.map(([request, elapsed], n) => {
    const entry = entryOf(machine.encode(request, elapsed, state))
    const apply = (to: State): ReturnType<typeof machine.apply> => machine.apply(to, n + 1, entry)
    const plain = apply(state)
    const sweep = machine.expiry!.sweep(state, entry, size, (to) => apply(to).state)
    for (let slice = sweep.next(); slice.done !== true; slice = sweep.next()) {
      slices++
      expect(slice.value.keys).toBeLessThanOrEqual(size)
      expect(apply(slice.value.state)).toEqual(plain)
    }
    state = plain.state
    return plain.reply
  })
  return { replies, slices }
}

describe("an entry gives the same state and reply after any slice", () => {
  const steps = fc.array(fc.tuple(operation, fc.nat(8)), { minLength: 4, maxLength: 12 })
  const size = fc.integer({ min: 1, max: 20 })

  it("in the map", async () => {
    let slices = 0
    await fc.assert(
      fc.property(steps, size, (steps, size) => {
        const requests = steps.map(([operation, elapsed], n) => [command(n + 1, operation), elapsed] as const)
        slices += compare(mapMachine, [[open, 0], ...requests], size).slices
      }),
      { seed: 1, numRuns: 60 }
    )
    expect(slices).toBeGreaterThan(100)
  })

  it("in a group, where a request for a locked key expires nothing", async () => {
    const machine = groupMachine(1, 2)
    let [slices, locked] = [0, 0]
    await fc.assert(
      fc.property(steps, size, (steps, size) => {
        const requests = steps.map(([operation, elapsed], n) => [serve(command(n + 1, operation)), elapsed] as const)
        const found = compare(machine, [[join, 0], [serve(open), 0], ...requests], size)
        slices += found.slices
        locked += found.replies.filter((reply) => reply?.status === "LOCKED").length
      }),
      { seed: 1, numRuns: 60 }
    )
    expect(slices).toBeGreaterThan(50)
    expect(locked).toBeGreaterThan(10)
  })

  it("in a shard with intents", async () => {
    const id = "1:1:1"
    const request: fc.Arbitrary<(seq: number) => GroupRequest> = fc.oneof(
      operation.map((operation) => (seq: number) => serve(command(seq, operation))),
      key.map((key) => (seq: number) => {
        const swap = { op: "swap", from: [], to: [[key, "new"]] } as const
        return transact({ type: "prepare", id: `1:1:${seq}`, slot: { session: 2, seq }, swap, timeoutMs: 1 })
      }),
      fc.constantFrom("commit", "abort", "settle").map((type) => (seq: number) =>
        transact({ type, id: `1:1:${seq - 1}` })
      )
    )
    const first = [join, transact({ type: "settle", id }), serve(open), serve(open)].map((one) => [one, 0] as const)
    let slices = 0
    await fc.assert(
      fc.property(fc.array(fc.tuple(request, fc.nat(8)), { minLength: 8, maxLength: 16 }), size, (steps, size) => {
        const requests = steps.map(([request, elapsed], n) => [request(n + 1), elapsed] as const)
        slices += compare(groupMachine(1, 2), [...first, ...requests], size).slices
      }),
      { seed: 1, numRuns: 60 }
    )
    expect(slices).toBeGreaterThan(50)
  })

  it("for a transaction's entries, but the converting one: it may give an overdue key to an intent", () => {
    const lock = lockText({ id: "1 1 1", home: "a", to: [] })
    const before = [join, serve(open), serve(command(1, setAll([["k", 1], ["l", 50]])))].map((one) => [one, 0] as const)
    const locks = [serve(command(2, { op: "put", key: lockOf("k"), value: lock })), 0] as const
    const convert = transact({ type: "convert" })
    expect(compare(groupMachine(1, 2), [...before, locks, [convert, 10]], 1).slices).toBe(0)
    expect(compare(groupMachine(1, 2), [...before, locks, [convert, 10], [convert, 50]], 1).slices).toBe(1)
  })
})

it("a table's difference leaves out exactly the keys of the other table", async () => {
  await fc.assert(
    fc.property(fc.array(key, { size: "medium" }), fc.array(key, { size: "medium" }), (keys, others) => {
      const tableOf = (keys: ReadonlyArray<string>): Table.Table<string, string> =>
        Table.tableOf(keys.map((k) => [k, k]))
      const removed: Array<string> = []
      const rest = Table.difference(tableOf(keys), tableOf(others), (key) => removed.push(key))
      expect(rest).toEqual(tableOf(keys.filter((key) => !others.includes(key))))
      expect(removed.sort()).toEqual([...new Set(keys.filter((key) => others.includes(key)))].sort())
    }),
    { seed: 1 }
  )
})

const keysPerTurn = usualSliceSizes.expiriesPerTurn
const many = 5 * keysPerTurn
const setMany = setAll(Array.from({ length: many }, (_, n) => [`k${n}`, 50]))

it("a sweep that a snapshot has overtaken is dropped", () => {
  const requests = [open, command(1, setMany)]
  const full = requests.reduce(
    (state: MeasuredKV, request, n) =>
      mapMachine.apply(state, n + 1, entryOf(mapMachine.encode(request, 0, state))).state,
    mapMachine.init
  )
  const late = entryOf(mapMachine.encode(open, 100, full))
  const sweeper = new Sweeper(mapMachine)
  expect(sweeper.before(full, 3, late)).toBeUndefined()
  sweeper.beginTurn()
  expect(sweeper.before(mapMachine.init, 9, late)).toBe(mapMachine.init)
})

it("a replica lets the event loop run between slices, and no reader sees a part of the keys gone", async () => {
  /** Keys removed since the event loop last ran, by slices and by `apply`. */
  let removed = 0
  const machine: typeof mapMachine = {
    ...mapMachine,
    apply: (state, index, entry) => {
      const applied = mapMachine.apply(state, index, entry)
      removed += Math.max(0, state.data.size - applied.state.data.size)
      return applied
    },
    expiry: {
      ...mapMachine.expiry!,
      *sweep(...all) {
        for (const slice of Iterator.from(mapMachine.expiry!.sweep(...all))) {
          removed += slice.keys
          yield slice
        }
      }
    }
  }
  const configuration = {
    servers: ["s1"],
    electionTimeout: { min: 20, max: 30 },
    heartbeatInterval: 10,
    maxRaftStateBytes: -1,
    settings: servedSettings
  }
  const alone = Layer.succeed(Transport, { send: () => {}, listen: () => {} })
  const runs: Array<number> = []
  const sizes = new Set<number>()
  await Effect.runPromise(
    Effect.gen(function*() {
      const replica = yield* replicate(machine, "s1", configuration)
      let opened = yield* replica.ask(open)
      while (opened.type !== "replied") opened = yield* Effect.delay(replica.ask(open), 5)
      yield* replica.ask(command(1, setMany, opened.reply.session))
      while (!sizes.has(0)) {
        yield* Effect.promise(() => new Promise(setImmediate))
        runs.push(removed)
        removed = 0
        sizes.add((yield* replica.status).keys)
      }
    }).pipe(Effect.scoped, Effect.provide(Layer.mergeAll(layerMemory([]), alone, Logger.layer([]))))
  )
  expect(runs.reduce((sum, keys) => sum + keys, removed)).toBe(many)
  expect(Math.max(...runs)).toBeLessThanOrEqual(2 * keysPerTurn)
  expect(sizes).toEqual(new Set([many, 0]))
})
