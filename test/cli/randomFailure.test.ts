// Goal: of the random runs of `explore`, only a violation counts as a failure. exploreEdits.slow.test.ts has real
// edits.
import { expect, test } from "vitest"
import { searchGivenUp } from "../../check/runs/fuzz/Run.ts"
import { randomFailure } from "../../cli/common/randomFailure.ts"
import { searchReport } from "../../cli/common/searchReport.ts"

const { signal } = new AbortController()
const after = (failure) => randomFailure(signal, async () => ({ failure }))
const nothingFound = { counterexample: undefined, visits: [] }

test.for([undefined, searchGivenUp, { property: "Richness", detail: "too few elections" }])(
  "%j is no failure",
  async (failure) => expect(await after(failure)).toBeUndefined()
)

test("rules that throw before a run are left to the search", async () => {
  expect(await randomFailure(signal, () => Promise.reject(new Error("boom")))).toBeUndefined()
})

test.for([
  ["LogMatching", "A random run violates LogMatching."],
  ["Exception", "A random run throws Error: boom."]
])("%s is a violation, even if the search then runs out of time", async ([property, sentence]) => {
  const random = await after({ property, detail: "Error: boom" })
  const { json, text, verdict } = searchReport([], { search: nothingFound, random }, "timeout")
  expect(verdict).toBe("violated")
  expect(text.split("\n").slice(0, 2)).toEqual([sentence, "To see the run: lockstep fuzz --runs 200"])
  expect(json["random"]).toMatchObject({ property })
})

test.for([undefined, "timeout"])("a search that finds nothing does not call an edit safe (stopped: %s)", (stopped) => {
  expect(searchReport([], { search: nothingFound }, stopped).text.replaceAll("\n", " "))
    .toMatch(/does not show that the edit is safe.* lockstep fuzz.* lockstep prove\.$/)
})
