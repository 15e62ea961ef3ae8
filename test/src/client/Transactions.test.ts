// Goal: a write to several shards is atomic, despite conflicts and clients that crash. Method: transfers between
// accounts in four shards, by clients that stop at any moment, on virtual time.
import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway } from "../../../src/client/Gateway.ts"
import { Servers } from "../../../src/client/Servers.ts"
import { lastingFrom } from "../../../src/kv/expiringKeys.ts"
import type { Swap } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { RecoverIntent, RecoverRecord } from "../../../src/shards/Coordinator.ts"
import { EmptyLedger } from "../../../src/shards/Ledger.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { Finish, isReserved } from "../../../src/shards/LegacyLocks.ts"
import { long } from "../../support/long.ts"
import { Commit, LockKeys } from "../shards/lockProtocol.ts"
import { onVirtualTime } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"

const shards = 4
/** One in each shard. */
const accounts = Array.from({ length: shards }, (_, n) => {
  for (let k = 0;; k++) if (shardOf(`account${k}`, shards) === n + 1) return `account${k}`
})

const clusterWith = (state: string) => {
  const servers = new ShardedServers(shards)
  servers.looks = true
  if (state === "converted") servers.convert()
  return servers
}

const run = <A, E>(servers: ShardedServers, work: Effect.Effect<A, E, Servers>, seed = 0): A => {
  const exit = onVirtualTime(servers, work, { seed })
  if (Exit.isSuccess(exit)) return exit.value
  throw Cause.squash(exit.cause)
}

/** What is left in the map, besides keys. */
const leftovers = (servers: ShardedServers) =>
  accounts.flatMap((_, n) => {
    const { kv, ledger = EmptyLedger } = servers.content(n + 1)
    return [
      ...Table.keys(kv.data).filter(isReserved),
      ...[ledger.intents, ledger.owners, ledger.records].flatMap<string>(Table.keys)
    ]
  })

/** Does what servers do about unfinished transactions. */
const recoverAll = Effect.fnUntraced(function*(servers: ShardedServers, pool: Gateway["Service"]) {
  for (const [n, account] of accounts.entries()) {
    if (servers.content(n + 1).ledger === undefined) yield* pool.free(account)
    const { intents, records } = servers.content(n + 1).ledger ?? EmptyLedger
    for (const id of Table.keys(intents)) yield* pool.recover!(RecoverIntent(id, n + 1))
    for (const [id, others] of Table.entries(records)) yield* pool.recover!(RecoverRecord(id, others))
  }
})

/** How the shards start. */
const states = ["unconverted", "converted"]

const open = Effect.fnUntraced(function*(clerk: Clerk) {
  for (const account of accounts) yield* clerk.put(account, "10")
})

describe("a swap of keys in several shards", () => {
  test.each(states)("changes all of them, or none (%s)", (state) => {
    const servers = clusterWith(state)
    const [a, b, c] = accounts as [string, string, string]
    expect(run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* open(clerk)
        const first = yield* clerk.swap([[a, "10"], [b, "10"]], [[a, "9"], [b, "11"], [c, null]])
        const second = yield* clerk.swap([[a, "9"], [c, "10"]], [[b, "0"]])
        return [first, second, yield* Effect.all([a, b, c].map((key) => clerk.get(key)))]
      })
    )).toEqual([true, false, ["9", "11", null]])
    expect(leftovers(servers)).toEqual([])
  })
})

test.each(states)(
  "Keys in several shards expire as a swap sets their TTLs, and locking does not extend them (%s)",
  (state) => {
    const servers = clusterWith(state)
    const [a, b, c] = accounts as [string, string, string]
    expect(run(
      servers,
      Effect.gen(function*() {
        yield* open(yield* makeClerk())
        const pool = yield* Gateway
        const there = () =>
          Effect.map(
            Effect.forEach([a, b, c], (key) => pool.execute({ op: "get", key })),
            (values) => values.map((value) => value !== null)
          )
        const swap = (from: Swap["from"], to: Swap["to"], lives: NonNullable<Swap["lives"]>) =>
          pool.execute({ op: "swap", from, to, lives })
        const first = yield* swap([], [[a, "1"], [b, "1"], [c, "1"]], [[a, 100], [b, 1_000]])
        yield* Effect.sleep(50)
        // One gets a new value, and lasts as long as it would have; another one gets another end.
        const second = yield* swap([[a, "1"], [b, "1"], [c, "1"]], [[a, "2"]], [[a, null], [c, 400]])
        const seen = [yield* there()]
        for (const pause of [100, 500, 1_000]) {
          yield* Effect.sleep(pause)
          seen.push(yield* there())
        }
        return [first, second, ...seen]
      }).pipe(Effect.provide(layerClerks("s1")))
    )).toEqual([
      true,
      true,
      [true, true, true],
      [false, true, true],
      [false, true, false],
      [false, false, false]
    ])
    expect(leftovers(servers)).toEqual([])
  }
)

test.each(states)(
  "The expiry times of keys in several shards are read atomically, and a swap can compare them (%s)",
  (state) => {
    const servers = clusterWith(state)
    const [a, b] = accounts as [string, string]
    expect(run(
      servers,
      Effect.gen(function*() {
        yield* open(yield* makeClerk())
        const pool = yield* Gateway
        const look = Effect.map(pool.read([a, b], undefined, "ends"), (seen) => seen.map((text) => lastingFrom(text!)))
        const swap = (until: Swap["until"], life: number) =>
          pool.execute({ op: "swap", from: [], to: [], lives: [[a, life], [b, life]], until: until! })
        const first = yield* swap([[a, null], [b, null]], 5000)
        const seen = yield* look
        const again = yield* swap([[a, null], [b, null]], 9000)
        const then = yield* swap(seen.map(({ end }, n) => [n === 0 ? a : b, end]), 9000)
        return [first, seen.map(({ end, value }) => [value, end !== null]), again, then]
      }).pipe(Effect.provide(layerClerks("s1")))
    )).toEqual([true, [["10", true], ["10", true]], false, true])
    expect(leftovers(servers)).toEqual([])
  }
)

type Amounts = readonly [from: string | null, to: string | null]

/** Moves 1 from one account to another. */
const transfer = (pool: Gateway["Service"], from: string, to: string) =>
  Effect.gen(function*() {
    while (true) {
      const [a, b] = (yield* pool.read([from, to])) as Amounts
      const swap: Swap = {
        op: "swap",
        from: [[from, a], [to, b]],
        to: [[from, `${Number(a) - 1}`], [to, `${Number(b) + 1}`]]
      }
      if (yield* pool.execute(swap)) return
    }
  })

/** Adds 1 to an account, by an operation that knows of no transactions. */
const deposit = (pool: Gateway["Service"], account: string) =>
  Effect.gen(function*() {
    while (true) {
      const [amount] = (yield* pool.read([account])) as Amounts
      if (yield* pool.execute({ op: "cas", key: account, from: amount, to: `${Number(amount) + 1}` })) return
    }
  })

const time = (most: number) => fc.integer({ min: 1, max: most })

test.each(states)(
  "Transfers by many clients, some of which crash, preserve the total and leave no locks (%s)",
  long,
  async (state) => {
    let [done, gone] = [0, 0]
    await fc.assert(
      fc.property(
        fc.array(
          fc.record({
            from: fc.nat(shards - 1),
            by: time(shards - 1),
            begins: time(30),
            lasts: fc.option(time(300), { freq: 2 })
          }),
          { minLength: 3, maxLength: 8 }
        ),
        fc.array(fc.record({ account: fc.nat(shards - 1), begins: time(60) }), { maxLength: 4 }),
        fc.iterator(fc.oneof({ weight: 9, arbitrary: time(4) }, { weight: 1, arbitrary: time(500) }), {
          minLength: Infinity
        }),
        fc.nat(),
        (transfers, deposits, latencies, seed) => {
          const servers = clusterWith(state)
          servers.latency = servers.replyLatency = () => latencies.next().value
          const balances = run(
            servers,
            Effect.gen(function*() {
              yield* open(yield* makeClerk())
              const pool = yield* Gateway
              yield* Effect.forkChild(Effect.forever(Effect.delay(recoverAll(servers, pool), 5_000)))
              const acts = transfers.map(({ begins, by, from, lasts }) =>
                Effect.gen(function*() {
                  yield* Effect.sleep(begins)
                  const fiber = yield* Effect.forkDetach(
                    transfer(pool, accounts[from]!, accounts[(from + by) % shards]!)
                  )
                  if (lasts === null)
                    return yield* Fiber.join(fiber)
                  yield* Effect.sleep(lasts)
                  yield* Fiber.interrupt(fiber)
                })
              )
              const others = deposits.map(({ account, begins }) =>
                Effect.delay(deposit(pool, accounts[account]!), begins)
              )
              yield* Effect.all([...acts, ...others], { concurrency: "unbounded" })
              yield* recoverAll(servers, pool)
              return (yield* pool.read(accounts)).map(Number)
            }).pipe(Effect.provide(layerClerks("s1", { patience: 60_000 }))),
            seed
          )
          expect(balances.reduce((sum, balance) => sum + balance)).toBe(10 * shards + deposits.length)
          const stay = transfers.filter(({ lasts }) => lasts === null)
          done += stay.length
          gone += transfers.length - stay.length
          if (stay.length === transfers.length) {
            const moved = (n: number) =>
              stay.reduce((sum, { by, from }) => sum + Number((from + by) % shards === n) - Number(from === n), 10)
            expect(balances).toEqual(
              accounts.map((_, n) => moved(n) + deposits.filter(({ account }) => account === n).length)
            )
          }
          expect(leftovers(servers)).toEqual([])
        }
      ),
      { numRuns: 100 }
    )
    expect(done).toBeGreaterThan(100)
    expect(gone).toBeGreaterThan(100)
  }
)

const [a, b, c] = accounts as [string, string, string]

const withPool = <A, E>(servers: ShardedServers, work: (pool: Gateway["Service"]) => Effect.Effect<A, E>): A =>
  run(
    servers,
    Effect.gen(function*() {
      yield* open(yield* makeClerk())
      return yield* work(yield* Gateway)
    }).pipe(Effect.provide(layerClerks("s1")))
  )

const both = (value: string): Swap => ({ op: "swap", from: [], to: [[a, value], [b, value]] })

describe.each(states)("in %s shards", (state) => {
  test("a caller that is interrupted at any moment leaves all writes or none, and no lock", () => {
    const seen = new Set<string>()
    for (let ms = 0; ms < 120; ms++) {
      const servers = clusterWith(state)
      servers.replyLatency = () => 7
      seen.add(withPool(servers, (pool) =>
        Effect.gen(function*() {
          yield* Effect.timeoutOption(pool.execute(both("x")), ms)
          yield* Effect.sleep(1_000)
          expect(leftovers(servers)).toEqual([])
          return (yield* pool.read([a, b])).join()
        })))
    }
    expect([...seen]).toEqual(["10,10", "x,x"])
  })

  test.each([[a, b], [b, a]])("a write that keeps the TTL of an absent key is not lost (%s, %s)", (kept, other) => {
    expect(withPool(clusterWith(state), (pool) =>
      Effect.gen(function*() {
        yield* pool.execute({ op: "delete", key: kept })
        const done = yield* pool.execute({
          op: "swap",
          from: [],
          to: [[other, "1"], [kept, "2"]],
          lives: [[kept, null]]
        })
        return [done, yield* pool.read([other, kept])]
      }))).toEqual([true, ["1", "2"]])
  })

  test.each([[a, b], [b, a]])(
    "a renewal holds if it is acknowledged, whenever the old TTL runs out (%s, %s)",
    long,
    (renewed, other) => {
      const seen = new Set<string>()
      for (let ttl = 1; ttl < 120; ttl++) {
        const servers = clusterWith(state)
        servers.replyLatency = () => 7
        seen.add(withPool(servers, (pool) =>
          Effect.gen(function*() {
            yield* pool.execute({ op: "swap", from: [], to: [], lives: [[renewed, ttl]] })
            const done = yield* pool.execute({ op: "swap", from: [], to: [[other, "x"]], lives: [[renewed, 60_000]] })
            yield* Effect.sleep(1_000)
            return [done, ...yield* Effect.forEach([renewed, other], (key) => pool.execute({ op: "get", key }))].join()
          })))
      }
      expect([...seen]).toEqual(["false,,10", "true,10,x"])
    }
  )

  test("a read of several shards sees one moment, although values change and change back", long, () => {
    const servers = clusterWith(state)
    let turn = 0
    servers.latency = () => 1 + (turn++ * 7919) % 23
    const seen = withPool(servers, (pool) =>
      Effect.gen(function*() {
        let flips = 0
        yield* Effect.forkChild(
          Effect.forever(Effect.suspend(() => Effect.delay(pool.execute(both(flips++ % 2 === 0 ? "x" : "10")), 20)))
        )
        return yield* Effect.forEach(
          Array.from({ length: 200 }),
          () => Effect.map(pool.read([a, b]), (values) => values.join())
        )
      }))
    expect(new Set(seen)).toEqual(new Set(["10,10", "x,x"]))
  })
})

test("A write of two shards takes four entries, a failed comparison one, and a read none", () => {
  const servers = clusterWith("converted")
  const entriesOf = (work: Effect.Effect<unknown, unknown>) =>
    Effect.suspend(() => {
      const before = servers.entries.length
      return Effect.map(Effect.andThen(work, Effect.sleep(1_000)), () => servers.entries.slice(before))
    })
  expect(withPool(servers, (pool) =>
    Effect.all([
      entriesOf(pool.read([a, b])),
      entriesOf(pool.execute(both("x"))),
      entriesOf(pool.execute(both("y"))),
      entriesOf(pool.execute({ ...both("z"), from: [[a, "x"]] }))
    ]))).toEqual([
      [],
      ["open", "open", "prepare", "decide", "commit", "forget"],
      ["prepare", "decide", "commit", "forget"],
      ["prepare"]
    ])
})

describe("A transaction of the lock protocol, whose client has crashed,", () => {
  const keys = [a, b, c]
  const parts = keys.map((key): Swap => ({ op: "swap", from: [], to: [[key, "x"]] }))
  const locking = parts.map((part) => LockKeys("1.0.x", a, part))
  const steps = [
    ...locking,
    Commit("1.0.x", a, parts[0]!, keys),
    ...[1, 2].map((n) => Finish(keys[n]!, "10", locking[n]!.to[0]![1]!, true))
  ]
  const subsets = [[], [1], [2], [3], [1, 2], [1, 3], [2, 3], [1, 2, 3]]

  test.each([1, 2, 3, 4, 5, 6])("is whole after %i of its entries, whichever shards are converted first", (entries) => {
    const value = entries > keys.length ? "x" : "10"
    for (const converted of subsets) {
      const servers = clusterWith("unconverted")
      const seen = withPool(servers, (pool) =>
        Effect.gen(function*() {
          for (const step of steps.slice(0, entries)) expect(yield* pool.execute(step)).toBe(true)
          servers.convert(converted)
          yield* Effect.forkChild(Effect.forever(Effect.delay(recoverAll(servers, pool), 500)))
          const [values, added] = yield* Effect.all([
            pool.read(keys),
            pool.execute({ op: "swap", from: [[b, value], [c, value]], to: [[accounts[3]!, "later"]] })
          ], { concurrency: 2 })
          yield* Effect.sleep(2_000)
          return [...values, added]
        }))
      expect([seen, leftovers(servers)], `${converted}`).toEqual([[value, value, value, true], []])
    }
  })
})

test("Servers that take no transactions refuse a swap of several shards", () => {
  const swap = Effect.gen(function*() {
    const { transact: _, ...servers } = yield* Servers
    const clerk = yield* Effect.provideService(makeClerk(), Servers, servers)
    yield* open(clerk)
    return yield* Effect.flip(clerk.execute(both("x")))
  })
  expect(run(clusterWith("converted"), swap))
    .toMatchObject({ _tag: "Unavailable", message: expect.stringContaining("takes no transactions") })
})

test("A malformed lock that an earlier version has stored blocks its key only until the shard is converted", () => {
  expect(withPool(clusterWith("unconverted"), (pool) =>
    Effect.gen(function*() {
      yield* pool.execute({ op: "put", key: `\0lock ${a}`, value: "hello" })
      yield* pool.free(a)
      return yield* pool.read([a])
    }))).toEqual(["10"])
})

test.each(["\0record x", "\0record 999.x", "\0lock x"])("A converted shard refuses the reserved name %j", (key) => {
  const refusal = withPool(
    clusterWith("converted"),
    (pool) => Effect.flip(pool.execute({ op: "put", key, value: "hello" }))
  )
  expect(refusal).toMatchObject({ _tag: "Unavailable", message: expect.stringContaining("reserved keys are refused") })
})
