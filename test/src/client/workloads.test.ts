// Goal: the transaction workloads detect broken isolation, and pass correct transactions. Method: the workloads of the
// nemesis on virtual time, also with clients that take no locks or omit the fencing token.
import * as Clock from "effect/Clock"
import { Effect, Exit, Fiber } from "effect"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { makeClerk } from "../../../src/client/Clerk.ts"
import type { Clerk } from "../../../src/client/Clerk.ts"
import { decideLinearizability } from "../../../check/tools/linearizability/check/check.ts"
import { History } from "../../../check/tools/linearizability/history/History.ts"
import { kv } from "../../../check/tools/linearizability/models/kv.ts"
import { temporaryDirectory } from "../../support/temporary.ts"
import { onVirtualTime } from "./ScriptedServers.ts"
import { ShardedServers } from "./ShardedServers.ts"
import { Random } from "../../../check/tools/support/Random.ts"
import { byClerk } from "../../../check/runs/nemesis/redisTransactions.ts"
import { LockHolders } from "../../../check/runs/nemesis/LockHolders.ts"
import { TransactionClients } from "../../../check/runs/nemesis/TransactionClients.ts"
import { workloads } from "../../../check/runs/nemesis/workloads.ts"
import type { WorkloadName } from "../../../check/runs/nemesis/workloads.ts"

const newFolder = () => {
  const folder = temporaryDirectory()
  return folder
}

/** What eight clients find out in three seconds. */
const run = (name: WorkloadName, transactBy: (clerk: Clerk) => ReturnType<typeof byClerk>) => {
  const servers = new ShardedServers()
  servers.looks = true
  servers.convert()
  const exit = onVirtualTime(
    servers,
    Effect.gen(function*() {
      const clock = yield* Clock.Clock
      const random = new Random(1)
      const clients = yield* Effect.forEach(Array.from({ length: 8 }), () => Effect.map(makeClerk(), transactBy))
      const transactors = new TransactionClients({
        clients,
        patient: transactBy(yield* makeClerk()),
        workload: workloads[name](random),
        random,
        now: () => 1000 * clock.currentTimeMillisUnsafe()
      })
      const working = yield* Effect.forkChild(transactors.work)
      yield* Effect.sleep(3_000)
      transactors.finish()
      yield* Fiber.join(working)
      return { transactors, isRead: (yield* Effect.all(transactors.lastReads())).every((isRead) => isRead) }
    })
  )
  if (!Exit.isSuccess(exit)) throw new Error(String(exit.cause))
  const { isRead, transactors } = exit.value
  const file = join(newFolder(), "transactions.jsonl")
  const judged = transactors.judge(file)
  expect(readFileSync(file, "utf8").trim().split("\n")).toHaveLength(transactors.events.length)
  const { verdict } = decideLinearizability(History.of(transactors.history), kv)
  return { isRead, judged, linearizable: verdict, answered: transactors.answered, complaints: transactors.complaints }
}

/** Changes one key after the other. */
const withoutLocks = ({ execute, get }: Clerk) =>
  byClerk({
    get,
    execute: Effect.fnUntraced(function*(operation, patience) {
      if (operation.op !== "swap") return yield* execute(operation, patience)
      const from = new Map(operation.from)
      for (const [key, to] of operation.to)
        if (!(yield* execute({ op: "cas", key, from: from.get(key)!, to }, patience))) return false
      return true
    })
  })

describe.each(["append", "bank"] as const)("%s", (name) => {
  test("passes with correct transactions", () => {
    const { answered, judged, ...found } = run(name, byClerk)
    expect([judged.verdict, judged.anomalies, found]).toEqual(["ok", [], {
      isRead: true,
      linearizable: "ok",
      complaints: []
    }])
    expect(answered).toBeGreaterThan(40)
  })

  test("finds anomalies with clients that take no locks", () => {
    const { complaints, judged } = run(name, withoutLocks)
    expect([judged.verdict, judged.anomalies.length > 0]).toEqual(["illegal", true])
    if (name === "bank")
      expect(complaints[0]).toMatch(/^line \d+ of the transactions: the accounts sum to \d+, not 600$/)
  })
})

test.each(["append", "bank", "lock"] as const)(
  "%s: a first transaction with a long timeout measures the latency, which sets the clients' timeout",
  async (name) => {
    let time = 0
    const told: Array<number> = []
    const transactors: TransactionClients = new TransactionClients({
      clients: [(_, patience) =>
        Effect.sync(() => {
          told.push(patience)
          transactors.finish()
          return { type: "none" }
        })],
      patient: ({ change, keys }) =>
        Effect.sync(() => {
          time += 1_000_000
          const values = new Map(keys.map((key) => [key, null]))
          return { type: "committed", values, changes: change(values) }
        }),
      workload: workloads[name](new Random(1)),
      random: new Random(1),
      now: () => time
    })
    await Effect.runPromise(transactors.work)
    expect(told).toHaveLength(1)
    expect(told[0]).toBeGreaterThan(1_000)
  }
)

describe("lock", () => {
  const holdersWith = (tokens: boolean, pauses?: number) => {
    const holders = new LockHolders(new Random(2), tokens, pauses)
    return { holders, ...run("lock", holders.kinds.clerk) }
  }

  test("holders that pause beyond their lease are fenced, and the history is valid", () => {
    const { answered, complaints, holders, isRead, judged, linearizable } = holdersWith(true)
    expect([judged.verdict, linearizable, isRead, complaints]).toEqual(["ok", "ok", true, []])
    expect([answered > 40, holders.refused > 0]).toEqual([true, true])
  })

  test("writes without a fencing token overwrite those of newer holders, and the check detects it", () => {
    const { complaints, judged, linearizable } = holdersWith(false, 10)
    expect([judged.verdict, linearizable]).toEqual(["illegal", "illegal"])
    expect(complaints[0]).toMatch(
      /^line \d+ of the transactions: lock\d\.\d+ was written with token \d+ after token \d+$/
    )
  })
})
