// Goal: a lock has one holder until its lease expires, and a former holder's writes are refused, however late it learns
// of the loss. Method: log time passes while the holder pauses, in examples and random runs on virtual time; clients
// increment a counter under the lock.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import * as Fiber from "effect/Fiber"
import * as Result from "effect/Result"
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import { lock } from "../../../src/client/Lock.ts"
import type { Lock } from "../../../src/client/Lock.ts"
import type { Servers } from "../../../src/client/Servers.ts"
import { BeginEpoch, epochAt, tokenBase } from "../../../src/kv/Epochs.ts"
import * as Table from "../../../src/kv/Table.ts"
import { shardOf } from "../../../src/shards/shardOf.ts"
import { plans } from "./Plans.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"

const run = <A, E>(
  work: Effect.Effect<A, E, Servers>,
  servers: ScriptedServers | ShardedServers = new ScriptedServers()
): A => {
  const exit = onVirtualTime(servers, work)
  if (Exit.isSuccess(exit)) return exit.value
  throw new Error(String(exit.cause))
}

/** The error's name, or the answer. */
const outcome = <A, E extends { readonly _tag: string }>(effect: Effect.Effect<A, E>) =>
  Effect.map(Effect.result(effect), (r) => Result.isSuccess(r) ? r.success : r.failure._tag)

const lease = 5_000
const epoch = epochAt(Date.UTC(2026, 0, 1))
const isRising = (tokens) => tokens.every((token, n) => token > (tokens[n - 1] ?? tokenBase))

const newCluster = (): ScriptedServers => {
  const servers = new ScriptedServers()
  servers.kv = BeginEpoch(servers.kv, 0, epoch)
  return servers
}

describe("a lock", () => {
  test("has one holder at a time, and each holder gets a greater token", () => {
    expect(run(Effect.gen(function*() {
      const [one, other] = [yield* makeClerk(), yield* makeClerk()]
      const tokens: Array<number> = []
      yield* Effect.scoped(Effect.gen(function*() {
        tokens.push((yield* lock(one, "l")).token)
        const refused = yield* outcome(Effect.scoped(lock(other, "l", { patience: 1_000 })))
        expect(refused).toBe("Unavailable")
      }))
      for (const clerk of [other, one]) tokens.push((yield* Effect.scoped(lock(clerk, "l", { patience: 0 }))).token)
      return [isRising(tokens), yield* one.get("l"), (yield* one.get("l:token")) === `${tokens[2]}`]
    }))).toEqual([true, null, true])
  })

  test("is held while its holder renews it, and is free within one lease after the renewals stop", () => {
    expect(run(Effect.gen(function*() {
      const [one, other] = [yield* makeClerk(), yield* makeClerk()]
      // Gone without a word: what a scope would release stays.
      const holder = yield* Effect.forkChild(Effect.scoped(Effect.andThen(lock(one, "l", { lease }), Effect.never)))
      yield* Effect.sleep(1_000)
      const refused = yield* outcome(Effect.scoped(lock(other, "l", { patience: 10 * lease })))
      yield* Fiber.interrupt(holder)
      // Nobody renews this one.
      yield* one.execute({ op: "swap", from: [], to: [["l", "7"], ["l:token", "7"]], lives: [["l", lease]] })
      const { token } = yield* Effect.scoped(lock(other, "l", { patience: lease + 1_000 }))
      return [refused, isRising([token])]
    }))).toEqual(["Unavailable", true])
  })

  test("passes from a paused holder to another client; the old holder is then fenced and notified", () => {
    const servers = new ScriptedServers()
    expect(run(
      Effect.gen(function*() {
        const [one, other] = [yield* makeClerk(), yield* makeClerk()]
        return yield* Effect.scoped(Effect.gen(function*() {
          const held = yield* lock(one, "l", { lease })
          yield* held.put("k", "a")
          // For the log much more time passes than for the holder.
          servers.script.push({ passes: 2 * lease })
          const late = yield* outcome(held.put("k", "b"))
          const next = yield* Effect.scoped(Effect.gen(function*() {
            const { put, token } = yield* lock(other, "l", { patience: 0 })
            yield* put("k", "c")
            return token > held.token
          }))
          const tooLate = yield* outcome(held.put("k", "d"))
          const swapped = yield* outcome(held.swap([["k", "c"]], [["k", "e"]]))
          yield* held.lost
          return [late, next, tooLate, swapped, yield* one.get("k")]
        }))
      }),
      servers
    )).toEqual([undefined, true, "LockLost", "LockLost", "c"])
  })

  test("guards a swap, which still fails if its own comparison fails", () => {
    expect(run(Effect.scoped(Effect.gen(function*() {
      const { swap } = yield* lock(yield* makeClerk(), "l")
      return [yield* swap([["k", null]], [["k", "a"]]), yield* swap([["k", null]], [["k", "b"]])]
    })))).toEqual([true, false])
  })

  test.each(["x", "482913", "290000000000000", "999999999999999"])("spares a user's %s in its token key", (value) => {
    expect(run(
      Effect.scoped(Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* clerk.put("l:token", value)
        return [(yield* Effect.flip(lock(clerk, "l"))).message, yield* clerk.get("l:token"), yield* clerk.get("l")]
      })),
      newCluster()
    )).toEqual(["not done: l:token has a value that is no token", value, null])
  })

  test.each([
    ["a flush", { op: "clear" }],
    ["a delete of its keys", { op: "remove", keys: ["l", "l:token"] }],
    ["a write to the epoch's key", { op: "swap", from: [], to: [["\0epochl", "1"], ["l", null]] }],
    ["a write of an earlier token", { op: "swap", from: [], to: [["l:token", `${epoch + 1}`], ["l", null]] }]
  ])("has a greater token after %s, and fences the former holder", (_, operation) => {
    for (const [first, second] of [[false, false], [false, true], [true, false], [true, true]]) {
      run(
        Effect.scoped(Effect.gen(function*() {
          const clerk = yield* makeClerk()
          const anna = yield* lock(clerk, "l", { ephemeral: first })
          yield* clerk.execute(operation)
          const bob = yield* lock(clerk, "l", { ephemeral: second, patience: 0 })
          expect(bob.token).toBeGreaterThan(anna.token)
          expect([yield* outcome(bob.put("k", "bob")), yield* outcome(anna.put("k", "anna"))]).toEqual([
            undefined,
            "LockLost"
          ])
        })),
        newCluster()
      )
    }
  })

  test.each([false, true])("drops a number that another holder has overtaken (token key: %s)", (hasTokenKey) => {
    const servers = newCluster()
    const tokens = []
    run(
      Effect.gen(function*() {
        const [slow, other] = [yield* makeClerk(), yield* makeClerk()]
        const take = (clerk, ephemeral) =>
          Effect.scoped(Effect.map(lock(clerk, "l", { ephemeral, lease }), ({ token }) => tokens.push(token)))
        yield* take(other, !hasTokenKey)
        const overtaking = [Effect.andThen(other.execute({ op: "clear" }), take(other, true))]
        yield* take(
          { ...slow, draw: (key) => Effect.tap(slow.draw(key), () => overtaking.shift() ?? Effect.void) },
          true
        )
      }),
      servers
    )
    expect([tokens.length, isRising(tokens)]).toEqual([3, true])
  })

  test("follows the tokens of 0.10.0: a stored one, and one that a client has counted on", () => {
    run(
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        for (const stored of [epoch + 500, tokenBase + epoch + 500]) {
          yield* clerk.put("l:token", `${stored}`)
          expect((yield* Effect.scoped(lock(clerk, "l"))).token).toBeGreaterThan(stored)
        }
      }),
      newCluster()
    )
  })

  test.each([[200, true], [1e9, false]])("catches up with a token that is %i ahead, within a bound", (ahead, grows) => {
    run(
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* clerk.put("l:token", `${tokenBase + epoch + ahead}`)
        const before = yield* Effect.scoped(lock(clerk, "l"))
        expect(before.token).toBeGreaterThan(tokenBase + epoch + ahead)
        yield* clerk.execute({ op: "clear" })
        expect((yield* Effect.scoped(lock(clerk, "l"))).token > before.token).toBe(grows)
      }),
      newCluster()
    )
  })

  test("leaves no ticket if its draw fails", () => {
    expect(run(Effect.gen(function*() {
      const clerk = yield* makeClerk()
      const failed = yield* outcome(
        Effect.scoped(lock({ ...clerk, draw: () => Effect.fail({ _tag: "Unavailable" }) }, "l"))
      )
      return [failed, yield* clerk.get("l")]
    }))).toEqual(["Unavailable", null])
  })

  test("works if its keys are in several shards", () => {
    const servers = new ShardedServers(4)
    servers.looks = true
    const key = Array.from({ length: 20 }, (_, n) => `k${n}`).find((name) =>
      new Set([name, "l", "l:token"].map((each) => shardOf(each, 4))).size === 3
    )!
    expect(run(
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        const first = yield* Effect.scoped(
          Effect.flatMap(lock(clerk, "l"), ({ put, token }) => Effect.as(put(key, "a"), token))
        )
        const second = yield* Effect.scoped(lock(clerk, "l"))
        return [isRising([first, second.token]), yield* clerk.get(key)]
      }),
      servers
    )).toEqual([true, "a"])
  })
})

describe("an ephemeral lock", () => {
  const options = { ephemeral: true, lease, patience: 0 }

  test("leaves no key, and costs four entries, however many names are locked at the same time", () => {
    const servers = newCluster()
    const names = Array.from({ length: 60 }, (_, n) => `order:${n}`)
    const take = (clerk) =>
      Effect.forEach(names, (name) => Effect.scoped(lock(clerk, name, options)), { concurrency: "unbounded" })
    run(Effect.flatMap(makeClerk(), take), servers)
    expect(Table.keys(servers.kv.data)).toEqual([])
    expect(servers.decided.filter(({ request }) => request.operation?.op !== "get")).toHaveLength(1 + 4 * 60)
  })

  test("excludes a holder with a token of version 0.3.0, and follows it with a greater token", () => {
    run(
      Effect.gen(function*() {
        const clerk = yield* makeClerk()
        const old = epoch + 1 - 10 ** 15
        const counter = "lockstep:tokens:44"
        yield* clerk.swap(
          [["l", null], ["l:token", null], [counter, null]],
          [["l", `${old}`], [counter, `${epoch + 1}`]]
        )
        expect(yield* outcome(Effect.scoped(lock(clerk, "l", options)))).toBe("Unavailable")
        yield* clerk.delete("l")
        expect((yield* Effect.scoped(lock(clerk, "l", options))).token).toBeGreaterThan(old)
      }),
      newCluster()
    )
  })

  test.each([false, true])(
    "shares exclusion, rising tokens and fencing with ordinary locks (sharded: %s)",
    (isSharded) => {
      const tokens = run(
        Effect.gen(function*() {
          const clerk = yield* makeClerk()
          const former: Array<Lock> = []
          for (const ephemeral of [true, true, false, true]) {
            yield* Effect.scoped(Effect.gen(function*() {
              const held = yield* lock(clerk, "l", { ephemeral })
              expect(yield* outcome(lock(clerk, "l", { ephemeral: !ephemeral, patience: 0 }))).toBe("Unavailable")
              for (const { put } of former) expect(yield* outcome(put("k", "late"))).toBe("LockLost")
              yield* held.put("k", "v")
              expect(yield* held.swap([["k", null]], [])).toBe(false)
              former.push(held)
            }))
          }
          return former.map(({ token }) => token)
        }),
        isSharded ? Object.assign(new ShardedServers(4), { looks: true }) : new ScriptedServers()
      )
      expect([tokens.length, isRising(tokens)]).toEqual([4, true])
    }
  )

  test("continues above the epoch after a restore, which also undoes an ordinary acquisition", () => {
    const servers = newCluster()
    run(
      Effect.scoped(Effect.gen(function*() {
        const clerk = yield* makeClerk()
        yield* clerk.put("session", "opened")
        const backup = servers.kv
        const lost = [yield* Effect.scoped(lock(clerk, "l", options)), yield* Effect.scoped(lock(clerk, "l"))]
        servers.kv = BeginEpoch(backup, servers.decided.length, epoch + 5000)
        const { token } = yield* lock(clerk, "l", options)
        expect(isRising([...lost.map((each) => each.token), token])).toBe(true)
        for (const { put } of lost) expect(yield* outcome(put("k", "late"))).toBe("LockLost")
      })),
      servers
    )
  })
})

test.each([false, true])(
  "under faults, no increment made under the lock is lost (ephemeral: %s)",
  async (ephemeral) => {
    let [known, late] = [0, 0]
    await fc.assert(
      fc.property(plans, ({ departures, script, seed }) => {
        const servers = new ScriptedServers()
        servers.script.push(...script)
        const told: Array<string | void> = []
        const tokens: Array<number> = []
        const count = Effect.fnUntraced(function*(pause: number, passes: number) {
          const clerk = yield* makeClerk({ patience: 2_000 })
          for (let n = 0; n < 3; n++) {
            yield* Effect.ignore(Effect.scoped(Effect.gen(function*() {
              const { put, token } = yield* lock(clerk, "l", { ephemeral, lease, patience: 10_000 })
              tokens.push(token)
              const before = Number(yield* clerk.get("n"))
              // For the log, more time may pass than for the holder.
              if (passes > 0) servers.script.unshift({ passes })
              yield* Effect.sleep(pause)
              told.push(yield* outcome(put("n", `${before + 1}`)))
            })))
          }
        })
        const found = onVirtualTime(
          servers,
          Effect.gen(function*() {
            yield* Effect.all([count(0, 0), count(3 * lease, 0), count(1_000, 2 * lease)], {
              concurrency: "unbounded",
              discard: true
            })
            servers.script.splice(0)
            return Number(yield* (yield* makeClerk()).get("n"))
          }),
          { seed, departures }
        )
        const [done, unknown] = [
          told.filter((one) => one === undefined).length,
          told.filter((one) => one === "OutcomeUnknown" || one === "SessionExpired").length
        ]
        known += done
        late += told.filter((one) => one === "LockLost").length
        expect(new Set(tokens).size).toBe(tokens.length)
        expect(Exit.isSuccess(found) && found.value >= done && found.value <= done + unknown).toBe(true)
      }),
      { numRuns: ephemeral ? 20 : 100 }
    )
    expect([known > 0, late > 0]).toEqual([true, true])
  }
)
