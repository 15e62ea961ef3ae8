// Goal: membership changes cost clients little throughput. Method: count their writes on virtual time.
import { expect, test } from "vitest"
import { growth } from "./MembershipCost.ts"

test("64 clients keep 80 % of their writes while 3 servers become 5 and then 3 others, and none waits for an election", () => {
  const { grown, shrunk } = growth(64)
  for (const { longestMs, ratio, usualLongestMs } of [grown, shrunk]) {
    expect(ratio).toBeGreaterThanOrEqual(0.8)
    expect(longestMs).toBeLessThan(2 * usualLongestMs)
  }
})
