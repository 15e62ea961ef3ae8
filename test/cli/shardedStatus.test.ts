// Goal: `admin status` names each unavailable group and its members. Method: made-up statuses of two groups.
import { expect, test } from "vitest"
import { sharedStatusOf } from "../../cli/admin/shardedStatus.ts"
import { replicaProblems } from "../../src/shell/monitoring/Health.ts"
import type { GroupStatus, ShardedStatus } from "../../src/shell/admin/ShardedHttp.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import { processStatus, status } from "./statusReplies.ts"

const sharing: Sharding = { shards: 2, groups: new Map([[1, ["s1"]], [2, ["s2", "s3"]]]), controller: ["s1"] }

/** `s1` leads the controller and the first group; `s4` is what is left of the second one, which has other members by now. */
const said = (
  groups: ReadonlyArray<number>,
  { awaits = [], has = [] }: Partial<Pick<GroupStatus, "awaits" | "has">>
): ReadonlyArray<{ id: string; answer: ShardedStatus }> => {
  const config = { num: 3, groups, holder: [1, groups.at(-1) ?? 1] }
  const left = {
    ...status,
    id: "s4",
    role: "follower",
    leader: null,
    configuration: { voters: [["s4", "s5"]], learners: [] }
  } as const
  return [
    {
      id: "s1",
      answer: {
        ...processStatus,
        id: "s1",
        config,
        controller: status,
        groups: { 1: { ...status, config: 3, has, awaits, hands: [] } }
      }
    },
    {
      id: "s4",
      answer: {
        ...processStatus,
        id: "s4",
        config,
        groups: { 2: { ...left, config: 2, has: [2], awaits: [], hands: [] } }
      }
    }
  ]
}

test("a group that is down is listed with its current members", () => {
  const { text, works } = sharedStatusOf(said([1, 2], { has: [1] }), sharing)
  expect(text).toMatch(/^2 +s4 s5 +-$/m)
  expect([works, text.split("\n").at(-1)]).toEqual([false, "group 2: unavailable: no leader"])
})

test("a shard that two groups serve, and a group that refuses its shards, make the cluster unavailable", () => {
  const [first] = said([1], { has: [1, 2] })
  const withSecond = (more: Partial<GroupStatus>) => {
    const groups = { ...first!.answer.groups, 2: { ...status, config: 1, has: [], awaits: [], hands: [], ...more } }
    const { text, works } = sharedStatusOf([{ id: "s1", answer: { ...first!.answer, groups } }], sharing)
    return [works, text.split("\n").at(-1)]
  }
  expect(withSecond({})[0]).toBe(true)
  expect(withSecond({ has: [2] })).toEqual([false, expect.stringMatching(/^more than one group serves shard 2: /)])
  expect(withSecond({ refusal: "the reason" })).toEqual([false, "the reason"])
})

test("a server's problems are shown, and a stalled disk at a group's leader makes the group unavailable", () => {
  const { answer } = said([1], { has: [1, 2] })[0]!
  const groups = { 1: { ...answer.groups[1]!, stalledMs: 2000 } }
  const { text, works } = sharedStatusOf([{
    id: "s1",
    answer: { ...answer, groups, problems: replicaProblems(groups[1], "1") }
  }], sharing)
  expect([works, ...text.split("\n").slice(-2)]).toEqual([
    false,
    "s1: group 1: the disk is stalled: a write has been pending for 2.0 s",
    "group 1: unavailable: the disk is stalled on s1"
  ])
})

test("a group whose leader knows no configuration is named", () => {
  const [first] = said([1], { has: [1, 2] })
  const group = { ...status, id: "s2", leader: "s2", config: 0, has: [], awaits: [], hands: [] }
  const answer = { ...processStatus, id: "s2", config: { num: 0, groups: [], holder: [] }, groups: { 2: group } }
  expect(sharedStatusOf([first!, { id: "s2", answer }], sharing))
    .toMatchObject({ works: false, text: expect.stringContaining("\ngroup 2 does not reach the controller.") })
})

test("a group that has left is still needed while other groups wait for its shards", () => {
  expect(sharedStatusOf(said([1], { has: [1], awaits: [2] }), sharing).works).toBe(false)
  expect(sharedStatusOf(said([1], { has: [1, 2] }), sharing)).toMatchObject({
    works: true,
    text: expect.stringMatching(/\nall groups that have joined are available$/)
  })
})

test("when no group has joined, the status advises admin join", () => {
  expect(sharedStatusOf(said([], {}), sharing)).toMatchObject({
    works: true,
    text: expect.stringMatching(/\nno group has joined, .*: lockstep admin join$/)
  })
})

/** Both groups have a leader, and group 2 is to have shard 2. */
const withSecond = (first: Partial<GroupStatus>, second: Partial<GroupStatus>) => {
  const config = { num: 3, groups: [1, 2], holder: [1, 2] }
  const group = { ...status, config: 3, has: [], awaits: [], hands: [] }
  const groups = { 1: { ...group, has: [1], ...first }, 2: { ...group, ...second } }
  return sharedStatusOf(
    [{ id: "s1", answer: { ...processStatus, id: "s1", config, controller: status, groups } }],
    sharing
  )
}

test("a shard that no group serves fails the status, although every group has a leader", () => {
  expect(withSecond({}, { has: [2] }).works).toBe(true)
  const lost = { works: false, text: expect.stringMatching(/\nshard 2 is not served: no running group has .*restore/) }
  expect(withSecond({}, { awaits: [2] })).toMatchObject(lost)
  expect(withSecond({}, { config: 0 })).toMatchObject(lost)
  expect(withSecond({ hands: [{ shard: 2, to: 2 }] }, { awaits: [2] }))
    .toMatchObject({ works: false, text: expect.stringMatching(/\nshard 2 is not served: a migration is in flight$/) })
})

test("a controller that has come back with empty disks fails the status", () => {
  const config = { num: 0, groups: [], holder: [null, null] }
  const controller = { ...status, keys: 0, lastApplied: 1, lastIndex: 1 }
  const groups = { 1: { ...status, config: 3, has: [1, 2], awaits: [], hands: [] } }
  expect(sharedStatusOf([{ id: "s1", answer: { ...processStatus, id: "s1", config, controller, groups } }], sharing))
    .toMatchObject({ works: false, text: expect.stringContaining("the controller has no configurations") })
})
