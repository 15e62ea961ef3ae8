// Goal: `/health` of a sharded server fails for a group without a leader exactly if clients may need that group.
// Method: a table of statuses.
import { expect, test } from "vitest"
import { shardedDiagnosis } from "../../../../src/shell/admin/ShardedHttp.ts"

const [led, leaderless] = [{ leader: "s1" }, { leader: null }]
const onlyFirst = { num: 2, groups: [1], holder: [1, 1] }

test.for([
  ["a group outside the configuration is ignored", { groups: { 1: led, 2: leaderless } }, undefined],
  ["a group in the configuration counts", { groups: { 1: leaderless, 2: led } }, "no leader of a group"],
  ["the controller counts", { groups: { 1: led }, controller: leaderless }, "no leader of a group"],
  ["a server without any leader may have missed a join", { groups: { 2: leaderless } }, "no leader of a group"],
  [
    "a server that knows no configuration yet ignores no group",
    { groups: { 1: led, 2: leaderless }, config: { num: 0, groups: [], holder: [0, 0] } },
    "no leader of a group"
  ]
])("%s", ([, status, outage]) => {
  expect(shardedDiagnosis.outage({ id: "s1", config: onlyFirst, ...status })?.text).toBe(outage)
})
