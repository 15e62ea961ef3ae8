// Goal: each run of the served system replays, and a batch reports what it lacks. `lockstep check` runs a whole batch.
// Mutation testing uses this file to kill mutants, so it has only runs of the unchanged code.
import * as net from "node:net"
import { describe, expect, it } from "vitest"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { fuzzSystem } from "../../../../../check/runs/simulation/system/Fuzz.ts"
import { gates, missedGates } from "../../../../../check/runs/simulation/system/EventCoverage.ts"
import { planOf } from "../../../../../check/runs/simulation/system/Plan.ts"
import { runSystemPlan } from "../../../../../check/runs/simulation/system/Run.ts"
import type { SystemRun } from "../../../../../check/runs/simulation/system/Run.ts"

describe("The whole system in a simulation", () => {
  it("gives the same run for the same seed, and leaves the process as it was", { timeout: 300_000 }, async () => {
    const replaced = () => [net.connect, net.createServer, setTimeout, clearTimeout, queueMicrotask]
    const before = replaced()
    const runs: Array<SystemRun> = []
    const onRun = (run: SystemRun): number => runs.push(run)
    for (const seed of [2, 3, 2]) await fuzzSystem({ servers: 1, runs: 1, seed, profile: "faults", onRun })
    expect(runs[0]!.history.length).toBeGreaterThan(20)
    expect(runs[2]).toEqual(runs[0])
    expect(runs[1]!.history).not.toEqual(runs[0]!.history)
    expect(replaced()).toEqual(before)
  })

  it("goes on after an undecided run, and is undecided in the end", { timeout: 300_000 }, async () => {
    const options = { servers: 1, runs: 2, seed: 3, profile: "stall", searchBytes: 1 } as const
    const { failure, richness, runs } = await fuzzSystem(options)
    expect([runs, richness["undecidedRuns"]]).toEqual([2, 2])
    expect(failure).toMatchObject({ property: "LinearizabilityUndecided", path: "0" })
    expect(failure?.detail).toContain("in 2 of 2 runs")
  })

  it.each(
    [
      ["counts the keys only after the last slow upload has taken effect", "pressure", 25, 1, 466],
      ["lets a group join again after both have left at once", "faults", 0, 20_270_101, 1],
      ["allows for a slow clock at a server that measures a dead group's silence", "outage", 139, 1, 2519],
      ["delivers the reset of a closed connection although its sender has died", "faults", 148, 1, 2665],
      ["gives each command of a pipeline its own timeout while a leader is paused", "watch", 0, 1, 0]
    ] as const
  )("%s", (_, profile, round, seed, run) => {
    expect(runSystemPlan(planOf(profile, round, 3, new Chance(seed, run))).violation).toBeUndefined()
  })

  it("names each coverage gate that a batch has missed", () => {
    const plenty = Object.fromEntries(gates.map((name) => [name, 1]))
    expect(missedGates({ ...plenty, restores: 0 })).toEqual(["restores"])
    expect(missedGates({})).toEqual(gates)
  })
})
