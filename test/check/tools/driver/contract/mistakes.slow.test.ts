// Goal: no typical mistake passes, and its finding names the method and the rule. Method: edits of two solutions.
// The same run must blame the same method after a renaming of all private methods.
import { expect, test } from "vitest"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import { earlyRuns, stages } from "../../../../../check/tools/driver/stages/grade.ts"
import { loadAdapter } from "../../../../../check/tools/driver/stages/loadAdapter.ts"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { inExample, inOther } from "./mistakes.ts"
import { example, graded, other, renamed, written } from "./solutions.ts"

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
  const { explanation: { handler, reason, rule }, saved, transcript } = result.finding
  const [method, rules] = expected.split(" ")
  expect(`${handler} ${rule}: ${reason}`).toMatch(new RegExp(`^${method} (Fig\\d+\\.)?(${rules}):`))
  expect(transcript.length).toBeLessThanOrEqual(60)
  const [solution, names] = renamed(files, edits)
  const again = await replay(await loadAdapter(written(solution), stage), saved)
  if (again.verdict !== "violated") return expect(again.verdict).toBe("violated")
  const { handler: blamed, rule: broken } = again.finding.explanation
  expect([names.get(blamed!) ?? blamed, broken]).toEqual([handler, rule])
})

const handlers = [...example["raft.ts"]!.matchAll(/\/\*\* Stage (\d): .*\n {2}private (\w+)\([^]*?\n {2}}/g)]
  .map(([text, number, method]) => ({ text, method: method!, stage: stages[Number(number) - 1]! }))

test("the example has private handlers", () => expect(handlers.length).toBeGreaterThan(0))

test.for(handlers)(
  "if only a renamed $method is a TODO, no other method is blamed",
  async ({ method, stage, text }) => {
    const head = text.split("\n", 2).join("\n")
    const empty = starterFiles(0)["raft.ts"]!.split(head)[1]!.split("\n  }")[0]
    const [files, names] = renamed(example, [text, `${head}${empty}\n  }`])
    const result = await graded(files, [], stage, 12)
    const outcome = result.verdict === "violated" ? names.get(result.finding.explanation.handler!) : result.verdict
    expect(["incomplete", method]).toContain(outcome)
  }
)
