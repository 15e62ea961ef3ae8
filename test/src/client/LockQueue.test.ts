// Goal: no waiter for a lock starves, and one that dies or leaves delays the others only briefly. Method: workers on
// virtual time, against fake clusters with and without shards.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { describe, expect, test } from "vitest"
import { makeClerk, Unavailable } from "../../../src/client/Clerk.ts"
import { lock } from "../../../src/client/Lock.ts"
import { queueKey } from "../../../src/client/LockQueue.ts"
import { keysOf } from "../../../src/kv/Map.ts"
import { shardOf, shardOfBytes } from "../../../src/shards/shardOf.ts"
import { slowTest } from "../../support/tier.ts"
import { clusterKinds, keysIn, outcome, run } from "./lockServers.ts"
import { ScriptedServers } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"

const job = (clerk, work = Effect.void, patience = Infinity) =>
  Effect.scoped(Effect.andThen(lock(clerk, "l", { patience }), work))

/** The clerk, with each of its requests passed through `change`. */
const changed = (clerk, change) => ({
  ...clerk,
  get: (key) => change(clerk.get(key), { op: "get", key }),
  execute: (operation, patience) => change(clerk.execute(operation, patience), operation)
})

/** The clerks work in a loop until they have done `total` jobs. The result is the most jobs during one wait. */
const mostOvertaken = Effect.fnUntraced(function*(clerks, jobMs, total) {
  let [jobs, most, holders] = [0, 0, 0]
  const worker = Effect.fnUntraced(function*(clerk) {
    while (jobs < total) {
      const before = jobs
      yield* job(
        clerk,
        Effect.gen(function*() {
          most = Math.max(most, jobs++ - before)
          expect(++holders).toBe(1)
          if (jobMs > 0) yield* Effect.sleep(jobMs)
          holders--
        })
      )
    }
  })
  yield* Effect.forEach(clerks, worker, { concurrency: "unbounded" })
  return most
})

describe.each(clusterKinds)("the waiters for a lock %s", (_, make) => {
  for (const workers of [2, 4, 16, 50]) {
    for (const jobMs of [0, 100, 3000]) {
      const check = workers <= 4 || (workers === 16 && jobMs === 0) ? test : slowTest
      check(
        `are overtaken at most ${2 * workers} times among ${workers} workers with jobs of ${jobMs} ms`,
        () =>
          run(make(), function*() {
            const clerks = yield* Effect.replicateEffect(makeClerk(), workers)
            const most = yield* mostOvertaken(clerks, jobMs, jobMs === 0 ? 40 + 4 * workers : 2 + 3 * workers)
            expect(most).toBeGreaterThanOrEqual(workers - 1)
            expect(most).toBeLessThanOrEqual(2 * workers)
          })
      )
    }
  }

  test("are served in the order of their arrival, also after a wait that outlasts the queue's TTL", () => {
    const servers = make()
    run(servers, function*() {
      const [clerk, order, waiters] = [yield* makeClerk(), [], []]
      yield* job(
        clerk,
        Effect.gen(function*() {
          for (let n = 0; n < 5; n++) {
            waiters.push(yield* Effect.forkChild(job(clerk, Effect.sync(() => order.push(n)))))
            yield* Effect.sleep(150)
          }
          for (let n = 0; n < 250; n++) {
            expect(yield* clerk.get(queueKey("l"))).toMatch(/^(\S+ ){4}\S+$/)
            yield* Effect.sleep(20)
          }
        })
      )
      yield* Fiber.joinAll(waiters)
      expect([order, keysIn(servers)]).toEqual([[0, 1, 2, 3, 4], []])
    })
  })

  test.each(["dw", "wdw", "dddw", "dwdwdw", `${"d".repeat(40)}w`])(
    "are delayed by at most 3 s in all behind dead ones (d: dies, w: waits): %s",
    (fates) =>
      run(make(), function*() {
        const [clerk, waiters] = [yield* makeClerk(), []]
        let hasDied = false
        const refuse = (operation) => Effect.fail(new Unavailable({ operation, reason: "the process is dead" }))
        const doomed = changed(
          clerk,
          (request, operation) => Effect.suspend(() => hasDied ? refuse(operation) : request)
        )
        const dead = []
        yield* job(
          clerk,
          Effect.gen(function*() {
            for (const fate of fates) {
              const waiter = yield* Effect.forkChild(job(fate === "d" ? doomed : clerk))
              ;(fate === "d" ? dead : waiters).push(waiter)
              yield* Effect.sleep(20)
            }
            hasDied = true
            yield* Fiber.interruptAll(dead)
          })
        )
        const began = yield* Clock.currentTimeMillis
        yield* Effect.timeout(Fiber.joinAll(waiters), 3000)
        expect((yield* Clock.currentTimeMillis) - began).toBeGreaterThan(500)
      })
  )

  test("delay nobody once they have given up, or were interrupted at any moment", () => {
    const servers = make()
    run(servers, function*() {
      const clerk = yield* makeClerk()
      // A write takes longer than a read, and is not called back.
      const slow = changed(
        clerk,
        (request, { op }) =>
          op === "get" ? request : Effect.flatMap(Effect.forkDetach(Effect.delay(request, 10)), Fiber.join)
      )
      yield* job(
        clerk,
        Effect.gen(function*() {
          for (const ms of [1, 3, 6, 10, 14, 20, 400, 3000]) {
            for (const wait of [job(slow, Effect.void, ms), Effect.timeout(job(slow), ms)]) {
              yield* Effect.flip(Effect.all([wait, wait, wait], { concurrency: "unbounded" }))
              yield* Effect.sleep(20)
              expect([ms, keysIn(servers)]).toEqual([ms, ["l"]])
            }
          }
        })
      )
      yield* job(clerk, Effect.void, 0)
    })
  })
})

test("a distant waiter is served, although the queue changes during each of its round trips", () =>
  run(new ScriptedServers(), function*() {
    const clerk = yield* makeClerk()
    for (let n = 0; n < 4; n++) yield* Effect.forkScoped(Effect.forever(job(clerk, Effect.sleep(60))))
    yield* Effect.sleep(100)
    expect(yield* outcome(job(changed(clerk, (request) => Effect.delay(request, 100)), Effect.succeed("served"), 2000)))
      .toBe("served")
  }))

test("a caller without patience writes nothing, and does not pass a waiter", () => {
  const servers = new ScriptedServers()
  run(servers, function*() {
    const clerk = yield* makeClerk()
    const writes = () => servers.decided.filter(({ request }) => request.operation?.op !== "get").length
    const refusal = Effect.gen(function*() {
      const before = writes()
      const { message } = yield* Effect.flip(job(clerk, Effect.void, 0))
      return [message, writes() - before]
    })
    yield* job(
      clerk,
      Effect.gen(function*() {
        expect(yield* refusal).toEqual(["not done: another client holds the lock l", 0])
        const neverTries = changed(clerk, (request, { op }) => op === "lock" ? Effect.succeed(null) : request)
        yield* Effect.forkChild(job(neverTries))
        yield* Effect.sleep(100)
      })
    )
    expect(yield* refusal).toEqual(["not done: another client is first in line for the lock l", 0])
  })
})

test.each([["written", ["swap"]], ["read", ["get", "swap"]]])(
  "a lock whose queue cannot be %s still passes to a waiter",
  (_, refused) =>
    run(new ScriptedServers(), function*() {
      const clerk = changed(
        yield* makeClerk(),
        (request, operation) =>
          refused.includes(operation.op) && keysOf(operation).includes(queueKey("l"))
            ? Effect.fail(new Unavailable({ operation, reason: "refused" }))
            : request
      )
      const work = job(clerk, Effect.as(Effect.sleep(500), "done"), 2000)
      expect(yield* Effect.all([work, work], { concurrency: 2 })).toEqual(["done", "done"])
    })
)

test("a lock's queue is in the lock's shard, with any number of shards and with hash tags", () => {
  for (const name of ["", "l", "report", "é€", "{a}b", "a{b}", "a{}b", "a{", "}a{b}", "\0next"]) {
    for (const shards of [2, 3, 4, 7, 64, 1000, 2 ** 32]) {
      for (const hashTags of [false, true]) {
        const bytes = Buffer.from(queueKey(name)).toString("latin1")
        const expected = shardOf(name, shards, hashTags)
        expect([name, shardOf(queueKey(name), shards, hashTags), shardOfBytes(bytes, shards, hashTags)])
          .toEqual([name, expected, expected])
      }
    }
  }
})

test("a group that is down delays no holder and no waiter of a lock in another group", () => {
  const servers = new ShardedServers(4)
  run(servers, function*() {
    const clerk = yield* makeClerk()
    yield* job(clerk)
    for (const id of servers.groups[1 - servers.holder[shardOf("l", 4) - 1]]) servers.dead.add(id)
    const work = job(clerk, Effect.sleep(100))
    const began = yield* Clock.currentTimeMillis
    yield* work
    expect((yield* Clock.currentTimeMillis) - began).toBeLessThan(200)
    yield* Effect.all([work, work], { concurrency: 2 })
    expect((yield* Clock.currentTimeMillis) - began).toBeLessThan(700)
  })
})
