// Goal: backups of earlier versions restore whole. Method: files that `lockstep admin backup` of dcf1bf7 wrote,
// restored by the command line, and read from its directories. Each has 12 keys, and a lock that LOCKSTEP.LOCK took.
// `without-group-2` is the sharded cluster again, backed up with a cluster file that lacked group 2.
import * as Effect from "effect/Effect"
import * as Stream from "effect/Stream"
import { existsSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import type { KV } from "../../../../src/kv/Sessions.ts"
import * as Table from "../../../../src/kv/Table.ts"
import { fromPieces } from "../../../../src/shards/Encoding.ts"
import { backupOf, piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import { layerData } from "../../../../src/shell/startup/DataDirectory.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { lockstep } from "../../../support/Program.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const recorded = (name: string): string => join(import.meta.dirname, "dcf1bf7", `${name}.backup`)

const newDirectory = (): string => {
  const directory = temporaryDirectory()
  return directory
}

const restored = (file: string, fields: object = {}) => {
  const directory = newDirectory()
  const [cluster, folder] = [join(directory, "cluster.json"), join(directory, "s1")]
  const servers = { s1: { peers: "127.0.0.1:7101", clients: "127.0.0.1:7001" } }
  writeFileSync(cluster, JSON.stringify({ cluster: "new", servers, ...fields }))
  const [program, ...args] = lockstep("restore", file, "--cluster", cluster, "--data", folder, "--id", "s1")
  const { status, stderr } = spawnSync(program!, args, { encoding: "utf8" })
  const piecesAt = async (group: string): Promise<ReadonlyArray<string>> => {
    const tags = group === defaultGroup ? {} : { hashTags: true } as const
    const data = layerData({ cluster: "new", id: "s1", folder, storage: "file", group, ...tags })
    return (await Effect.runPromise(Effect.provide(Storage.use(({ load }) => load), data)))!.snapshot!.data
  }
  return { status, stderr, piecesAt, isMade: existsSync(folder) }
}

const expectWhole = (maps: ReadonlyArray<KV>): void => {
  expect(Object.fromEntries(maps.flatMap(({ data }) => Table.entries(data)))).toEqual({
    ...Object.fromEntries(Array.from({ length: 12 }, (_, n) => [`key ${n}`, `value ${n} \xc3\xa9!`])),
    "{report}": "1",
    "{report}:token": "1",
    "{report}:owner": "1 owner"
  })
  expect(maps.flatMap(({ ends }) => ends === undefined ? [] : Table.keys(ends)).sort())
    .toEqual(["{report}", "{report}:owner"])
  for (const { sessions } of maps) expect(sessions.size).toBeGreaterThan(0)
}

const sharded = (...groups: ReadonlyArray<number>): object => ({
  shards: 4,
  hashTags: true,
  groups: Object.fromEntries(groups.map((g) => [g, ["s1"]]))
})

test("an earlier version's unsharded backup is restored completely", async () => {
  const { piecesAt, status } = restored(recorded("unsharded"))
  expect(status).toBe(0)
  expectWhole([mapMachine.fromPieces(await piecesAt(defaultGroup))])
})

test("an earlier version's sharded backup is restored into a cluster with one more group", async () => {
  const { piecesAt, status } = restored(recorded("sharded"), sharded(1, 2, 3))
  expect(status).toBe(0)
  const groups = await Promise.all(["1", "2", "3"].map(async (group) => fromPieces(await piecesAt(group))))
  expect(groups.map(({ config, shards }) => [config.num, shards.size])).toEqual([[2, 2], [2, 2], [2, 0]])
  expectWhole(groups.flatMap(({ shards }) => Table.entries(shards).map(([, { kv }]) => kv)))
})

test("a backup that lacks a group is never completed by an empty one, and restores by itself with a warning", () => {
  const reason = "group 2 is missing, and configuration 2 needs it"
  expect(restored(recorded("without-group-2"), sharded(1, 2)))
    .toMatchObject({ status: 2, stderr: expect.stringContaining(reason), isMade: false })
  expect(restored(recorded("without-group-2"), sharded(1)))
    .toMatchObject({ status: 0, stderr: expect.stringContaining(`is not whole: ${reason}`) })
})

test("a clock that is behind the backup's epoch is refused", async () => {
  const file = join(newDirectory(), "backup")
  const about = { cluster: "old", index: 1, term: 1, date: "2200-01-01T00:00:00.000Z", epoch: 7e14 }
  const parts = await Effect.runPromise(Stream.runCollect(backupOf(piecesOf(mapMachine, mapMachine.init), about)))
  writeFileSync(file, Buffer.concat(parts))
  expect(restored(file)).toMatchObject({ status: 2, stderr: expect.stringContaining("clock is behind"), isMade: false })
})
