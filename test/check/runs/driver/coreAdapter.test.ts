import { expect, test } from "vitest"
import { coreAdapter } from "./coreAdapter.ts"
import { drive } from "../../../../check/tools/driver/campaign/drive.ts"
import { long } from "../../../support/long.ts"

const always = ["acked", "snapshotsTaken", "snapshotsInstalled", "truncations", "restarts", "lost"] as const

test.each(
  [
    ["datagrams", ["duplicated", "reordered"]],
    ["connections", ["cuts"]],
    ["calls", ["reordered"]]
  ] as const
)("random runs of the core on %s exercise every fault, and violate no rule", long, async (transport, faults) => {
  const report = await drive(coreAdapter({ transport }), { runs: 60, scenario: "none" })
  expect(report).toMatchObject({ verdict: "passed" })
  expect([...always, ...faults].filter((name) => report.summary[name] === 0)).toEqual([])
  expect(report.summary.reads?.answered).toBeGreaterThan(0)
  expect(report.summary.transfers).toBeGreaterThan(0)
})
