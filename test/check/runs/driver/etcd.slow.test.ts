// Goal: the example adapter for etcd's raft passes, and injected bugs are found. Method: build it, and drive it.
import { describe, expect, it } from "vitest"
import type { TestContext } from "vitest"
import type { Adapter } from "../../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../../check/tools/driver/adapter/spawnAdapter.ts"
import { drive } from "../../../../check/tools/driver/campaign/drive.ts"
import { checkAdapter } from "../../../../check/tools/driver/run/checkAdapter.ts"
import { findProgram } from "../../../../check/tools/support/findProgram.ts"
import type { Edit } from "../../../support/compile.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"
import { buildEtcd, etcdBugs } from "./buildEtcd.ts"

const adapterFor = ({ onTestFinished, skip }: TestContext, bug?: Edit): Adapter => {
  const adapter = spawnAdapter(buildEtcd(temporaryDirectory(), bug, skip), [])
  onTestFinished(() => adapter.close())
  return adapter
}

describe.skipIf(findProgram(["go"]) === undefined)("the adapter for etcd's raft (needs go)", () => {
  it("follows the protocol, repeats a seed, and passes runs with snapshots and restarts", async (context) => {
    const adapter = adapterFor(context)
    const { checks } = await checkAdapter(adapter)
    expect(checks.filter(({ status }) => status !== "ok")).toEqual([])
    expect(checks.map(({ name }) => name)).toEqual(expect.arrayContaining(["determinism", "reads", "transfer"]))
    const { summary, verdict } = await drive(adapter, { runs: 40 })
    expect(verdict).toBe("passed")
    for (const met of ["acked", "snapshotsInstalled", "truncations", "restarts", "duplicated"] as const) {
      expect(summary[met], met).toBeGreaterThan(0)
    }
  })

  it.for<{ bug: keyof typeof etcdBugs; rule: string; steps: number }>([
    { bug: "unsaved vote", rule: "votedFor", steps: 500 },
    { bug: "Figure 8", rule: "Fig2.L4", steps: 5000 }
  ])("is rejected with the bug $bug, and shows a loss", async ({ bug, rule, steps }, context) => {
    const adapter = adapterFor(context, etcdBugs[bug])
    for (const seed of [1, 2, 3]) {
      const report = await drive(adapter, { seed })
      if (report.verdict !== "violated") expect.unreachable(`seed ${seed}: ${report.verdict}`)
      expect(report.finding).toMatchObject({ violation: { rule }, search: { replays: true } })
      expect(report.summary.steps).toBeLessThanOrEqual(steps)
      expect(report.finding.loss?.transcript.length).toBeLessThanOrEqual(300)
    }
  })
})
