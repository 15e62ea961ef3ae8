// Goal: a burst of calls costs work in proportion to its size, is fair, and keeps each call's deadline. Method: the
// tests count events, on virtual time or in turns of the event loop.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { once } from "node:events"
import { createServer } from "node:net"
import type { AddressInfo } from "node:net"
import { setImmediate } from "node:timers/promises"
import { expect, onTestFinished, test, vi } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import type { Clerk, ClerkError } from "../../../src/client/Clerk.ts"
import { connect } from "../../../entries/client.ts"
import { lock } from "../../../src/client/Lock.ts"
import { reserved, overdue, patiently, Servers } from "../../../src/client/Servers.ts"
import type { Answer } from "../../../src/client/Servers.ts"
import type { Request } from "../../../src/kv/Sessions.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

const burst = <A, E>(length: number, call: (n: number) => Effect.Effect<A, E>): Effect.Effect<Array<A>, E> =>
  Effect.all(Array.from({ length }, (_, n) => call(n)), { concurrency: "unbounded" })

const success = (request: Request): Answer => ({
  type: "replied",
  reply: request.type === "open"
    ? { status: "OPENED", session: 1 }
    : { status: "OK", session: request.session, seq: request.seq, response: true }
})

/** A clerk whose server accepts each request after `delay`. Only the log can read the key `expired`. */
const clerkWith = (delay: Effect.Effect<unknown>, more: Partial<Servers["Service"]> = {}): Effect.Effect<Clerk> =>
  Effect.provideService(makeClerk({ patience: 10_000 }), Servers, {
    ids: ["s1"],
    ask: (_, request, timeoutMs) => patiently(Effect.as(delay, success(request)), timeoutMs),
    look: (_, [key]) => Effect.succeed(key === "expired" ? overdue : { type: "replied", reply: [null] }),
    ...more
  })

const simulate = <A>(work: () => Effect.fn.Return<A, unknown, unknown>): A =>
  Effect.runSync(onVirtualTime(new ScriptedServers(), Effect.scoped(Effect.gen(work))))

/** The name of the call's error, and the virtual milliseconds until it. */
const failureOf = Effect.fnUntraced(function*(call: Effect.Effect<unknown, ClerkError>) {
  const start = yield* Clock.currentTimeMillis
  const { _tag } = yield* Effect.flip(call)
  return [_tag, Math.round((yield* Clock.currentTimeMillis) - start)]
})

test("a waiting write sets one timer, however many replies come before its turn", () => {
  const timers = simulate(function*() {
    const clerk = yield* clerkWith(Effect.sleep(2))
    yield* clerk.put("k", "v")
    const sleep = vi.spyOn(yield* Clock.Clock, "sleep")
    yield* burst(500, () => clerk.put("k", "v"))
    return sleep.mock.calls.length
  })
  // The server sets two timers for each request.
  expect(timers).toBeGreaterThanOrEqual(2 * 500)
  expect(timers).toBeLessThanOrEqual(3 * 500)
})

test.for(["open", "not yet open"])("waiting writes leave together in a session that is %s", async (session) => {
  const replies: Array<() => void> = []
  const delay = Effect.callback<void>((resume) => void replies.push(() => resume(Effect.void)))
  const clerk = Effect.runSync(clerkWith(delay, { ask: (_, request) => Effect.as(delay, success(request)) }))
  /** Each turn of the event loop is long in a busy program. */
  const turnsFor = async (writes: number): Promise<number> => {
    const fiber = Effect.runFork(burst(writes, () => clerk.put("k", "v")))
    let turns = 0
    for (; fiber.pollUnsafe() === undefined; turns++) {
      await setImmediate()
      for (const reply of replies.splice(0)) reply()
    }
    await Effect.runPromise(Fiber.join(fiber))
    return turns
  }
  if (session === "open") await turnsFor(1)
  expect(await turnsFor(250)).toBeLessThan(15)
})

test("writes that get their turns together are sent in one task, so that they share a write to the socket", async () => {
  const batches: Array<number> = []
  const unsent: Array<() => void> = []
  const flush = async (): Promise<void> => {
    const replies = unsent.splice(0)
    batches.push(replies.length)
    await setImmediate()
    for (const reply of replies) reply()
  }
  const delay = Effect.callback<void>((resume) => {
    if (unsent.push(() => resume(Effect.void)) === 1) queueMicrotask(flush)
  })
  const clerk = Effect.runSync(clerkWith(delay, { ask: (_, request) => Effect.as(delay, success(request)) }))
  await Promise.all(Array.from({ length: 250 }, () => Effect.runPromise(clerk.put("k", "v"))))
  expect(batches.length).toBeGreaterThan(250 / 64)
  expect(batches.length).toBeLessThan(15)
})

test("200 equal loops make about the same number of writes", () => {
  const counts = simulate(function*() {
    const clerk = yield* clerkWith(Effect.sleep(5))
    let left = 2000
    const loop = Effect.gen(function*() {
      let count = 0
      for (; left-- > 0; count++) yield* clerk.put("k", "v")
      return count
    })
    return yield* burst(200, () => loop)
  })
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(9)
  expect(Math.max(...counts)).toBeLessThanOrEqual(11)
})

test.for<[string, (clerk: Clerk) => Effect.Effect<unknown, ClerkError>]>([
  ["writes", (clerk) => clerk.put("k", "v")],
  ["reads through the log", (clerk) => clerk.get("expired")]
])("a lock survives its holder's burst of %s", ([, call]) => {
  const outcome = simulate(function*() {
    const clerk = yield* clerkWith(Effect.sleep(400))
    const { lost } = yield* lock(clerk, "job", { lease: 3000 })
    return yield* Effect.raceFirst(Effect.as(lost, "lost"), Effect.as(burst(640, () => call(clerk)), "kept"))
  })
  expect(outcome).toBe("kept")
})

test.for(["close", "abort"])("no signal gets a listener for each read, and %s still ends them all", async (ending) => {
  const server = createServer((socket) => socket.on("error", () => {}).resume()).listen(0, "127.0.0.1")
  await once(server, "listening")
  const client = connect({ servers: [`127.0.0.1:${(server.address() as AddressInfo).port}`] })
  const listen = vi.spyOn(EventTarget.prototype, "addEventListener")
  onTestFinished(async () => {
    listen.mockRestore()
    await client.close()
    server.close()
  })
  const caller = new AbortController()
  const options = ending === "abort" ? { signal: caller.signal } : {}
  const reads = Array.from({ length: 200 }, () => client.get("k", options).catch(({ reason }) => reason))
  expect(listen.mock.contexts.length).toBe(new Set(listen.mock.contexts).size)
  if (ending === "abort") caller.abort()
  else await client.close()
  const reason = ending === "abort" ? "given up by its caller" : "the client was closed"
  expect(new Set(await Promise.all(reads))).toEqual(new Set([reason]))
})

test("a write keeps its deadline while a lock's renewal tries to open a session", () => {
  const failure = simulate(function*() {
    let delay: Effect.Effect<void> = Effect.void
    const clerk = yield* clerkWith(Effect.suspend(() => delay))
    yield* lock(clerk, "job", { lease: 120_000 })
    delay = Effect.never
    yield* Effect.sleep(42_000)
    return yield* failureOf(clerk.put("k", "v"))
  })
  expect(failure).toEqual(["Unavailable", 10_000])
})

test("a full queue delays neither a timeout nor the refusal of an invalid TTL, and loses no turn", () => {
  const failures = simulate(function*() {
    const clerk = yield* clerkWith(Effect.sleep(400))
    const put = (timeoutMs: number) => clerk.execute({ op: "put", key: "k", value: "v" }, timeoutMs)
    const ahead = yield* Effect.forkChild(burst(200, () => put(60_000)))
    yield* Effect.sleep(1)
    const late = yield* burst(64, () => failureOf(put(100)))
    const refused = yield* failureOf(
      clerk.execute({ op: "swap", from: [], to: [["k", "v"]], lives: [["k", 2 ** 60]] }, 100)
    )
    yield* Fiber.join(ahead)
    yield* burst(64, () => put(500))
    return [late.at(-1), refused]
  })
  expect(failures).toEqual([["Unavailable", 100], ["Unavailable", 0]])
})

test("a transaction across shards keeps its deadline behind 1,024 others", () => {
  const failure = simulate(function*() {
    let isDown = false
    const refusal = Effect.succeed(reserved)
    const clerk = yield* clerkWith(Effect.void, {
      shardOf: Number,
      ask: (_, __, timeoutMs) => isDown ? patiently(Effect.never, timeoutMs) : refusal,
      look: () => refusal,
      transact: () => refusal
    })
    const swap = (timeoutMs: number) => clerk.execute({ op: "swap", from: [], to: [["1", "v"], ["2", "v"]] }, timeoutMs)
    yield* Effect.ignore(swap(100))
    isDown = true
    yield* Effect.forkChild(burst(1024, () => Effect.ignore(swap(900))))
    yield* Effect.sleep(1)
    return yield* failureOf(swap(100))
  })
  expect(failure).toEqual(["Unavailable", 100])
})
