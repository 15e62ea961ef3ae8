// Goal: the longest lease that a server accepts is one that the theorem covers.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { safeLease } from "../../../../../src/shell/Configuration.ts"
import { read } from "../edited.ts"

test("safeLease satisfies LeaseIsShort", async () => {
  const module = read("spec/proof/Leases.tla")
  expect(module).toContain("Nanoseconds(ticks) == 100000 * ticks\n")
  expect(module).toContain("Nanoseconds(Settings.lease + 1) <= ElectionTimeout - 2 * Drift\n")
  await fc.assert(fc.property(fc.integer({ min: 1, max: 60_000 }), fc.nat(50_000), (timeoutMs, driftMicroseconds) => {
    const lease = Math.round(10 * safeLease(timeoutMs, driftMicroseconds / 1000))
    if (lease > 0) expect(100_000 * (lease + 1)).toBeLessThanOrEqual(1e6 * timeoutMs - 2000 * driftMicroseconds)
  }))
  expect(safeLease(300)).toBe(293.9)
})
