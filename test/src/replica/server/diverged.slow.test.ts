// Goal: a server whose state has diverged stays down until an operator acts. Method: servers in this process.
import { globSync, rmSync } from "node:fs"
import { expect, test } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { backUp } from "../../../../src/replica/server/backUp.ts"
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
