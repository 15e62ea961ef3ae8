import { describe, expect, it } from "vitest"
import { Chance } from "../../../../../check/runs/simulation/rules/Chance.ts"
import { epilogues, planOf, profiles } from "../../../../../check/runs/simulation/system/Plan.ts"
import type { Epilogue, Profile, SystemPlan } from "../../../../../check/runs/simulation/system/Plan.ts"

const plansOf = (profile: Profile, rounds: number, epilogue?: Epilogue): ReadonlyArray<SystemPlan> =>
  Array.from({ length: rounds }, (_, round) => planOf(profile, round, 3, new Chance(1, round), epilogue))

describe("The plans of the level system", () => {
  it.each(epilogues)("end with the final fault that was selected: %s", (epilogue) => {
    const last = profiles.flatMap((profile) => plansOf(profile, 2, epilogue)).map(({ events }) => events.at(-1)!.type)
    expect([...new Set(last)]).toEqual([epilogue])
  })
})
