// Goal: a server whose state has diverged stays down until an operator acts. Method: servers in this process.
import { spawn } from "node:child_process"
import { once } from "node:events"
import { globSync, rmSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { backUp } from "../../../../src/replica/server/backUp.ts"
import { snapshotVolume } from "../../../support/volume.ts"
import { counter, Site } from "./Site.ts"

const faulty = defineMachine({ ...counter, apply: (sum, n) => [sum + n + 1, sum + n] })

test("a diverged server cannot start until its file diverged is deleted, and is then compared again", {
  timeout: 300_000
}, async () => {
  const site = await Site.make()
  const cluster = site.file("all.json", ["s1", "s2", "s3"])
  const start = (id: string, machine = counter) => site.start({ cluster, id, data: id }, machine)
  const [s1, , s3] = [await start("s1"), await start("s2"), await start("s3", faulty)]
  await s1.submit(1)
  await expect(s3.stopped()).rejects.toThrow("differs from that of a majority")

  const before = site.contentOf("s3")
  const refusal = /^.*s3.diverged: .* differed from that of a majority at index \d+.*delete this file to try again$/
  await expect(start("s3")).rejects.toThrow(refusal)
  await expect(backUp(counter, { data: site.path("s3"), file: site.path("backup") })).rejects.toThrow(refusal)
  expect(site.contentOf("s3")).toEqual(before)

  // The group is idle from here on.
  rmSync(site.path("s3/diverged"))
  await expect((await start("s3", faulty)).stopped()).rejects.toThrow("differs from that of a majority")
  rmSync(site.path("s3/diverged"))
  // Other code would rewrite what may be the only right state.
  await expect(start("s3")).rejects.toThrow("delete the files outcomes-*")
  for (const file of globSync(site.path("s3/outcomes-*"))) rmSync(file)
  const cured = await start("s3")
  await expect.poll(() => site.get("s3", "/metrics"), { timeout: 200_000 })
    .toMatch(/^lockstep_state_comparisons_total [1-9]/m)
  expect(await cured.read((sum) => sum)).toBe(1)
})

test("a server stops before a leader overwrites its committed entries, and its backup has them", async () => {
  const site = await Site.make()
  const all = ["s1", "s2", "s3"]
  const cluster = site.file("all.json", all)
  // With this file a server never campaigns, so s2 leads first. s2 has its own process, so that it can be killed.
  const passive = site.file("passive.json", all, { electionTimeout: { min: 600_000, max: 900_000 } })
  const start = (id: string, file = cluster) => site.start({ cluster: file, id, data: id })
  const s2 = spawn(process.execPath, [join(import.meta.dirname, "counterServer.ts"), cluster, "s2", site.path("s2")])
  onTestFinished(() => void s2.kill("SIGKILL"))
  const [s1, s3] = [await start("s1", passive), await start("s3", passive)]
  await s3.submit(1)
  const restoreVolume = snapshotVolume(site.path("s2"))
  await s3.close()
  await s1.submit(10)
  expect(await s1.read((sum) => sum)).toBe(11)
  s2.kill("SIGKILL")
  await once(s2, "exit")
  restoreVolume()
  await Promise.all([start("s2"), start("s3")])
  await expect(s1.stopped()).rejects.toThrow("would overwrite committed entries of s1")
  await expect(start("s1")).rejects.toThrow("this server must not start")

  await backUp(counter, { data: site.path("s1"), file: site.path("backup") })
  const alone = site.file("alone.json", ["s1"])
  expect(await site.lockstep("restore", "backup", "--cluster", alone, "--id", "s1", "--data", "new")).toMatchObject({
    code: 0
  })
  expect(await (await site.start({ cluster: alone, id: "s1", data: "new" })).read((sum) => sum)).toBe(11)
})
