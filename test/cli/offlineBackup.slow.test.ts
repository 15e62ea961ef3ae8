// Goal: a backup from data directories has their data, changes none of their bytes, and can be verified. Method: the
// directories that earlier versions have left, with both kinds of storage.
import * as Effect from "effect/Effect"
import * as fs from "node:fs"
import { join } from "node:path"
import { describe, expect, test, vi } from "vitest"
import { execFileSync } from "../../check/tools/support/childProcess.ts"
import { backupOfSurvivors } from "../../cli/admin/survivorBackup.ts"
import { verifyBackup } from "../../cli/admin/verifyBackup.ts"
import { mapMachine } from "../../src/kv/Machine.ts"
import { valueOf } from "../../src/kv/Map.ts"
import { checkBackup, storedPieces } from "../../src/shell/backup/BackupFile.ts"
import { openFolder } from "../../src/shell/startup/GroupData.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import { claim } from "../../src/shell/storage/Claim.ts"
import { fingerprints } from "../src/shell/storage/fingerprints.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const unpacked = (archive: string): string => {
  const root = temporaryDirectory()
  execFileSync("tar", ["xzf", join(import.meta.dirname, "../src/shell", archive), "-C", root])
  return root
}

const backUp = (
  root: string,
  data: ReadonlyArray<string>,
  cluster: string,
  sharing?: Sharding,
  without: ReadonlyArray<string> = []
) =>
  backupOfSurvivors({
    cluster: { cluster, addresses: new Map(), ...sharing === undefined ? {} : { sharing } },
    data: data.map((name) => join(root, name)),
    from: [],
    without,
    file: join(root, "backup"),
    fetched: () => Effect.die("no server runs")
  })

const refusal = <A, E extends Error>(work: Effect.Effect<A, E>): Promise<string> =>
  Effect.runPromise(Effect.map(Effect.flip(work), ({ message }) => message))

/** The lines of `restore --check`, and whether it succeeds. */
const verified = async (file: string): Promise<readonly [string, boolean]> => {
  const log = vi.spyOn(console, "log").mockImplementation(() => {})
  const isValid = await Effect.runPromise(
    Effect.isSuccess(Effect.flatMap(checkBackup(file), (about) => verifyBackup({ file, json: false }, about)))
  )
  const printed = log.mock.calls.join("\n")
  log.mockRestore()
  return [printed, isValid]
}

describe.each(["file", "sqlite"] as const)("storage %s", (storage) => {
  const unsharded = `storage/format-4/cluster-${storage}.tgz`
  const all = ["s1", "s2", "s3"]
  const sharing: Sharding = { shards: 4, hashTags: true, controller: all, groups: new Map([[1, all], [2, all]]) }

  test("the directories of a killed and two stopped servers are read and not changed", async () => {
    const root = unpacked(unsharded)
    const before = fingerprints(root)
    const { about } = await Effect.runPromise(backUp(root, all, "compat"))
    expect(fingerprints(root)).toEqual({ ...before, backup: expect.any(String) })
    expect(fs.statSync(join(root, "backup")).mode & 0o777).toBe(0o600)
    expect(about.caveats).toEqual([expect.stringMatching(/most up-to-date of 3.*acknowledged writes are lost if/)])
    expect(valueOf(mapMachine.fromPieces([...storedPieces(join(root, "backup"))()]).data, "log")).toMatch(/392,399,$/)
  })

  test("a directory in use, of another cluster, without data or corrupt is refused, and no file is left", async () => {
    const root = unpacked(unsharded)
    const inUse = Effect.scoped(Effect.andThen(claim(join(root, "s2"), () => false), backUp(root, ["s2"], "compat")))
    expect(await refusal(inUse)).toMatch(/s2: another process uses this directory$/)
    expect(await refusal(backUp(root, ["s2"], "other"))).toMatch(/has data of cluster "compat", not of "other"$/)
    expect(await refusal(backUp(root, ["s2"], "compat", sharing))).toMatch(/an unsharded cluster/)
    expect(await refusal(backUp(root, ["."], "compat"))).toMatch(/the directory has no server data$/)
    const file = join(root, "s2", storage === "file" ? "checkpoint" : "raft.sqlite")
    fs.writeFileSync(file, "x".repeat(5000))
    expect(await refusal(backUp(root, ["s2"], "compat"))).toContain(file)
    expect(fs.readdirSync(root).filter((name) => name.startsWith("backup"))).toEqual([])
  })

  test("a sharded backup needs every group, unless the operator gives one up", async () => {
    const root = unpacked(`wholeServer/dcf1bf7/${storage}.tgz`)
    const { cluster } = JSON.parse(fs.readFileSync(join(root, "s1/groups/1/identity"), "utf8")) as { cluster: string }
    const before = fingerprints(root)
    await Effect.runPromise(backUp(root, all, cluster, sharing))
    expect(fingerprints(root)).toEqual({ ...before, backup: expect.any(String) })
    expect(await verified(join(root, "backup"))).toEqual([expect.stringMatching(/valid; keys: [1-9]/), true])
    const some = ["s1/groups/1", "s2/groups/controller"]
    expect(await refusal(backUp(root, some, cluster, sharing))).toMatch(/group 2 has no leader.*--without 2$/)
    await Effect.runPromise(backUp(root, some, cluster, sharing, ["2"]))
    expect(await verified(join(root, "backup"))).toEqual([expect.stringContaining("which are empty: 3, 4"), true])
  })

  test("another server's sharded directory is rejected before anything is created in it", async () => {
    const root = unpacked(`wholeServer/dcf1bf7/${storage}.tgz`)
    const before = fingerprints(root)
    const opened = openFolder({ file: { cluster: "other", sharing, storage }, folder: join(root, "s1"), id: "s2" })
    expect(await refusal(Effect.scoped(Effect.flatMap(opened, ({ open }) => open("3"))))).toMatch(/the data of group/)
    expect(fingerprints(root)).toEqual(before)
  })
})

test("restore --check accepts a whole backup of an earlier version, and names a missing group", async () => {
  const earlier = (name: string) => verified(join(import.meta.dirname, "../src/shell/backup/dcf1bf7", `${name}.backup`))
  expect(await earlier("unsharded")).toEqual([expect.stringMatching(/valid; keys: [1-9]/), true])
  expect(await earlier("without-group-2")).toEqual([expect.stringContaining("not whole: group 2 is missing"), false])
})
