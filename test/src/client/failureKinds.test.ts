// Goal: the kind of a failure decides a client's next step, and its words never do. Method: scripted servers on virtual
// time give each failure twice: with its kind and other words, and with its usual words and no kind.
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import { layerClerks } from "../../../src/client/Clerks.ts"
import { Gateway, notDone } from "../../../src/client/Gateway.ts"
import { isLocked, leaders } from "../../../src/client/Leader.ts"
import { isOverBudget, overdue, protocolMismatch, reserved, Servers, silent } from "../../../src/client/Servers.ts"
import { ByteBudget } from "../../../src/shell/Budget.ts"
import { withBudgetedReads } from "../../../src/shell/resp/budgetedGateway.ts"
import { nowMs, runVirtually } from "../../check/runs/simulation/replicas/virtualTime.ts"
import { onVirtualTime, ScriptedServers } from "./ScriptedServers.ts"

const patience = 3_000
const otherWords = "any words"

/** Runs `work` against servers that give this answer to each read without a log entry. */
const run = (work, answer) => {
  const servers = new ScriptedServers()
  servers.look = () => Effect.as(Effect.sleep(1), answer)
  const timed = Effect.gen(function*() {
    const start = yield* nowMs
    yield* Effect.ignore(work)
    return (yield* nowMs) - start
  })
  const exit = onVirtualTime(servers, timed)
  if (Exit.isFailure(exit)) throw exit.cause
  return { tookMs: exit.value, usesLog: servers.attempts.length > 0 }
}

const libraryRead = Effect.flatMap(makeClerk({ patience }), (clerk) => clerk.get("k", { read: "follower" }))

const serverRead = (mode) =>
  Gateway.use((gateway) => gateway.read(["k"], patience, mode)).pipe(Effect.provide(layerClerks("s1")))

test.each([
  ["the library", "overdue", true, libraryRead, overdue.reason],
  ["a server", "overdue", true, serverRead("ends"), overdue.reason],
  ["a server", "reserved", false, serverRead("linearizable"), reserved.reason],
  ["a server", "overBudget", false, serverRead("linearizable"), isOverBudget]
])("whether %s reads through the log after a refusal of kind %s: %s", (_, kind, usesLog, read, reason) => {
  expect(run(read, { type: "refused", kind, reason: otherWords }).usesLog).toBe(usesLog)
  expect(run(read, { type: "refused", reason }).usesLog).toBe(!usesLog)
})

test("the library reads a locked key through the log, but not a key whose refusal only says so", () => {
  expect(run(libraryRead, { type: "busy", locked: true }).usesLog).toBe(true)
  expect(run(libraryRead, { type: "refused", reason: isLocked }).usesLog).toBe(false)
})

test("a request ends early if all servers have another protocol, but not if their reasons only say so", () => {
  expect(run(libraryRead, { type: "unsent", kind: "otherProtocol", reason: otherWords }).tookMs).toBeLessThan(10)
  expect(run(libraryRead, { type: "unsent", reason: protocolMismatch("99", "4") }).tookMs).toBeGreaterThan(
    patience - 10
  )
})

test("an attempt that has used up the request's time is no failure of its shard, whatever its words", () => {
  const failureAfter = (answerAfter) =>
    onVirtualTime(
      new ScriptedServers(),
      Effect.gen(function*() {
        const { failures, find } = (yield* leaders)("s1")
        yield* find((_, leftMs) => Effect.as(Effect.sleep(leftMs), answerAfter(leftMs)), (yield* nowMs) + 100)
        return failures.latest
      })
    ).value
  expect(failureAfter((ms) => ({ ...silent(ms), reason: otherWords }))).toBeUndefined()
  expect(failureAfter((ms) => ({ type: "unreachable", reason: silent(ms).reason }))).toMatch(/^s1: no answer/)
})

test("a server retries a read that had no memory, but not one whose reason only says so", () => {
  const attemptsAfter = (refusal) => {
    let attempts = 0
    const read = () => Effect.suspend(() => attempts++ === 0 ? Effect.fail(refusal) : Effect.succeed([]))
    run(withBudgetedReads({ read }, new ByteBudget(1000), () => 0, patience).read(["k"]))
    return attempts
  }
  expect(attemptsAfter(notDone(otherWords, { kind: "overBudget" }))).toBe(2)
  expect(attemptsAfter(notDone(isOverBudget))).toBe(1)
})

describe("a server's client passes the kind of a refusal on to its caller", () => {
  const put = (gateway) => gateway.execute({ op: "put", key: "a", value: "1" })
  const swap = (gateway) => gateway.execute({ op: "swap", from: [], to: [["a", "1"], ["b", "1"]] })

  test.each([
    ["a write", "open", put],
    ["a write", "command", put],
    ["a read", "read", (gateway) => gateway.read(["a"], patience, "ends")],
    ["a read of two shards", "read", (gateway) => gateway.read(["a", "b"])],
    ["a transaction", "open", swap],
    ["a transaction", "prepare", swap],
    ["a transaction", "decide", swap]
  ])("from %s whose request `%s` is refused", (_, refused, work) => {
    const unless = (type, reply) =>
      Effect.succeed(
        type === refused ? { type: "refused", kind: "silentShard", reason: otherWords } : { type: "replied", reply }
      )
    const servers = {
      ids: ["s1"],
      shardOf: (key) => key === "a" ? 1 : 2,
      ask: (_, { type }) => unless(type, { status: "OPENED", session: 1 }),
      look: (_, keys) => unless("read", keys.map(() => null)),
      transact: (_, { type }) => unless(type, "yes")
    }
    const refusal = Effect.flip(Gateway.use(work)).pipe(Effect.provide(layerClerks("s1")))
    expect(runVirtually(Effect.provideService(refusal, Servers, servers)).kind).toBe("silentShard")
  })
})
