// Goal: a write that times out while it waits names its shard's latest failure, and none from before a reply.
// Method: one server whose answers the test sets, on virtual time.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import { expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import type { Clerk, ClerkError } from "../../../src/client/Clerk.ts"
import { reserved, patiently, Servers } from "../../../src/client/Servers.ts"
import type { Answer } from "../../../src/client/Servers.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

type Behaviour = "replies" | "silent" | Answer<never>
type Call = Effect.Effect<unknown, ClerkError>

const down: Behaviour = { type: "unsent", reason: "connection refused" }
const untrusted: Behaviour = { type: "unsent", reason: "unknown authority" }

/** Each key is the number of its shard, and each answer takes 5 ms. */
const simulate = <A>(
  patience: number,
  work: (clerk: Clerk, server: { behaviour: Behaviour }) => Effect.fn.Return<A, unknown>
): A => {
  const server = { behaviour: "replies" as Behaviour }
  const answer = (reply: any, timeoutMs: number): Effect.Effect<Answer<any>> => {
    const { behaviour } = server
    if (behaviour === "silent") return patiently(Effect.never, timeoutMs)
    const result = behaviour === "replies" ? { type: "replied", reply } as const : behaviour
    return patiently(Effect.as(Effect.sleep(5), result), timeoutMs)
  }
  const clerk = Effect.provideService(makeClerk({ patience }), Servers, {
    ids: ["s1"],
    shardOf: (key) => Number(key) || 1,
    ask: (_, request, timeoutMs) =>
      answer(
        request.type === "open"
          ? { status: "OPENED", session: 1 }
          : { status: "OK", session: request.session, seq: request.seq, response: true },
        timeoutMs
      ),
    look: (_, __, ___, timeoutMs) => answer([null], timeoutMs),
    transact: (_, __, timeoutMs) => answer(undefined, timeoutMs)
  })
  const run = Effect.flatMap(clerk, (made) => Effect.gen(() => work(made, server)))
  return Effect.runSync(onVirtualTime(new ScriptedServers(), run))
}

const errorsOf = (length: number, call: (n: number) => Call): Effect.Effect<Array<ClerkError>, unknown> =>
  Effect.all(Array.from({ length }, (_, n) => Effect.flip(call(n))), { concurrency: "unbounded" })

const reasonsWithout = (cause: string, errors: ReadonlyArray<ClerkError>): ReadonlyArray<string> =>
  [...new Set(errors.map(({ reason }) => reason))].filter((reason) => !reason.includes(cause))

test.for(
  [
    [10_000, "open"],
    [10_000, "not open"],
    [300, "open"],
    [300, "not open"]
  ] as const
)("all writes name the cause after %i ms, in a session that is %s", ([patience, session]) => {
  const [errors, elapsedMs] = simulate(patience, function*(clerk, server) {
    if (session === "open") yield* clerk.put("1", "v")
    server.behaviour = down
    const start = yield* Clock.currentTimeMillis
    // Each kilobyte adds a millisecond, so a write's turn comes too late, at its deadline, or just before it.
    const errors = yield* errorsOf(200, (n) => clerk.put("1", "x".repeat(1000 * ((n + 3) % 7))))
    return [errors, (yield* Clock.currentTimeMillis) - start] as const
  })
  expect(reasonsWithout("s1: connection refused", errors)).toEqual([])
  expect(Math.round(elapsedMs)).toBe(patience + 6)
  if (session === "not open") expect(new Set(errors.map(({ _tag }) => _tag))).toEqual(new Set(["Unavailable"]))
})

test("a later failure replaces an earlier one, and a single write names only its own", () => {
  const [single, errors] = simulate(300, function*(clerk, server) {
    server.behaviour = down
    yield* Effect.flip(clerk.put("1", "v"))
    server.behaviour = untrusted
    return [yield* Effect.flip(clerk.put("1", "v")), yield* errorsOf(100, () => clerk.put("1", "v"))] as const
  })
  expect(single.reason).toBe("s1: unknown authority")
  expect(reasonsWithout("unknown authority", errors)).toEqual([])
})

test.for<[string, Behaviour, (clerk: Clerk) => Call, string]>([
  ["before the reply to a write", "replies", (clerk) => clerk.put("1", "v"), "1"],
  ["before the reply to a read", "replies", (clerk) => clerk.get("1"), "1"],
  ["before a refusal", { type: "refused", reason: "too large" }, (clerk) => clerk.put("1", "v"), "1"],
  ["another shard", down, () => Effect.void, "2"]
])("no write names a failure from %s", ([, behaviour, call, key]) => {
  const errors = simulate(300, function*(clerk, server) {
    server.behaviour = down
    yield* Effect.flip(clerk.put("1", "v"))
    server.behaviour = behaviour
    yield* Effect.ignore(call(clerk))
    server.behaviour = "silent"
    return yield* errorsOf(100, () => clerk.put(key, "v"))
  })
  expect(errors.map(({ reason }) => reason).join()).not.toMatch(/refused|too large/)
})

test("a transaction across shards names the cause behind 1,024 others", () => {
  const errors = simulate(30, function*(clerk, server) {
    const swap = (): Call => clerk.swap([], [["1", "v"], ["2", "v"]])
    server.behaviour = reserved
    yield* Effect.ignore(swap())
    server.behaviour = down
    return yield* errorsOf(1030, swap)
  })
  expect(reasonsWithout("connection refused", errors)).toEqual([])
})
