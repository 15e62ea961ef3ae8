// Goal: the leader's decision covers what the model leaves out: requests outside the log, and the time of a rehearsal.
import { expect, test } from "vitest"
import { Director } from "../../../../src/replica/versions/Director.ts"
import type { Rehearsal } from "../../../../src/replica/versions/reports.ts"

const members = ["s1", "s2"]
const quiet = { lastIndex: 7, waiting: 0 }
const migrated: Rehearsal = { type: "migrated", digests: ["a"] }

/** A leader that has asked for index 7 at time 0. */
const asking = (own: () => Rehearsal): Director => {
  const rehearser = { follow: () => {}, progress: () => ({ changed: 5, applied: 7 }), at: own }
  const director = new Director("s1", rehearser, true)
  director.step({}, members, quiet, 0)
  return director
}

test("the upgrade waits for a request that is not in the log yet", () => {
  const director = asking(() => migrated)
  expect(director.step({ s2: migrated }, members, { ...quiet, waiting: 1 }, 10)).toBe(false)
  expect(director.step({ s2: migrated }, members, quiet, 20)).toBe(true)
})

test("a large state gives the members twice the leader's own time, and two seconds", () => {
  let own: Rehearsal = { type: "pending" }
  const director = asking(() => own)
  const obstacleAt = (time: number): string | undefined => (director.step({}, members, quiet, time), director.obstacle)
  expect(obstacleAt(4000)).toBeUndefined()
  own = migrated
  expect([5000, 12_000, 12_001].map(obstacleAt))
    .toEqual([undefined, undefined, "s2 did not rehearse the migration in time"])
})
