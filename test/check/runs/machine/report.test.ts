import { expect, it } from "vitest"
import { Finding } from "../../../../check/runs/machine/Finding.ts"
import type { MachinePlan } from "../../../../check/runs/machine/plans.ts"
import { failureError } from "../../../../check/runs/machine/report.ts"
import { calm } from "../../../../check/runs/simulation/replicas/Network.ts"
import { planOf } from "../../../../check/runs/simulation/replicas/Plan.ts"
import { Chance } from "../../../../check/runs/simulation/rules/Chance.ts"

const plan: MachinePlan = {
  cluster: {
    ...planOf(3, 0, new Chance(1)),
    network: { ...calm, lossPercent: 10 },
    faults: [
      { type: "crash", at: 10.4, lasts: 200, whom: "leader", kind: "power", moment: "now" },
      { type: "disk", at: 20, lasts: 5, whom: 1, kind: "full", nth: 1 },
      { type: "pause", at: 90, lasts: 5, whom: 0 }
    ]
  },
  oldSteps: [],
  steps: [{ command: "go", submitter: 0, reader: undefined, pause: 50, leap: 0 }]
}

const applications = [{ command: "go", context: { index: 4, time: 7, version: 1 } }]

it("a report lists the commands, and the faults that took place", () => {
  const error = failureError("jobs", 42, { finding: new Finding("AppliedOnce", "twice"), applications, plan })
  expect(error.message.split("\n")).toEqual([
    "jobs: twice",
    "The machine passed its own checks: Lockstep may have a defect.",
    "Commands:",
    "  'go'  (index 4, time 7, version 1)",
    "Faults:",
    "  messages: 0 % late, 10 % lost, 0 % repeated",
    "  at 10 ms for 200 ms, crash: the leader",
    "  at 20 ms for 5 ms, disk failure: s2",
    "Replay with the option seed: 42"
  ])
})

it("a run that is out of virtual time is undecided", () => {
  expect(failureError("jobs", 42, { finding: new Finding("StoryEnds", ""), applications, plan }).verdict)
    .toBe("undecided")
})
