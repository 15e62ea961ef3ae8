import { expect, test } from "vitest"
import { countsText } from "../../../check/suite/rows/countsText.ts"

test("a row shows the named counters in plain words, and a missing counter as 0", () => {
  expect(countsText({ leaderChanges: 1204, unknown: 3, kills: 9 }, ["leaderChanges", "unknown", "powerCuts"]))
    .toBe("leader changes 1,204, unknown outcomes 3, power cuts 0")
})
