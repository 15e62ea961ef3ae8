// Goal: no typical mistake passes, and its finding names the method and the rule. Method: edits of two solutions.
import { expect, test } from "vitest"
import { earlyRuns, stages } from "../../../../../check/tools/driver/stages/grade.ts"
import { inExample, inOther } from "./mistakes.ts"
import { example, graded, other } from "./solutions.ts"

const cases = ([["the example", example, inExample], ["another solution", other, inOther]] as const).flatMap((
  [solution, files, mistakes]
) =>
  stages.flatMap((stage) =>
    (mistakes[stage] ?? []).map(([name, expected, ...edits]) => ({ solution, files, stage, name, expected, edits }))
  )
)

test.for(cases)("$name, in $solution: $expected", async ({ edits, expected, files, stage }) => {
  const result = await graded(files, edits, stage, earlyRuns)
  if (result.verdict !== "violated") return expect(result.verdict).toBe("violated")
  const { explanation: { handler, reason, rule }, transcript } = result.finding
  const [method, rules] = expected.split(" ")
  expect(`${handler} ${rule}: ${reason}`).toMatch(new RegExp(`^${method} (Fig\\d+\\.)?(${rules}):`))
  expect(transcript.length).toBeLessThanOrEqual(60)
})
