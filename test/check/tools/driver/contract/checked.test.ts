// Goal: a finding of the check of each step is short, readable and replayable, and a pass says what it has left out.
import { expect, test } from "vitest"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import { parseSavedRun, savedRunText } from "../../../../../check/tools/driver/report/savedRun.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { grade } from "../../../../../check/tools/driver/stages/grade.ts"
import { loadAdapter } from "../../../../../check/tools/driver/stages/loadAdapter.ts"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { example, graded, other, written } from "./solutions.ts"

test("a finding names the method, the rule and the lesson, and its saved run passes after the fix", async () => {
  const mistake = ["this.vote = candidate", ""]
  const report = await graded(example, mistake, "election")
  if (report.verdict !== "violated") return expect(report.verdict).toBe("violated")
  expect(textOf(report)).toMatch(/^VIOLATED +Fig2\.RV2: .* `grantVote`, called by `receive`\n[^]*--lesson election/)
  expect(report.finding.transcript).toHaveLength(5)
  const saved = parseSavedRun(savedRunText(report.finding.saved), "run.json")
  const replayed = async (edits: ReadonlyArray<string>) =>
    replay(await loadAdapter(written(example, edits), "election"), saved)
  expect(await replayed(mistake)).toMatchObject({ finding: { explanation: report.finding.explanation } })
  expect(await replayed([])).toMatchObject({ verdict: "passed", gone: "Step" })
})

test.for(
  [
    [0, "election", "incomplete"],
    [1, "election", "passed"],
    [1, "replication", "incomplete"],
    [2, "replication", "passed"],
    [2, "persistence", "violated"],
    [3, "persistence", "passed"],
    [3, "snapshots", "incomplete"]
  ] as const
)("with %i stages solved, the stage %s is %s", async ([solved, stage, verdict]) => {
  const result = await graded(starterFiles(solved), [], stage, 12)
  expect(result.verdict).toBe(verdict)
  expect(result).not.toHaveProperty("summary.unchecked")
})

test("an exception names its method", async () => {
  expect(await graded(other, ["this.term++", "this.absent()"], "election")).toMatchObject({
    finding: { violation: { rule: "Error", reason: expect.stringMatching(/raft\.ts:\d+\), in `startElection`$/) } }
  })
})

test.for(
  [
    [
      "a new message",
      ["this.sinceBeat = 0\n", `this.sinceBeat = 0\nthis.post(this.peers[0], { type: "Hello" })\n`],
      /message/
    ],
    ["other constants", [
      "{ min: 150, max: 300 }",
      "{ least: 150, max: 300 }",
      "MS.min +",
      "MS.least +",
      "MS.min)",
      "MS.least)"
    ], /timers/]
  ] as const
)("a solution with %s passes, and says what was not checked", async ([, edits, text]) => {
  expect(await graded(other, edits, "election", 2))
    .toMatchObject({ verdict: "passed", summary: { unchecked: [expect.stringMatching(text)] } })
})

test("another adapter passes, and says that no single step was checked", async () => {
  const report = await grade(exampleWith(), "election", { runs: 2 })
  expect(report.verdict === "passed" && textOf(report)).toMatch(/Not judged:\n {2}single steps/)
})
