// Goal: one huge transaction does not make a level quadratic. Method: the steps of the checker are counted at two sizes.
import { describe, expect, test } from "vitest"
import { distinctLevels } from "../../../../../check/runs/histories/transactions/campaign.ts"
import { stepsPerKey } from "../../../../../check/runs/histories/transactions/work.ts"
import { isOfVisibility } from "../../../../../check/tools/transactions/history/levels.ts"

describe.each(["writer", "reader"] as const)("with a huge %s", (huge) => {
  test.each(distinctLevels.filter(isOfVisibility))("the steps of %s grow linearly", (level) => {
    const [few, many] = [stepsPerKey(level, huge, 500), stepsPerKey(level, huge, 4_000)]
    expect(few).toBeGreaterThan(0.5)
    expect(many).toBeLessThan(1.5 * few)
  })
})
