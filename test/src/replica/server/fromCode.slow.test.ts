// Goal: a program operates its cluster without a cluster file or an HTTP port. Method: real servers in this process.
import { expect, it } from "vitest"
import type { ClusterOptions } from "../../../../entries/replica.ts"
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
  await expect(s1.stopped()).rejects.toMatchObject({ wasRemoved: true, message: expect.stringContaining("removed") })
  await s2.removeMember("s2")
  expect(await s3.submit(1)).toBe(2)
  expect(await s3.status()).toMatchObject({ role: "leader", voters: ["s3"] })
  expect(await s3.readStale((sum, { mayBeStale }) => [sum, mayBeStale])).toEqual([2, true])
  expect(await s3.readWithContext((sum, { mayBeStale }) => [sum, mayBeStale])).toEqual([2, false])
})

it("a member that has lost its disk is not added again, but replaced", { timeout: 600_000 }, async () => {
  const site = await Site.make()
  const addressOf = (id: string) => ({ peers: site.address(id, "peers") })
  const clusterOf = (...ids: ReadonlyArray<string>): ClusterOptions => ({
    cluster: "c",
    servers: Object.fromEntries(ids.map((id) => [id, addressOf(id)])),
    electionTimeout: { min: 4000, max: 6000 }
  })
  const s1 = await site.start({ data: "s1", cluster: clusterOf("s1") })
  await s1.submit(1)
  const join = (id: string, data = id) => site.start({ data, id, join: true, cluster: clusterOf("s1", "s2", "s3") })
  const [, s3] = [await join("s2"), await join("s3")]
  for (const id of ["s2", "s3"]) await s1.addMember(id, addressOf(id))
  const voters = async () => (await s1.status()).voters
  const refusalOf = (call: Promise<void>) => call.then(() => "none", ({ message }) => message)
  const patient = { timeout: 60_000 }

  await expect.poll(() => refusalOf(s1.replaceMember("s3")), patient).toBe("none")
  await expect(s1.replaceMember("s9")).rejects.toThrow("s9 is not a member")
  await s3.close()
  await s1.addMember("s3", addressOf("s3"))
  await expect(s1.replaceMember("s3")).rejects.toThrow(/s3 does not respond.* only if its disk is lost/)
  expect(await s1.status()).toMatchObject({ voters: ["s1", "s2", "s3"], learners: [] })

  const successor = await join("s3", "empty")
  await expect.poll(() => refusalOf(s1.addMember("s3", addressOf("s3"))), patient).toMatch(/call replaceMember/)
  await s1.replaceMember("s3")
  expect([await voters(), successor.id, await successor.submit(2)]).toEqual([["s1", "s2", "s3.2"], "s3.2", 3])
  await expect.poll(() => refusalOf(s1.replaceMember("s3")), patient).toBe("none")
  await s1.addMember("s3", addressOf("s3"))
  expect(await voters()).toEqual(["s1", "s2", "s3.2"])

  await successor.close()
  await join("s3", "empty-again")
  await expect.poll(() => refusalOf(s1.addMember("s3", addressOf("s3"))), patient).toMatch(/s3.2 is already a member/)
  await s1.replaceMember("s3")
  expect(await voters()).toEqual(["s1", "s2", "s3.3"])
})

it("read() and states() succeed if they are called before the other founder has started", async () => {
  const site = await Site.make()
  const cluster = site.file("two.json", ["s1", "s2"])
  const s1 = await site.start({ data: "s1", id: "s1", cluster })
  const calls = Promise.all([s1.read((sum) => sum), s1.states()[Symbol.asyncIterator]().next()])
  await site.start({ data: "s2", id: "s2", cluster })
  expect(await calls).toMatchObject([0, { value: { state: 0 } }])
})
