// Goal: a follower catches up over a slow link at a bounded cost. Method: real replicas and send queues, on virtual time.
import { expect, test } from "vitest"
import { long } from "../../../../support/long.ts"
import { runSlowLinks, slowLinkGates } from "./SlowLinks.ts"

test("held bytes stay bounded, and a follower receives at most twice its gap", long, () => {
  const first = Number(process.env["LOCKSTEP_SEED"] ?? 1)
  const reached = new Set<string>()
  for (let seed = first; seed < first + 8; seed++)
    expect(runSlowLinks(seed, (what) => reached.add(what)), `seed ${seed}`).toBeUndefined()
  expect(slowLinkGates.filter((gate) => !reached.has(gate))).toEqual([])
})
