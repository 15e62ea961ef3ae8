// Goal: a user's machine with a shortened log stops when a leader reveals the loss, and can then be replaced. Method:
// servers in this process. The identity file is given the old record that a crash would have left.
import { globSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { expect, test } from "vitest"
import { backUp } from "../../../../src/replica/server/backUp.ts"
import { counter, Site } from "./Site.ts"

test("a replica stops when a leader reports entries that its log lacks, and is replaced after a restart", async () => {
  const site = await Site.make()
  // A snapshot at the close would keep the entries that the log is to lose.
  const cluster = site.file("all.json", ["s1", "s2", "s3"], { maxRaftStateBytes: -1 })
  const start = (id: string) => site.start({ cluster, id, data: id })
  const admin = async (...args: ReadonlyArray<string>): Promise<void> => {
    while ((await site.lockstep("admin", ...args, "--cluster", cluster)).code !== 0);
  }
  const [s1, s2, s3] = await Promise.all([start("s1"), start("s2"), start("s3")])
  await s3.submit(1)
  await s3.close()
  expect(await s1.submit(2)).toBe(3)
  // Whichever of the two leads, s1 hears an acknowledgement of s2 once it has become the leader.
  await admin("transfer", "s1")
  expect(await s1.submit(3)).toBe(6)
  await s2.close()
  const identity = site.path("s2/identity")
  writeFileSync(identity, readFileSync(identity, "utf8").replace(/"end":\d+/, '"end":0'))
  rmSync(site.path("s2/log-1"))

  const shortened = await start("s2")
  await expect(shortened.stopped()).rejects.toThrow("its log has lost its end")
  await shortened.close()
  const [successor] = await Promise.all([start("s2"), start("s3")])
  await admin("replace", "s2")
  expect([await successor.submit(4), successor.id]).toEqual([10, "s2.2"])
})

test("backUp refuses a shortened log, unless the caller allows it", async () => {
  const site = await Site.make()
  const node = await site.start({ data: "s1" })
  await node.submit(7)
  await node.close()
  const options = { data: site.path("s1"), file: site.path("backup") }
  const { index } = await backUp(counter, options)
  const identity = site.path("s1/identity")
  writeFileSync(identity, readFileSync(identity, "utf8").replace(/"end":\d+/, '"end":1000'))
  await expect(backUp(counter, options)).rejects.toThrow(/has lost its end.*allowShortened/)
  expect(await backUp(counter, { ...options, allowShortened: true })).toEqual({ index })
})

test("a standalone server whose log was deleted does not start", async () => {
  const site = await Site.make()
  const node = await site.start({ data: "s1" })
  await node.submit(7)
  await node.close()
  for (const file of globSync(site.path("s1/{checkpoint,log-*}"))) rmSync(file)
  await expect(site.start({ data: "s1" })).rejects.toThrow("the log has lost its end")
})
