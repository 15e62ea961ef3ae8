// Goal: after an edit, `explore` passes only with the proof. exploreEdits.slow.test.ts has real edits.
import { expect, test } from "vitest"
import { searchReport } from "../../../cli/common/searchReport.ts"

const reportWith = (proof, stopped) =>
  searchReport([], { search: { counterexample: undefined, visits: [] }, proof: { parts: ["raft"], ...proof } }, stopped)

test("a proved edit holds, and the report states the limits of the proof", () => {
  const { text, verdict } = reportWith({ proved: true, obstacles: [] })
  expect(verdict).toBe("holds")
  expect(text).toMatch(/the edited code \(raft\) succeeds\.[^]*only the code that it reads/)
})

test("an edit that is not proved is undecided, and the report lists the first obstacles", () => {
  const obstacles = Array.from({ length: 12 }, (_, n) => `obligation ${n + 1}`)
  const { json, text, verdict } = reportWith({ proved: false, obstacles })
  expect([verdict, json["proof"].obstacles]).toEqual(["undecided", obstacles])
  expect(text).toMatch(/fails:\n {2}obligation 1\n[^]*obligation 10\n {2}and 2 more/)
})

test("a proof that runs out of time does not blame the edit", () => {
  expect(reportWith({ proved: false, obstacles: [] }, "timeout"))
    .toMatchObject({ verdict: "undecided", text: expect.stringMatching(/^Undecided: stopped \(timeout\)/) })
})
