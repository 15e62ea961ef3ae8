// Goal: the driver of two-phase commit reports to the coordinator exactly what became of each request, so its caller is
// never told "not done" of a transaction that may commit. Method: two shards that vote from a script, on virtual time.
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { describe, expect, test } from "vitest"
import { partsOf } from "../../../src/client/CrossShard.ts"
import type { OneShard } from "../../../src/client/CrossShard.ts"
import type { Refusal } from "../../../src/client/Gateway.ts"
import type { Leader } from "../../../src/client/Leader.ts"
import { transactionIn, transactionArguments } from "../../../src/client/transactionArguments.ts"
import { twoPhaseCommit } from "../../../src/client/TwoPhaseCommit.ts"
import type { Swap } from "../../../src/kv/Map.ts"
import type { TransactionRequest, Vote } from "../../../src/shards/Intents.ts"
import { nowMs, runVirtually } from "../../check/runs/simulation/replicas/virtualTime.ts"

/** `refused`: no server took the request. `silent`: no reply until the deadline. `retried`: "unknown" after a retry. */
type Fate = Vote | "refused" | "silent" | "lost" | "retried"

const sessionTimeoutMs = 60_000
/** A key is the number of its shard. */
const swap: Swap = { op: "swap", from: [], to: [["10", "a"], ["2", "b"]] }

/** The fates of the first requests of each type; later ones get "yes". `open 2` refuses sessions with shard 2. */
type Script = Partial<Record<TransactionRequest["type"] | `open ${number}`, Array<Fate>>>

const run = <A>(script: Script, work: (transact: Effect.Effect<unknown>) => Effect.Effect<A>) =>
  runVirtually(Effect.gen(function*() {
    const requests: Array<TransactionRequest> = []
    const sent: Array<string> = []
    let sessions = 0
    const leaderOf = (shard: number): Leader => ({
      failures: { latest: undefined },
      read: () => Effect.die("no read is expected"),
      ask: () =>
        Effect.sync(() => ({
          reply: script[`open ${shard}`] === undefined ? { status: "OPENED", session: ++sessions } : undefined,
          puts: 1,
          trouble: "no session"
        })),
      transact: Effect.fnUntraced(function*(request, deadline) {
        const fate = script[request.type]?.shift() ?? "yes"
        requests.push(request)
        sent.push(`${request.type} ${shard}`)
        yield* Effect.sleep(fate === "silent" ? Math.ceil(deadline - (yield* nowMs)) : 10)
        if (fate === "retried") return { reply: "unknown", puts: 2, trouble: "" }
        const hasFailed = fate === "refused" || fate === "silent" || fate === "lost"
        return { reply: hasFailed ? undefined : fate, puts: fate === "refused" ? 0 : 1, trouble: fate }
      })
    })
    const shards: Pick<OneShard<Refusal>, "notDone" | "repliedAt" | "sessionTimeoutMs" | "shardOf" | "unknown"> = {
      shardOf: Number,
      repliedAt: () => Infinity,
      sessionTimeoutMs,
      notDone: (_, reason) => ({ _tag: "Unavailable", message: `not done: ${reason}` }),
      unknown: (_, reason) => ({ _tag: "OutcomeUnknown", message: `unknown: ${reason}` })
    }
    const driver = yield* twoPhaseCommit({ ...shards, leaderOf } as OneShard<Refusal>)
    const told = yield* work(
      Effect.flatMap(nowMs, (start) =>
        Effect.match(driver.swap(swap, start + 1_000), {
          onSuccess: (ok) => ok,
          onFailure: ({ message }) => message
        }))
    )
    yield* Effect.sleep(60_000)
    const prepares = requests.filter((request) => request.type === "prepare")
    const slots = prepares.map(({ id, slot }) => `${id} ${slot.session}:${slot.seq}`)
    return { told, sent: sent.join(", "), prepares, slots }
  }))

const committed = "prepare 2, decide 10, commit 2, forget 10"

test.each<[Script, boolean | string, string]>([
  [{}, true, committed],
  [{ prepare: ["no"] }, false, "prepare 2"],
  [{ decide: ["no"] }, false, "prepare 2, decide 10, abort 2"],
  [{ "open 10": [] }, "not done: no session", ""],
  [{ "open 2": [] }, "not done: no session", ""],
  [{ prepare: ["refused"] }, "not done: refused", "prepare 2"],
  [{ prepare: ["silent"] }, "not done: silent", "prepare 2, abort 2"],
  [{ decide: ["refused"] }, "not done: refused", "prepare 2, decide 10, abort 2"],
  [{ decide: ["lost"] }, true, "prepare 2, decide 10, settle 10, commit 2, forget 10"],
  [{ decide: ["lost"], settle: ["fenced"] }, "not done: lost", "prepare 2, decide 10, settle 10, abort 2"],
  [{ decide: ["lost"], settle: ["refused"] }, "unknown: lost", "prepare 2, decide 10, settle 10"],
  [{ decide: ["silent"] }, "unknown: silent", "prepare 2, decide 10, settle 10, commit 2, forget 10"],
  [
    { decide: ["retried"], settle: ["unknown"] },
    "unknown: the session expired",
    "prepare 2, decide 10, settle 10, abort 2"
  ],
  [{ commit: ["lost"] }, true, "prepare 2, decide 10, commit 2"]
])("the script %j gives the expected result and requests", (script, told, sent) => {
  expect(run(script, (transact) => transact)).toMatchObject({ told, sent })
})

test("a caller that is interrupted during `decide` asks the primary shard for the outcome", () => {
  const interrupted = (transact: Effect.Effect<unknown>) =>
    Effect.flatMap(Effect.forkChild(transact), (fiber) => Effect.delay(Fiber.interrupt(fiber), 15))
  expect(run({}, interrupted).sent).toBe("prepare 2, decide 10, settle 10, commit 2, forget 10")
  expect(run({ settle: ["fenced"] }, interrupted).sent).toBe("prepare 2, decide 10, settle 10, abort 2")
})

test("a fenced transaction is retried under a new id and blocks others twice as long, until the deadline", () => {
  const { prepares, told } = run({ decide: Array<Fate>(1_000).fill("fenced") }, (transact) => transact)
  expect([told, new Set(prepares.map(({ id }) => id)).size])
    .toEqual(["not done: others change the keys all the time", 50])
  expect(prepares.slice(0, 8).map(({ timeoutMs }) => timeoutMs / prepares[0]!.timeoutMs))
    .toEqual([1, 2, 4, 8, 16, 32, 64, 64])
})

describe("Sessions", () => {
  test("are reused with the next number, until they have been idle for half of their timeout", () => {
    const pausesMs = [0, 29_000, 29_000, 30_000]
    const { slots } = run({}, (transact) => Effect.forEach(pausesMs, (ms) => Effect.delay(transact, ms)))
    expect(slots).toEqual(["10:1:1 2:1", "10:1:2 2:2", "10:1:3 2:3", "10:3:1 4:1"])
  })

  test("are never shared by transactions in flight", () => {
    const { slots } = run({}, (transact) => Effect.all([transact, transact], { concurrency: 2 }))
    expect(slots).toEqual(["10:1:1 2:1", "10:3:1 4:1"])
  })

  test.each(["prepare", "decide"] as const)(
    "that `%s` finds expired are replaced, and so are the idle ones",
    (type) => {
      const script: Script = { [type]: ["yes", "yes", "unknown"] as Array<Fate> }
      const { slots, told } = run(
        script,
        (transact) => Effect.andThen(Effect.all([transact, transact], { concurrency: 2 }), transact)
      )
      expect([told, slots.slice(2)]).toEqual([true, ["10:3:2 4:2", type === "prepare" ? "10:3:3 5:1" : "10:5:1 4:3"]])
    }
  )
})

const whole: Swap = {
  op: "swap",
  from: [["10", "x"], ["2", null]],
  to: [["10", null], ["2", "y"], ["3", "z"]],
  lives: [["2", 0], ["3", null]],
  until: [["10", 7], ["2", null]]
}

test("each shard gets its own comparisons, writes and TTLs, in ascending order", () => {
  expect([...partsOf(whole, Number)]).toStrictEqual([
    [2, { op: "swap", from: [["2", null]], to: [["2", "y"]], lives: [["2", 0]], until: [["2", null]] }],
    [3, { op: "swap", from: [], to: [["3", "z"]], lives: [["3", null]] }],
    [10, { op: "swap", from: [["10", "x"]], to: [["10", null]], until: [["10", 7]] }]
  ])
})

describe("On the wire", () => {
  test.each<TransactionRequest>([
    { type: "prepare", id: "4:2:1", slot: { session: 1, seq: 2 }, swap: whole, timeoutMs: 3 },
    { type: "decide", id: "4:2:1", swap, participants: [1, 3] },
    ...(["settle", "commit", "abort", "forget"] as const).map((type) => ({ type, id: "4:2:1" })),
    { type: "convert" }
  ])("a $type request arrives as it was sent", (request) => {
    const [name, ...rest] = transactionArguments(request, (text) => text)
    expect(transactionIn([name!.toUpperCase(), ...rest])).toStrictEqual(request)
  })

  test.each([
    "commit",
    "commit id more",
    "convert id",
    "other id",
    "prepare id 1 2",
    "prepare id 1 0 3",
    "prepare id 1 x 3",
    "prepare id 1 2 3 put k",
    "prepare id 1 2 3 delete",
    "decide id",
    "decide id 1,0",
    "decide id 1 toString k",
    "decide id 1 last k -1",
    "decide id 1 until k soon"
  ])("%j is refused as a request", (text) => {
    expect(transactionIn(text.split(" "))).toBeUndefined()
  })
})
