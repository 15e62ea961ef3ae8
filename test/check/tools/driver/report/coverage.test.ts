import { expect, test } from "vitest"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { emptySummary } from "../../../../../check/tools/driver/campaign/summary.ts"
import { unjudgedLines } from "../../../../../check/tools/driver/report/coverage.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { scenarios } from "../../../../../check/tools/driver/scenarios/index.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const runs = scenarios.length

test("a pass lists the scenarios that never reached their point", async () => {
  const report = await drive(exampleWith({ traits: { restart: false, transport: "calls" } }), { runs })
  expect(report).toMatchObject({ verdict: "passed", summary: { unreached: ["forgotten-vote", "duplicated-replies"] } })
  expect(textOf(report)).toContain("scenarios that never reached their point: forgotten-vote, duplicated-replies\n")
})

test("a pass lists no scenario if each has reached its point", async () => {
  const report = await drive(exampleWith(), { runs })
  expect(report).toMatchObject({ verdict: "passed", summary: { unreached: [] } })
  expect(textOf(report)).not.toContain("never reached")
})

test("untested snapshot transfer is not blamed on the trait compact if the library compacts by itself", async () => {
  const { traits } = await drive(exampleWith({ traits: { compact: false } }), { runs: 1 })
  const lineAfter = (snapshotsTaken: number): string | undefined =>
    unjudgedLines({ ...emptySummary(), snapshotsTaken }, traits).find((line) => line.startsWith("snapshot transfer"))
  expect(lineAfter(0)).toContain('"compact" is false')
  expect(lineAfter(1)).toContain("no server installed a snapshot")
})
