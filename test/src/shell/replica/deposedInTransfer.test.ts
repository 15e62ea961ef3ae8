// Goal: a leader that steps down before it has sent TimeoutNow redirects its clients in the same turn. Method: its only
// follower is cut off, a transfer begins, and CheckQuorum deposes it; the simulation checks `NobodyWaitsInVain`.
import { expect, test } from "vitest"
import { calm } from "../../../../check/runs/simulation/replicas/Network.ts"
import { planOf } from "../../../../check/runs/simulation/replicas/Plan.ts"
import { runPlan } from "../../../../check/runs/simulation/replicas/Run.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"

test.for([900, 1000, 1100, 1200])("a transfer that begins at %d ms holds no client of a deposed leader", (at) => {
  const plan = planOf(2, 1600, new Chance(1))
  const { steps, violation } = runPlan({
    ...plan,
    settings: { ...plan.settings, checkQuorum: true },
    network: calm,
    clients: 4,
    tape: [],
    faults: [
      { type: "divide", at: 800, lasts: 800, kind: "oneWay", order: [0, 1], leaderFirst: true, outward: false },
      { type: "transfer", at, lasts: 0, whom: "leader" }
    ]
  })
  expect(violation).toBeUndefined()
  expect(steps.some(({ action }) => action === "CheckQuorumAction")).toBe(true)
})
