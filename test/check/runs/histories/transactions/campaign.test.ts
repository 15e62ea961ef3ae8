// Goal: the checker's verdict on every level is correct. Method: small random histories, compared with brute force.
// For more histories, run `node check/runs/histories/transactions/campaign.ts`.
import { expect, test } from "vitest"
import { checkTransactions } from "../../../../../check/tools/transactions/decide/check.ts"
import { campaign } from "../../../../../check/runs/histories/transactions/campaign.ts"
import type { CampaignOptions } from "../../../../../check/runs/histories/transactions/campaign.ts"
import { avoidsSingle } from "../../../../../check/runs/histories/transactions/names.ts"
import { long } from "../../../../support/long.ts"
import { fromNotation } from "../../../tools/transactions/historyNotation.ts"

test.each<Omit<CampaignOptions, "histories" | "seed">>([
  { workload: "append" },
  { workload: "register" },
  { workload: "register", init: 0 },
  { workload: "append", repeats: true },
  { workload: "register", init: 0, repeats: true },
  { workload: "append", casual: true },
  { workload: "register", casual: true }
])("%j: every level is decided as by brute force", long, (variant) => {
  const { disagreement, histories, illegal, ok } = campaign({ ...variant, lagging: false, histories: 400, seed: 1 })
  expect(disagreement).toBeUndefined()
  expect(ok).toBeGreaterThan(4 * histories)
  expect(illegal).toBeGreaterThan(histories / 2)
})

test("register histories with more transactions are decided as by brute force", long, () => {
  const { disagreement, illegal, ok } = campaign({
    workload: "register",
    lagging: false,
    histories: 100,
    seed: 3,
    transactions: 7
  })
  expect(disagreement).toBeUndefined()
  expect(ok).toBeGreaterThan(300)
  expect(illegal).toBeGreaterThan(100)
})

test("brute force tells a G-single from the other cycles", () => {
  expect(avoidsSingle(fromNotation("w x 1, w y 1\nw x 2, w y 2\nr x 1, r y 2"))).toBe(false)
  expect(avoidsSingle(fromNotation("r x [], append x 1\nr x [], append x 2"))).toBe(false)
  expect(avoidsSingle(fromNotation("append x 1\nr x [1], r y []\nappend y 1\nr y [1], r x []"))).toBe(true)
  expect(avoidsSingle(fromNotation("r x nil, w y 1\nr y nil, w x 1"))).toBe(true)
})

test("the campaign detects a wrong verdict, and shrinks its history to a minimal one", () => {
  const { disagreement } = campaign({
    workload: "append",
    histories: 5_000,
    seed: 2,
    check: (history, level) => {
      const result = checkTransactions(history, level)
      const isOnlyStale = level === "strict-serializable" && result.strongest === "serializable"
      return isOnlyStale ? { ...result, verdict: "ok" } : result
    }
  })
  expect(disagreement!.reason).toBe("strict-serializable: ok, and there is no order")
  expect(disagreement!.history).toHaveLength(2)
})
