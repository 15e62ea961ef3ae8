// Goal: a random history is small enough for each general search alone. Method: the breadth-first search, which keeps
// the most states, gets a quarter of the campaign's memory.
import { expect, test } from "vitest"
import { campaign } from "../../../../../check/runs/histories/linearizability/campaign.ts"
import { proceduresOf } from "../../../../../check/runs/histories/linearizability/procedures.ts"

test("a history ends before its concurrent appends have too many orders", () => {
  const { breadth } = proceduresOf("kv")
  const withLessMemory = (history) => (part, budget) => breadth(history)(part, { ...budget, bytes: budget.bytes / 4 })
  // Without that limit, the last of these histories has ten concurrent appends.
  const report = campaign({ model: "kv", histories: 81, seed: 20_270_105, procedures: { withLessMemory } })
  expect(report.disagreement).toBeUndefined()
  expect(report.histories).toBe(81)
})
