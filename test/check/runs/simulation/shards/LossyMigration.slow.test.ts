// Goal: migrations finish promptly, and lose no write, under steady writes while 10 % of all messages are lost.
// Method: seeded simulations of two groups of three servers, on virtual time.
import { expect, test } from "vitest"
import { runNumbers } from "../../../../../check/runs/fuzz/batch.ts"
import { calm } from "../../../../../check/runs/simulation/replicas/Network.ts"
import type { Conditions } from "../../../../../check/runs/simulation/replicas/Network.ts"
import { migrate } from "./LossyMigration.ts"

const lossy: Conditions = { ...calm, delay: [0.5, 5], lossPercent: 10 }
const disorderly: Conditions = { ...lossy, slowPercent: 15, slowest: 120, repeatPercent: 10 }

test.each([
  { name: "lost", conditions: lossy, shards: 4, seeds: 20, limitMs: 5000 },
  { name: "lost, late and repeated", conditions: disorderly, shards: 1, seeds: 8, limitMs: 10_000 }
])("migrations finish within $limitMs ms while messages are $name", ({ conditions, limitMs, seeds, shards }) => {
  let eventful = 0
  let seed = 0
  for (const run of runNumbers(seeds, () => eventful >= Math.max(seeds, 0.75 * seed))) {
    seed = run + 1
    const { durationMs, lost, violation, writes, wrongKeys } = migrate(seed, conditions, shards)
    expect({ violation, wrongKeys }, `seed ${seed}`).toEqual({ violation: undefined, wrongKeys: [] })
    expect(durationMs, `seed ${seed}`).toBeLessThan(limitMs)
    if (writes > 0 && lost > 0) eventful++
  }
  // In a short migration, every writer may be waiting for a lost reply.
  expect(eventful, "runs with both writes and losses").toBeGreaterThanOrEqual(Math.max(seeds, 0.75 * seed))
}, 300_000)
