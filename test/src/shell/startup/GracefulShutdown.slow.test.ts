// Goal: a graceful shutdown leaves no time without a leader. Method: the rule for when a server may stop, and real
// processes.
import { expect, test } from "vitest"
import { canShutDown } from "../../../../src/shell/startup/GracefulShutdown.ts"
import { ServedCluster } from "../../../support/ServedCluster.ts"

test("a leader may stop once its caught-up followers are a majority, or all its followers have caught up", () => {
  const leader = (voters: ReadonlyArray<ReadonlyArray<string>>, matchIndex: Readonly<Record<string, number>>) =>
    canShutDown({ id: "s1", role: "leader", configuration: { voters, learners: [] }, lastIndex: 9_000, matchIndex })
  expect(leader([["s1", "s2", "s3"]], { s1: 9_000, s2: 8_999, s3: 8_500 })).toBe(true)
  expect(leader([["s1", "s2", "s3"]], { s1: 9_000, s2: 9_000, s3: 4_000 })).toBe(false)
  expect(leader([["s1", "s2", "s3", "s4", "s5"]], { s1: 9_000, s2: 9_000, s3: 9_000, s4: 9_000, s5: 0 })).toBe(true)
  expect(leader([["s1", "s2"]], { s1: 9_000, s2: 9_000 })).toBe(true)
  expect(leader([["s1"]], { s1: 9_000 })).toBe(true)
  expect(
    canShutDown({
      id: "s1",
      role: "follower",
      configuration: { voters: [["s1", "s2", "s3"]], learners: [] },
      lastIndex: 9_000,
      matchIndex: {}
    })
  ).toBe(true)
})

test("a leader waits to stop while every follower that responds is replaying", () => {
  const leader = (replayingFollowers: ReadonlyArray<string>, unresponsive: ReadonlyArray<string>) =>
    canShutDown({
      id: "s1",
      role: "leader",
      configuration: { voters: [["s1", "s2", "s3"]], learners: ["s4"] },
      lastIndex: 9,
      matchIndex: { s1: 9, s2: 9, s3: 9, s4: 9 },
      replayingFollowers,
      unresponsive
    })
  expect([leader(["s2"], []), leader(["s4"], ["s2", "s3"])]).toEqual([true, true])
  expect([leader(["s2", "s3"], []), leader(["s2"], ["s3"])]).toEqual([false, false])
})

test("when a leader exits after a graceful shutdown, another server already leads", async () => {
  // Longer than any handover takes on a busy machine, so that no election can have done it.
  const cluster = await ServedCluster.make({ electionTimeout: { min: 8_000, max: 9_000 } })
  try {
    cluster.start()
    const leader = await cluster.leader()
    const { term } = (await cluster.statusOf(leader))!
    await cluster.processes.find(({ id }) => id === leader)!.end()
    const others = await Promise.all(cluster.ids.filter((id) => id !== leader).map((id) => cluster.statusOf(id)))
    expect(others.map((status) => status!.role)).toContain("leader")
    expect(Math.max(...others.map((status) => status!.term))).toBe(term + 1)
  } finally {
    await cluster.remove()
  }
})

test("after a graceful shutdown a server restarts from a snapshot, if its log was much larger than its state", async () => {
  const cluster = await ServedCluster.make()
  const client = cluster.client()
  try {
    cluster.start()
    const leader = await cluster.leader()
    for (let n = 0; n < 4; n++) await client.put("key", `${n}`.repeat(100_000))
    const follower = cluster.processes.find(({ id }) => id !== leader)!
    expect((await cluster.statusOf(follower.id))!.snapshotIndex).toBe(0)
    await follower.end()
    follower.start()
    await cluster.leader()
    expect((await cluster.statusOf(follower.id))!.snapshotIndex).toBeGreaterThan(0)
  } finally {
    await client.close()
    await cluster.remove()
  }
})
