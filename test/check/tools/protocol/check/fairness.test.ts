import { expect, test } from "vitest"
import { fairnessDoubts } from "../../../../../check/tools/protocol/check/fairness.ts"
import { Watch } from "../../../../../check/tools/protocol/finding/index.ts"
import { sectionsOf } from "../../../../../check/tools/protocol/spec/config.ts"
import { Definitions } from "../../../../../check/tools/protocol/spec/Definitions.ts"
import type { Model } from "../../../../../check/tools/protocol/spec/Model.ts"
import type { TlcReport } from "../../../../../check/tools/tlc/Report.ts"

const module = "---- MODULE M ----\nJump == x' = 1\nSpec == Init /\\ [][Next]_x /\\ WF_x(Jump)\n===="
const model = { sections: sectionsOf("SPECIFICATION Spec"), definitions: new Definitions([module]) } as Model
const report: TlcReport = {
  outcome: "ok",
  liveness: true,
  distinct: 1,
  generated: 1,
  depth: 1,
  printed: [],
  coverage: []
}

test.for(["stopped", "error", undefined] as const)(
  "a search for a fair behaviour that ends as %s leaves a doubt",
  async (outcome) => {
    const watch = new Watch({ signal: AbortSignal.abort() })
    expect(await fairnessDoubts(report, model, async () => outcome && { ...report, outcome }, watch))
      .toEqual([{ reason: expect.stringContaining("did not finish"), limit: "signal" }])
  }
)
