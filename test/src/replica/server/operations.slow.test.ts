// Goal: the store's operating tools work for a user's machine. Method: servers in this process, and the real commands.
import { readFileSync, rmSync } from "node:fs"
import { dirname } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { backUp } from "../../../../src/replica/server/backUp.ts"
import { headerFault } from "../../../../src/shell/storage/Frame.ts"
import { recordDirectorySyncs } from "../../../support/directorySyncs.ts"
import { main } from "../../../support/Program.ts"
import { counter, counterNamed, Site } from "./Site.ts"

const patient = { timeout: 300_000 }

test("a standalone server grows into a cluster, which is operated, backed up and restored", patient, async () => {
  const site = await Site.make()
  const alone = await site.start({ data: "s1" })
  expect(await alone.submit(1)).toBe(1)
  await alone.close()

  const [one, all] = [site.file("one.json", ["s1"]), site.file("all.json", ["s1", "s2", "s3"])]
  const before = site.contentOf("s1")
  await expect(site.start({ cluster: all, id: "s1", data: "s1" })).rejects.toThrow(/lists only s1.*lockstep admin add/)
  expect(site.contentOf("s1")).toEqual(before)

  /** On a busy machine, a command may find no leader. */
  const admin = async (...args: ReadonlyArray<string>): Promise<string> => {
    const { code, stderr, stdout } = await site.lockstep("admin", ...args, "--cluster", one)
    return /no leader|no server/.test(stdout + stderr) ? admin(...args) : code === 0 ? stdout : `${code}: ${stderr}`
  }
  const join = (id: string, data = id) => site.start({ cluster: all, id, data, join: true })
  const add = (id: string) => admin("add", id, "--peers", site.address(id, "peers"), "--http", site.address(id, "http"))
  const s1 = await site.start({ cluster: one, data: "s1" })
  const [s2, s3] = [await join("s2"), await join("s3")]
  expect([await add("s2"), await add("s3")]).toEqual(["s1, s2 vote\n", "s1, s2, s3 vote\n"])
  expect(await s3.submit(2)).toBe(3)

  expect(await admin("snapshot", "--id", "s1")).toMatch(/^s1: the snapshot covers the log up to \d+\n$/)
  await s3.close()
  const successor = await join("s3", "s3-new")
  const submitted = successor.submit(3)
  expect(await admin("replace", "s3")).toBe("s1, s2, s3.2 vote\n")
  expect([await submitted, successor.id]).toEqual([6, "s3.2"])

  expect(await admin("transfer", "s2")).toMatch(/^s2 /)
  expect(await admin("status")).toMatch(/machine: counter\n.*3 of 3 servers respond/s)
  await expect.poll(() => site.get("s1", "/health"), patient).toBe("ok\n")
  const metrics = await site.get("s1", "/metrics")
  expect(metrics).toMatch(/^lockstep_sessions \d/m)
  expect(metrics).not.toMatch(/lockstep_(keys|clients)/)

  expect(await admin("remove", "s3")).toBe("s1, s2 vote\n")
  await expect(successor.stopped()).rejects.toThrow("was removed from the cluster")
  expect(JSON.parse(await admin("backup", "backup", "--json"))).toMatchObject({ cluster: "c", machine: "counter" })
  await Promise.all([s1.close(), s2.close()])
  await expect(site.start({ data: "s1" })).rejects.toThrow('of cluster "c", not of a server without a cluster file')

  expect((await site.lockstep("restore", "backup", "--check")).stdout).toMatch(/machine "counter".*\n.*not decoded/)
  expect(await site.lockstep("restore", "backup", "--cluster", one, "--data", "new")).toMatchObject({ code: 0 })
  await expect(site.start({ cluster: one, data: "new/s1" }, counterNamed("other"))).rejects.toThrow('"counter"')
  expect(await (await site.start({ cluster: one, data: "new/s1" })).submit(4)).toBe(10)
})

test("a stopped server is backed up by its own program, and not by the store's command", patient, async () => {
  const site = await Site.make()
  const node = await site.start({ data: "s1" })
  await node.submit(7)
  const options = { data: site.path("s1"), file: site.path("backup") }
  await expect(backUp(counter, options)).rejects.toThrow("another process uses this directory")
  await node.close()
  const before = site.contentOf("s1")
  const cluster = site.file("one.json", ["s1"])
  expect(await site.lockstep("admin", "backup", "backup", "--data", "s1", "--cluster", cluster))
    .toMatchObject({ code: 2, stderr: expect.stringMatching(/^.*the machine "counter".*call backUp.*\n$/) })
  await expect(backUp(counterNamed("other"), options)).rejects.toThrow('not of the machine "other"')
  await backUp(counter, options)
  // Releases that know only the store make this check of a backup.
  expect(headerFault(readFileSync(options.file), 2 ** 32 - 1)).toBeDefined()
  expect(site.contentOf("s1")).toEqual(before)
  expect(await site.lockstep("restore", "backup", "--cluster", cluster, "--data", "new")).toMatchObject({ code: 0 })
  expect(await (await site.start({ cluster, data: "new/s1" })).read((sum) => sum)).toBe(7)
})

test("a machine refuses an interrupted restore, and starts after a finished one", patient, async () => {
  const site = await Site.make()
  const node = await site.start({ data: "old" })
  await node.submit(7)
  await node.close()
  await backUp(counter, { data: site.path("old"), file: site.path("backup") })
  const cluster = site.file("one.json", ["s1"])
  const restore = ["restore", site.path("backup"), "--cluster", cluster, "--data", site.path("new")]
  const preload = import.meta.resolve("../../shell/wholeServer/interruptAt.mjs")
  const env = { ...process.env, INTERRUPT_BY: "SIGKILL", INTERRUPT_AT: "rename .*checkpoint" }
  expect(spawnSync(process.execPath, ["--import", preload, main(), ...restore], { env }).signal).toBe("SIGKILL")
  for (const options of [{ cluster }, {}]) {
    await expect(site.start({ ...options, data: "new/s1" }))
      .rejects.toMatchObject({ _tag: "StartError", message: expect.stringContaining("has not finished") })
  }
  rmSync(site.path("new"), { recursive: true })
  expect(await site.lockstep(...restore)).toMatchObject({ code: 0 })
  expect(await (await site.start({ cluster, data: "new/s1" })).read((sum) => sum)).toBe(7)
})

test("backUp syncs the directory after the backup has got its name", patient, async () => {
  const site = await Site.make()
  const node = await site.start({ data: "s1" })
  await node.submit(1)
  await node.close()
  const [file, calls] = [site.path("backup"), recordDirectorySyncs()]
  await backUp(counter, { data: site.path("s1"), file })
  expect(calls.slice(-2)).toEqual([`rename ${file}`, `fsync ${dirname(file)}`])
})
