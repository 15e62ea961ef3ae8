// Goal: the example adapter for etcd's raft passes, and bugs in the library show. Method: build it, and drive it.
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import type { TestContext } from "vitest"
import { isOffline } from "../../../../check/runs/conformance/campaign/build.ts"
import type { Mistake } from "../../../../check/runs/conformance/campaign/injectedBugs.ts"
import { buildEtcd, figure8, unsavedVote } from "./buildEtcd.ts"
import type { Adapter } from "../../../../check/tools/driver/adapter/Adapter.ts"
import { spawnAdapter } from "../../../../check/tools/driver/adapter/spawnAdapter.ts"
import { drive } from "../../../../check/tools/driver/campaign/drive.ts"
import { checkAdapter } from "../../../../check/tools/driver/run/checkAdapter.ts"
import { findProgram } from "../../../../check/tools/support/findProgram.ts"

const adapterFor = ({ onTestFinished, skip }: TestContext, bug?: Mistake): Adapter => {
  const directory = mkdtempSync(join(tmpdir(), "lockstep-etcd-"))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  try {
    const adapter = spawnAdapter(buildEtcd(directory, bug), [])
    onTestFinished(() => adapter.close())
    return adapter
  } catch (error) {
    if (isOffline(error)) skip("the module of etcd's raft can't be downloaded")
    throw error
  }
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

  it.for([
    { bug: unsavedVote, rule: "votedFor", steps: 500 },
    { bug: figure8, rule: "Fig2.L4", steps: 5000 }
  ])("is rejected with the bug $bug.name, and shows a loss", async ({ bug, rule, steps }, context) => {
    const adapter = adapterFor(context, bug)
    for (const seed of [1, 2, 3]) {
      const report = await drive(adapter, { seed })
      if (report.verdict !== "violated") expect.unreachable(`seed ${seed}: ${report.verdict}`)
      expect(report.finding).toMatchObject({ violation: { rule }, search: { replays: true } })
      expect(report.summary.steps).toBeLessThanOrEqual(steps)
      expect(report.finding.loss?.transcript.length).toBeLessThanOrEqual(300)
    }
  })
})
