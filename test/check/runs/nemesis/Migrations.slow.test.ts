// Goal: shards that migrate during faults stay linearizable, and a run reports whether any migrated under load.
// Method: a short run of real processes, and its report with the requests to migrating shards removed.
import { NodeServices } from "@effect/platform-node"
import { Effect, Result } from "effect"
import { expect, test } from "vitest"
import type { GroupStatus, ShardedStatus } from "../../../../src/shell/admin/ShardedHttp.ts"
import { lockstep } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { firstWrong } from "../trace/rules.ts"
import { shardedFaults } from "../../../../check/runs/nemesis/Migrations.ts"
import { torment } from "../../../../check/runs/nemesis/Nemesis.ts"
import { reportOf } from "../../../../check/runs/nemesis/Report.ts"
import { ShardTimeline } from "../../../../check/runs/nemesis/ShardTimeline.ts"

test.each([["the leader is killed", "kill-leader"], ["a server loses its disk", "wipe"]])(
  "shards that migrate while %s lose no write, and every group's trace is valid",
  async (_, name) => {
    const folder = temporaryDirectory()
    const faults = shardedFaults.filter((fault) => fault.name === name)
    const options = {
      servers: 3,
      seconds: 5,
      seed: 1,
      faults,
      clerks: 6,
      plain: 1,
      folder,
      program: lockstep(),
      sharded: true,
      onProgress: () => {}
    }
    const run = await Effect.runPromise(torment(options).pipe(Effect.provide(NodeServices.layer)))
    expect(run.traces.map((trace) => firstWrong(Result.getOrThrow(trace)))).toEqual([undefined, undefined, undefined])
    const { migrations, violations } = reportOf(run, "not asked", faults, 5)
    expect([violations, run.late, migrations!.all >= 1]).toEqual([[], [], true])
    const idle = { ...run.sharing!, migrations: run.sharing!.migrations.map((one) => ({ ...one, met: 0 })) }
    expect(reportOf({ ...run, sharing: idle }, "not asked", faults, 5).gaps).toContain("no migration was under load")
  }
)

test("a shard's timeline shows which group served it, and ignores outdated status reports", () => {
  const course = new ShardTimeline(1)
  const see = (time: number, group: number, config: number, lastApplied: number, has: ReadonlyArray<number>) =>
    course.see(time, { groups: { [group]: { config, lastApplied, has } as GroupStatus } } as unknown as ShardedStatus)
  see(10, 1, 1, 5, [1])
  see(20, 1, 2, 7, [])
  see(25, 1, 1, 6, [1])
  see(30, 2, 2, 4, [1])
  see(40, 2, 2, 5, [])
  see(45, 2, 2, 5, [1])
  expect(course.bars(0, 50).map(({ from, label, to }) => [label, from, to])).toEqual([
    ["group 1", 10, 20],
    ["group 2", 30, 50]
  ])
})
