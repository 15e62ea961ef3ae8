// Goal: reads are as fresh as their mode promises under faulty clocks, and the simulation detects a stale read.
// Method: a partitioned leader that clients still reach, with various clocks; and a run in which wall clocks jump.
import * as Effect from "effect/Effect"
import { describe, expect, it } from "vitest"
import type { ReadMode } from "../../../../../src/client/ReadMode.ts"
import { figure2 } from "../../../../../src/raft/Server.ts"
import { readConfiguration } from "../../../../../src/shell/Configuration.ts"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { Clock } from "../../../../../check/runs/simulation/rules/Clock.ts"
import { Choices } from "../../../../../check/runs/simulation/replicas/Choices.ts"
import { MachineClock, speeds, withLeases } from "../../../../../check/runs/simulation/replicas/SimulatedClocks.ts"
import { planOf } from "../../../../../check/runs/simulation/replicas/Plan.ts"
import type { Plan } from "../../../../../check/runs/simulation/replicas/Plan.ts"
import { configurationOf, runPlan } from "../../../../../check/runs/simulation/replicas/Run.ts"
import { weathers } from "../../../../../check/runs/simulation/replicas/Weather.ts"
import { World } from "../../../../../check/runs/simulation/replicas/World.ts"
import { long } from "../../../../support/long.ts"

const plan = (seed: number, weather: string): Plan => {
  const chance = new Chance(seed)
  return withLeases(planOf(3, 1500, chance, weathers.filter(({ name }) => name === weather)), chance)
}
const { lease } = plan(1, "clocks").settings as { readonly lease: number }

describe("A machine's clock", () => {
  it("fires each timer when its own reading is due, also after a change of rate or a jump", () => {
    const time = new Clock()
    const clock = new MachineClock(time, 2)
    const woken: Array<readonly [now: number, shown: number]> = []
    const pass = (milliseconds: number) => {
      const end = time.now + milliseconds
      time.after(milliseconds, () => {})
      for (let due = time.next(); due !== undefined; due = time.next()) {
        time.now = due.time
        due.happen()
        if (time.now >= end) return
      }
    }
    for (const ms of [100, 300, 500]) clock.after(ms, () => woken.push([time.now, clock.now]))
    const prevent = clock.after(400, () => woken.push([-1, -1]))
    pass(60)
    clock.run(0)
    pass(1000)
    prevent()
    clock.run()
    clock.skip(150)
    pass(15)
    clock.run(0.5)
    pass(500)
    expect(woken).toEqual([[50, 100], [1075, 300], [1475, 500]])
    expect([clock.now, clock.lived]).toEqual([550, 400])
  })
})

/** A leader hears nobody any more, and one client asks it on and on while another goes to the others; what was violated. */
const cutOff = (seed: number, mode: ReadMode, lease: number, speed = speeds[2]!) => {
  const settings = { ...figure2, preVote: true, checkQuorum: true, lease }
  const configuration = { ...configurationOf({ ...plan(1, "clocks"), settings }), maxRaftStateBytes: -1 }
  const world = new World({ configuration, choices: new Choices([]), chance: new Chance(seed), speeds })
  return world.run(() =>
    Effect.gen(function*() {
      // The slowest clock is the one whose lease lasts longest.
      const leader = yield* world.leader
      if (leader !== "s3") yield* world.within(leader, world.program(leader)!.transfer("s3"))
      yield* world.until(() => world.leading === "s3")
      yield* Effect.flatMap(world.clerk(), (clerk) => clerk.put("k", "old"))
      const [reader, writer] = [yield* world.clerk({ patience: 300 }), yield* world.clerk({ patience: 300 })]
      yield* reader.get("k", { read: mode })
      world.troubleClock("s3", { kind: "speed", speed, asleep: false, alone: true })
      const end = world.simulator.now + 700
      const asks = (work: Effect.Effect<unknown, unknown>) =>
        Effect.whileLoop({
          while: () => world.simulator.now < end,
          body: () => Effect.andThen(Effect.ignore(work), Effect.sleep(3)),
          step: () => {}
        })
      yield* Effect.all([asks(reader.get("k", { read: mode })), asks(writer.put("k", "new"))], {
        concurrency: "unbounded"
      })
    }), 10_000)
}

const seeds = Array.from({ length: 12 }, (_, n) => n + 1)
const stopped = 0

describe("A partitioned leader that clients still reach", () => {
  it("has a lease that is as long as a cluster file allows", () => {
    const configuration = configurationOf(plan(1, "clocks"))
    expect(readConfiguration(configuration)._tag).toBe("Success")
    expect(readConfiguration({ ...configuration, settings: { ...configuration.settings, lease: lease + 1 } })._tag)
      .toBe("Failure")
  })
  it("serves no stale read while clocks stay within clockDrift, unless its lease is too long", long, () => {
    for (const seed of seeds) expect(cutOff(seed, "lease", lease)).toBeUndefined()
    const found = seeds.map((seed) => cutOff(seed, "lease", 2 * lease)?.property)
    expect(found).toContain("ReadsAreFresh")
  })
  it("serves stale reads when its clock stops, but only in the mode lease", () => {
    expect(cutOff(1, "lease", lease, stopped)?.property).toBe("ReadsAreFresh")
    for (const mode of ["linearizable", "follower"] as const) expect(cutOff(1, mode, lease, stopped)).toBeUndefined()
  })
})

it("A jump of the wall clock changes neither the steps nor the history", long, () => {
  const steps = (by: number) => {
    const faults = [200, 500, 900].map((at, n) =>
      ({ at, lasts: 100, type: "clock", whom: n, trouble: { kind: "day", by: n === 1 ? -by : by } }) as const
    )
    const { history, steps, violation } = runPlan({ ...plan(3, "partitions"), faults })
    expect(violation).toBeUndefined()
    return JSON.stringify([history, steps])
  }
  expect(steps(1e9)).toBe(steps(0))
})
