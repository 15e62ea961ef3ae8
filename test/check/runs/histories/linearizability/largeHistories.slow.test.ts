// Goal: a general search may run out of memory only on a history with very many states, and then counts as undecided.
// Method: history 80 of this seed has ten concurrent appends, and each of their orders gives another string.
import { expect, test } from "vitest"
import { campaign } from "../../../../../check/runs/histories/linearizability/campaign.ts"
import { proceduresOf } from "../../../../../check/runs/histories/linearizability/procedures.ts"

const { breadth, chosen } = proceduresOf("kv")
const run = (procedures) => campaign({ model: "kv", histories: 81, seed: 20_270_105, procedures })

const outOfMemoryOn = (key) => (history) => (part, budget) =>
  history.operation(part.rows[0]).key === key ? { verdict: "unknown", reason: "memory" } : chosen(history)(part, budget)

test("the checker decides the history, and the breadth-first search alone gives no verdict", () => {
  const { disagreement, procedures, tooLarge } = run({ chosen, breadth })
  expect(disagreement).toBeUndefined()
  expect(tooLarge).toBe(1)
  expect(procedures.chosen.ok + procedures.chosen.illegal).toBe(81)
  expect(procedures.breadth.ok + procedures.breadth.illegal).toBe(80)
})

test("a general search must not run out of memory on another history", () => {
  expect(run({ breadth: outOfMemoryOn("79") }).disagreement.reason).toBe("unknown (memory) of a small history")
})

test("the checker must not run out of memory even on that history", () => {
  expect(run({ chosen: outOfMemoryOn("80") }).disagreement.reason).toBe("unknown (memory) of a small history")
})
