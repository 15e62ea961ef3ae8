// Goal: before `admin replace` changes anything, it tells the operator what the group needs for a quorum.
// Method: made-up statuses of groups with healthy servers, unreachable servers and lost disks.
import { expect, test } from "vitest"
import type { Found } from "../../cli/admin/discovery.ts"
import { replacementBlocker, quorumLossAdvice } from "../../cli/admin/replacementQuorum.ts"
import { blank } from "../../src/shell/admin/AwaitingAdmission.ts"

type Health = "well" | "lost" | "away"

/** `isLed`: by the first one that is well. */
const groupOf = (health: Readonly<Record<string, Health>>, isLed = true): Found => {
  const configuration = { voters: [Object.keys(health)], learners: [] }
  const servers = Object.entries(health).map(([id, how]) =>
    how === "away"
      ? { id, unreachable: "connect ECONNREFUSED" }
      : { id, answer: { ...blank, id, ...how === "lost" ? { waitsFor: [] } : { configuration } } }
  )
  const leader = servers.find((one) => health[one.id] === "well")
  return {
    servers,
    configuration,
    ...isLed && leader !== undefined && "answer" in leader ? { leader: leader.answer } : {}
  }
}

test.each<readonly [health: Readonly<Record<string, Health>>, need: string | undefined]>([
  [{ s1: "well", s2: "well", s3: "well" }, undefined],
  [{ s1: "well", s3: "well" }, undefined],
  [{ s1: "well", s2: "well", s3: "away" }, "start s3"],
  [{ s1: "lost", s2: "well", s3: "well" }, "start s1"],
  [{ s1: "well", s2: "well" }, "lockstep admin remove s2 --group 1, and add it again afterwards"],
  [{ s2: "well" }, "add another server to it"]
])("with the voters %j, replacing s2 needs a majority without s2", (health, need) => {
  expect(replacementBlocker("s2", "1", groupOf(health)))
    .toBe(
      need === undefined
        ? undefined
        : `s2 is still a voter in that group, and the other voters are no majority without it; first ${need}`
    )
})

test.each<readonly [health: Readonly<Record<string, Health>>, way: string | undefined]>([
  [{ s1: "well", s2: "lost", s3: "well" }, undefined],
  [{ s1: "well", s2: "lost", s3: "away" }, undefined],
  [{ s1: "well", s2: "away" }, undefined],
  [
    { s1: "well", s2: "lost" },
    "s1, s2 have lost their disks to form a quorum for the replacement; stop s1, and make it the only voter: lockstep admin alone s1 --data DIR --group 1"
  ],
  [
    { s1: "well", s2: "lost", s3: "lost" },
    "s1, s2, s3 have lost their disks to form a quorum for the replacement; restore a backup: lockstep restore"
  ]
])("with the voters %j and no leader, recovery is advised only if too many disks are lost", (health, way) => {
  expect(quorumLossAdvice("1", groupOf(health, false))).toBe(way === undefined ? undefined : `too many of ${way}`)
  expect(quorumLossAdvice("1", groupOf(health))).toBeUndefined()
})
