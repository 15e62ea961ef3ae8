// Goal: the proof's progress promises no wrong total. Method: a count of the obligations.
import { expect, test } from "vitest"
import { obligationsOf, parts } from "../../../check/models/proof/obligations/index.ts"
import { projectSources } from "../../../check/models/proof/projectSources.ts"
import { usualProofSteps } from "../../../check/suite/rows/progressText.ts"

test("the estimates of the proof's steps are within a tenth of their numbers", () => {
  const sourcesOf = (source: "spec" | "code"): ReadonlyArray<string> =>
    parts.flatMap((part) =>
      Array.from(
        obligationsOf(part, { sources: projectSources, source, wanted: () => true, read: new Set() }),
        (obligation) => obligation.source
      )
    )
  const code = sourcesOf("code")
  const both = [...sourcesOf("spec"), ...code.filter((source) => source !== "both")]
  for (const [of, { length }] of Object.entries({ code, both })) {
    expect(Math.abs(usualProofSteps[of] / length - 1), `${of}: ${length} steps`).toBeLessThan(0.1)
  }
})
