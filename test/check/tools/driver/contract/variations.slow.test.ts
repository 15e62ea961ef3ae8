// Goal: the check of each step raises no false alarm. Method: correct variations of a solution.
import { expect, test } from "vitest"
import type { Grade } from "../../../../../check/tools/driver/stages/grade.ts"
import { example, graded, other } from "./solutions.ts"
import { preVote, variations } from "./variations.ts"

const runs = process.env["LOCKSTEP_SWEEP"] ? 500 : 50

const verdictOf = (result: Grade): string =>
  result.verdict === "violated"
    ? result.finding.explanation.reason
    : [result.verdict, ..."summary" in result ? result.summary.unchecked ?? [] : [result.reason]].join(": ")

test.for(variations)("a solution with %s passes", async ([, ...edits]) => {
  expect(verdictOf(await graded(other, edits, "election", runs / 5))).toBe("passed")
  expect(verdictOf(await graded(other, edits, "snapshots", runs))).toBe("passed")
})

test("the example passes", async () => {
  expect(verdictOf(await graded(example, [], "snapshots", runs))).toBe("passed")
})

test("a solution with PreVote passes, and the result says what was not checked", async () => {
  expect(verdictOf(await graded(other, preVote, "snapshots", runs)))
    .toBe("passed: the election timer, and the messages of PreVote")
})
