// Goal: without faults, no request under a steady load is refused or starves, and the paths that ensure it are linearizable.
// Method: whole servers on virtual time; every command of the table on every server, and a checked history.
import { expect, test } from "vitest"
import { runContention } from "./Contention.ts"
import { probes, unprobed } from "./Probes.ts"
import { runProgress } from "./Progress.ts"
import { writeCost } from "./WriteCost.ts"

const timeout = 120_000

test.each(
  [
    { load: "expiry", isSharded: false },
    { load: "hotKeys", isSharded: false },
    { load: "expiry", isSharded: true },
    { load: "transactions", isSharded: true },
    { load: "migration", isSharded: true }
  ] as const
)("every command completes under the load $load (sharded: $isSharded)", { timeout }, (plan) => {
  const { counts, failures } = runProgress({ ...plan, seed: 1 })
  expect(failures).toEqual([])
  expect(counts["probes"]).toBe(probes.length * (plan.isSharded ? 4 : 3))
  expect(counts["loadRequests"]).toBeGreaterThan(100)
  if (plan.load === "migration") expect(counts["migrations"]).toBeGreaterThan(3)
})

test("a command without a probe is found", () => {
  expect(unprobed(["get", "exec", "flushall", "lockstep.txn", "hset"])).toEqual(["hset"])
})

test.each([
  { isSharded: false, forMs: 500 },
  { isSharded: true, forMs: 2000, migrates: true }
])("the history of clients that compete for three keys is linearizable (sharded: $isSharded)", { timeout }, (plan) => {
  const { counts, violation } = runContention({ ...plan, seed: 1 })
  expect(violation).toBeUndefined()
  expect([counts["requests.refused"], counts["requests.unknown"]]).toEqual([undefined, undefined])
  for (const name of ["MGET", "MSET", "APPEND", "KEYS", "PTTL"]) expect(counts[`done.${name}`], name).toBeGreaterThan(5)
})

test.each(["library", "redis"] as const)(
  "%s clients that compete for two keys are served fairly, at one extra request and no extra entry a write",
  (kind) => {
    const { entries, requests, spread } = writeCost({ kind, clients: 8, isContended: true, writes: 100 })
    expect(requests).toBeLessThan(3.2)
    expect(entries).toBeLessThan(4.2)
    expect(spread).toBeLessThanOrEqual(1)
  }
)

test("the two-shard writes of a single client share the batches that drop their records", () => {
  const { entries, messages } = writeCost({ kind: "redis", clients: 1, isContended: false, writes: 100 })
  expect(entries).toBeCloseTo(4, 0)
  expect(messages).toBeLessThan(18.5)
})
