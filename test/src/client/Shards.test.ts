// Goal: in a sharded cluster, a command takes effect once wherever its shard migrates, and a fault of one shard delays
// no other shard. Method: the test moves shards between fake groups, on virtual time.
import * as Cause from "effect/Cause"
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway } from "../../../src/client/Gateway.ts"
import type { Servers } from "../../../src/client/Servers.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { now } from "../../../src/wire/Timer.ts"
import { onVirtualTime } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"

const shards = 4
/** A key of each shard, from 1. */
const keys = [
  "",
  ...Array.from({ length: shards }, (_, n) => {
    for (let k = 0;; k++) if (shardOf(`k${k}`, shards) === n + 1) return `k${k}`
  })
]

const run = <A, E>(servers: ShardedServers, work: Effect.Effect<A, E, Servers>, seed = 0): A => {
  const exit = onVirtualTime(servers, work, { seed })
  if (Exit.isSuccess(exit)) return exit.value
  throw Cause.squash(exit.cause)
}

const timed = <A, E, R>(effect: Effect.Effect<A, E, R>) =>
  Effect.gen(function*() {
    const clock = yield* Clock.Clock
    const start = now(clock)
    const value = yield* effect
    return { value, took: now(clock) - start }
  })

const opened = (servers: ShardedServers) =>
  servers.attempts.filter(({ request, said }) => request.type === "open" && said === "replied").map(({ shard }) =>
    shard
  )

describe("a clerk", () => {
  test("discovers sharding with its first request, and opens one session for each shard that it uses", () => {
    const servers = new ShardedServers()
    const told = run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        for (const n of [1, 2, 3, 1, 2, 3]) yield* clerk.append(keys[n]!, `${n}`)
        return yield* Effect.all([1, 2, 3, 4].map((n) => clerk.get(keys[n]!)))
      })
    )
    expect(told).toEqual(["11", "22", "33", null])
    expect(opened(servers)).toEqual([1, 2, 3, 4])
    expect(servers.attempts.filter(({ shard }) => shard === undefined)).toHaveLength(1)
  })

  test("that knows one server is redirected to the others", () => {
    const servers = new ShardedServers()
    servers.ids = ["s2"]
    expect(
      run(
        servers,
        Effect.flatMap(makeClerk(), (clerk) => Effect.andThen(clerk.put(keys[2]!, "a"), clerk.get(keys[2]!)))
      )
    ).toBe("a")
    expect(servers.attempts.map(({ server }) => server)).toEqual(["s2", "s2", "s6", "s4", "s4", "s4"])
  })

  test("retries the same command after a migration, and the command takes effect once", () => {
    const servers = new ShardedServers()
    const told = run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* clerk.put(keys[1]!, "a")
        servers.attempts.splice(0)
        servers.lost = 1
        yield* Effect.forkChild(Effect.delay(servers.move(1, 1, 50), 3))
        yield* clerk.append(keys[1]!, "b")
        return yield* clerk.get(keys[1]!)
      })
    )
    expect(told).toBe("ab")
    const appends = servers.attempts.filter(({ request }) =>
      request.type === "command" && request.operation.op === "append"
    )
    expect([appends[0], appends.at(-1)]).toMatchObject([
      { server: "s1", said: "unreachable" },
      { server: "s4", said: "replied" }
    ])
    expect(new Set(appends.map(({ request }) => JSON.stringify(request))).size).toBe(1)
    expect(opened(servers)).toEqual([])
  })

  test("finds a shard soon after each of three migrations, even if some servers are down", () => {
    const servers = new ShardedServers()
    const told = run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* clerk.put(keys[1]!, "")
        for (const id of ["s2", "s5"]) servers.dead.add(id)
        const waits: Array<number> = []
        for (const [n, group] of [1, 0, 1].entries()) {
          yield* Effect.forkChild(servers.move(1, group, 400))
          yield* Effect.sleep(1)
          waits.push((yield* timed(clerk.append(keys[1]!, `${n}`))).took)
        }
        return { value: yield* clerk.get(keys[1]!), waits }
      })
    )
    expect(told.value).toBe("012")
    expect(told.waits.filter((wait) => wait < 380 || wait > 440)).toEqual([])
  })

  test("stops waiting at a partitioned server that still expects the shard", () => {
    const servers = new ShardedServers()
    const told = run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* clerk.put(keys[1]!, "a")
        const { ask } = servers
        servers.holder[0] = 1
        // s1 is cut off from the others, and expects the shard.
        servers.ask = (server, ...rest) =>
          server === "s1"
            ? Effect.delay(Effect.succeed({ type: "elsewhere", server }), 2)
            : ask.call(servers, server, ...rest)
        return yield* timed(clerk.get(keys[1]!))
      })
    )
    expect(told.value).toBe("a")
    expect(told.took).toBeLessThan(1_100)
  })

  test("fails with Unavailable if the shard never arrives", () => {
    const servers = new ShardedServers()
    servers.groups[1]!.splice(1)
    const told = run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk({ patience: 3_000 })
        yield* clerk.put(keys[1]!, "a")
        yield* Effect.forkChild(servers.move(1, 1, 60_000))
        yield* Effect.sleep(1)
        return yield* timed(Effect.flip(clerk.append(keys[1]!, "b")))
      })
    )
    expect(told).toEqual({
      value: expect.objectContaining({
        _tag: "Unavailable",
        reason: expect.stringMatching(/^s\d says that the group of s\d has shard 1$/)
      }),
      took: 3_000
    })
  })

  test.each([2, 300])("reports that no group has the shard yet, with a latency of %i ms", (latency) => {
    const servers = new ShardedServers()
    servers.holder.fill(-1)
    servers.latency = () => latency
    expect(run(servers, Effect.flatMap(makeClerk({ patience: 1_000 }), (clerk) => Effect.flip(clerk.get(keys[2]!)))))
      .toMatchObject({
        _tag: "Unavailable",
        reason: expect.stringMatching(/^s\d knows no group that has shard 2$/)
      })
  })

  test("gets replies from one group without delay while the other group is down", () => {
    const servers = new ShardedServers()
    const told = run(
      servers,
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        for (const n of [1, 2]) yield* clerk.put(keys[n]!, "a")
        for (const id of servers.groups[0]!) servers.dead.add(id)
        const held = yield* Effect.forkChild(
          Effect.all(Array.from({ length: 100 }, () => Effect.exit(clerk.get(keys[1]!))), { concurrency: "unbounded" })
        )
        yield* Effect.sleep(10)
        const { took } = yield* timed(clerk.append(keys[2]!, "b"))
        return [took, held.pollUnsafe()]
      })
    )
    expect(told).toEqual([2, undefined])
  })
})

describe("the clerks of a server", () => {
  const pooled = <A, E>(servers: ShardedServers, work: (pool: Gateway["Service"]) => Effect.Effect<A, E, Servers>) => {
    // A server knows how many shards there are.
    servers.shardOf = (key) => shardOf(key, shards)
    return run(servers, Gateway.use(work).pipe(Effect.provide(layerClerks("s1"))))
  }

  test("have separate sessions for each shard, so commands for a dead group delay no others", () => {
    const servers = new ShardedServers()
    const told = pooled(servers, (pool) =>
      Effect.gen(function*() {
        const read = (n: number) => pool.execute({ op: "get", key: keys[n]! }, 1_500)
        yield* Effect.all([read(1), read(2), read(1), read(2)])
        for (const id of servers.groups[0]!) servers.dead.add(id)
        yield* Effect.forkChild(
          Effect.all(Array.from({ length: 2_000 }, () => Effect.exit(read(1))), { concurrency: "unbounded" })
        )
        yield* Effect.sleep(10)
        return (yield* timed(read(2))).took
      }))
    expect(told).toBe(2)
    expect(opened(servers)).toEqual([1, 2])
  })
})

// Whatever is done to shards, leaders and replies.
const events = fc.array(
  fc.record({
    pause: fc.constantFrom(0, 1, 3, 20, 300),
    event: fc.oneof(
      fc.record({ shard: fc.constantFrom(1, 2), group: fc.nat(1), takes: fc.constantFrom(0, 5, 300, 3_000) }),
      fc.record({ lost: fc.constantFrom(1, 3, 500) }),
      fc.record({ deposed: fc.nat(1) })
    )
  }),
  { maxLength: 12 }
)

test("a command takes effect once if acknowledged, never if refused, and at most once if its outcome is unknown", async () => {
  const outcomes = new Set<string>()
  await fc.assert(
    fc.property(events, fc.nat(100), (events, seed) => {
      const servers = new ShardedServers()
      const calls: Array<{ readonly n: number; readonly value: string; readonly told: string }> = []
      const values = run(
        servers,
        Effect.gen(function*() {
          const clerk = yield* makeClerk({ patience: 2_000 })
          const call = (n: number, value: string) =>
            Effect.map(
              Effect.result(clerk.append(keys[n]!, value)),
              (result) => calls.push({ n, value, told: result._tag === "Success" ? "done" : result.failure._tag })
            )
          const caller = (name: string) =>
            Effect.forEach([1, 2, 1, 2, 1], (n, i) => Effect.delay(call(n, `${name}${i},`), 15), { discard: true })
          const fate = Effect.forEach(events, ({ event, pause }) =>
            Effect.andThen(
              Effect.sleep(pause),
              Effect.suspend(() => {
                if ("lost" in event) servers.lost += event.lost
                else if ("deposed" in event)
                  servers.groups[event.deposed]!.push(servers.groups[event.deposed]!.shift()!)
                else if (!servers.underWay.has(event.shard))
                  return Effect.forkDetach(servers.move(event.shard, event.group, event.takes))
                return Effect.void
              })
            ), { discard: true })
          yield* Effect.all([fate, caller("a"), caller("b")], { concurrency: "unbounded", discard: true })
          yield* Effect.sleep(10_000)
          servers.lost = 0
          return yield* Effect.all([1, 2].map((n) => clerk.get(keys[n]!)))
        }),
        seed
      )
      expect(calls).toHaveLength(10)
      for (const { n, told, value } of calls) {
        outcomes.add(told)
        const times = (values[n - 1] ?? "").split(",").filter((one) => `${one},` === value).length
        expect([value, told, times]).toEqual([
          value,
          told,
          told === "done" ? 1 : told === "Unavailable" ? 0 : Math.min(times, 1)
        ])
      }
    }),
    { numRuns: 300 }
  )
  expect([...outcomes].sort()).toEqual(["OutcomeUnknown", "Unavailable", "done"])
})
