// Goal: `check --require-tlc` runs the labs on replicas with every combination of PreVote and CheckQuorum.
import { expect, test } from "vitest"
import { labs } from "../../../check/runs/labs/run.ts"
import { secondSeed } from "../../../check/suite/rows/labs.ts"

test("the labs on replicas share the seeds 2 to 4, and no other lab gets a second seed", () => {
  const seeds = (isOnReplicas: boolean) =>
    new Set(labs.filter(({ kind }) => (kind === "replicas") === isOnReplicas).map((lab) => secondSeed(lab, 1)))
  expect(seeds(true)).toEqual(new Set([undefined, 2, 3, 4]))
  expect(seeds(false)).toEqual(new Set([undefined]))
})

test("HR-6 and PF-25 run with and without PreVote", () => {
  expect(labs.filter(({ id }) => ["HR-6", "PF-25"].includes(id)).map((lab) => secondSeed(lab, 1))).toEqual([2, 2])
})
