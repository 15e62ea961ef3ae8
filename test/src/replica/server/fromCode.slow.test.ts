// Goal: a program operates its cluster without a cluster file or an HTTP port. Method: real servers in this process.
import { expect, it } from "vitest"
import type { ClusterOptions } from "../../../../src/replica/index.ts"
import { Site } from "./Site.ts"

it("a cluster grows, changes its leader and shrinks", async () => {
  const site = await Site.make()
  const addressOf = (id: string) => ({ peers: site.address(id, "peers") })
  const clusterOf = (...ids: ReadonlyArray<string>): ClusterOptions => ({
    cluster: "c",
    servers: Object.fromEntries(ids.map((id) => [id, addressOf(id)])),
    electionTimeout: { min: 2000, max: 3000 }
  })
  const s1 = await site.start({ data: "s1", cluster: clusterOf("s1") })
  await s1.submit(1)
  const join = (id: string) => site.start({ data: id, id, join: true, cluster: clusterOf("s1", "s2", "s3") })
  const [s2, s3] = [await join("s2"), await join("s3")]
  expect(await s2.status()).toMatchObject({ leader: null, voters: [], version: 0 })
  await s1.addMember("s2", addressOf("s2"))
  await s1.addMember("s3", { ...addressOf("s3"), learner: true })
  await s1.promoteMember("s3")
  await s1.transferLeadership("s2")
  await expect(s1.removeMember("s1")).rejects.toMatchObject({ _tag: "NotLeader", leader: "s2" })
  await s2.removeMember("s1")
  await expect(s1.stopped()).rejects.toThrow("removed")
  await s2.removeMember("s2")
  expect(await s3.submit(1)).toBe(2)
  expect(await s3.status()).toMatchObject({ role: "leader", voters: ["s3"] })
  expect(await s3.readStale((sum, { mayBeStale }) => [sum, mayBeStale])).toEqual([2, true])
  expect(await s3.readWithContext((sum, { mayBeStale }) => [sum, mayBeStale])).toEqual([2, false])
})
