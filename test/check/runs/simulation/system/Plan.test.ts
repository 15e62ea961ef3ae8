import { describe, expect, it } from "vitest"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { epilogues, planOf, profiles } from "../../../../../check/runs/simulation/system/Plan.ts"
import type { Epilogue, Profile, SystemPlan } from "../../../../../check/runs/simulation/system/Plan.ts"

const plansOf = (profile: Profile, rounds: number, epilogue?: Epilogue): ReadonlyArray<SystemPlan> =>
  Array.from({ length: rounds }, (_, round) => planOf(profile, round, 3, new Chance(1, round), epilogue))

const typesOf = (plans: ReadonlyArray<SystemPlan>): ReadonlySet<string> =>
  new Set(plans.flatMap(({ events }) => events.map(({ type }) => type)))

describe("The plans of the level system", () => {
  it.each(profiles)("start with the lock protocol only in conversion: %s", (profile) => {
    const starts = new Set(plansOf(profile, 40).map(({ isConverted }) => isConverted))
    expect([...starts]).toEqual([profile !== "conversion"])
  })

  it("give the lock protocol every event of a sharded cluster, except an outage and those about origins", () => {
    const withLocks = plansOf("conversion", 120)
    expect(withLocks.filter(({ shards }) => shards === 0)).toEqual([])
    const sharded = profiles.flatMap((profile) => plansOf(profile, 12)).filter(({ shards }) => shards > 0)
    expect([...typesOf(sharded).difference(typesOf(withLocks))]).toEqual(["outage", "edit", "stray"])
  })

  it.each(epilogues)("end with the final fault that was selected: %s", (epilogue) => {
    const last = profiles.flatMap((profile) => plansOf(profile, 2, epilogue)).map(({ events }) => events.at(-1)!.type)
    expect([...new Set(last)]).toEqual([epilogue])
  })
})
