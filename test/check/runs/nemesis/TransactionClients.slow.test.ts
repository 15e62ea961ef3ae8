// Goal: transactions stay atomic under faults. Method: a short run of real processes whose shards migrate.
import { NodeServices } from "@effect/platform-node"
import { Effect, Result } from "effect"
import { expect, test } from "vitest"
import { lockstep } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { firstWrong } from "../trace/rules.ts"
import { shardedFaults } from "../../../../check/runs/nemesis/Migrations.ts"
import { torment } from "../../../../check/runs/nemesis/Nemesis.ts"

test("cross-shard transfers keep the total balance while shards migrate and the leader is killed", async () => {
  const folder = temporaryDirectory()
  const faults = shardedFaults.slice(0, 1)
  const options = {
    servers: 3,
    seconds: 5,
    seed: 1,
    faults,
    clerks: 6,
    plain: 2,
    folder,
    program: lockstep(),
    sharded: true,
    workload: "bank" as const,
    onProgress: () => {}
  }
  const { late, linearizable, traces, transactions, wrong } = await Effect.runPromise(
    torment(options).pipe(Effect.provide(NodeServices.layer))
  )
  expect([linearizable.verdict, transactions!.verdict, wrong, late]).toEqual(["ok", "ok", [], []])
  expect(traces.map((trace) => firstWrong(Result.getOrThrow(trace)))).toEqual([undefined, undefined, undefined])
})
