// Goal: a backup is restored completely, or refused with a reason. Method: a backup is written, corrupted at every
// byte, and restored into directories that servers then open.
import * as Effect from "effect/Effect"
import * as Result from "effect/Result"
import * as Stream from "effect/Stream"
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { entryAt, lastIndex } from "../../../../src/raft/Server.ts"
import { backupOf, checkBackup, joined, piecesOf } from "../../../../src/shell/backup/BackupFile.ts"
import { restore } from "../../../../src/shell/backup/restore.ts"
import { readIdentity } from "../../../../src/shell/identity/IdentityFile.ts"
import { fileNameIn } from "../../../../src/shell/storage/Files.ts"
import { Follows } from "../../../../src/shell/identity/DiskIdentity.ts"
import { layerData } from "../../../../src/shell/startup/DataDirectory.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { realDisk } from "../../../../src/shell/storage/Disk.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const about = { cluster: "old", index: 7, term: 3, date: "2026-12-22T12:00:00.000Z" }
const newFolder = () => {
  const folder = temporaryDirectory()
  return folder
}

/** So many keys, with a session. */
const stateOf = (keys: number) => {
  const put = (n: number) =>
    ({
      type: "command",
      session: 1,
      seq: n,
      first: n,
      operation: { op: "put", key: `k${n}`, value: "\0é".repeat(n % 50) }
    }) as const
  return Array.from({ length: keys + 1 }, (_, n) => n === 0 ? { type: "open", timeout: 60_000 } as const : put(n))
    .reduce(
      (state, request, n) =>
        mapMachine.apply(state, n + 1, { term: 1, type: "command", value: mapMachine.encode(request, 1, state) }).state,
      mapMachine.init
    )
}

const written = async (keys: number) => {
  const file = join(newFolder(), "backup")
  const parts = await Effect.runPromise(Stream.runCollect(backupOf(piecesOf(mapMachine, stateOf(keys)), about)))
  writeFileSync(file, Buffer.concat(parts))
  return { file, parts }
}

const faultOf = async (file: string) => {
  const found = await Effect.runPromise(Effect.result(checkBackup(file)))
  return Result.isFailure(found) ? found.failure : undefined
}

test.each(["file", "sqlite"] as const)(
  "a backup is restored to any number of servers, which know each other's disks: %s",
  async (storage) => {
    const { file, parts } = await written(5000)
    // Of a long state nobody has all.
    expect(parts.length).toBeGreaterThan(2)
    expect(await Effect.runPromise(checkBackup(file))).toEqual(about)
    const servers = ["s1", "s2", "s3", "s4", "s5"]
    const data = newFolder()
    // The root of a new volume counts as empty.
    mkdirSync(join(data, "s1", "lost+found"), { recursive: true })
    const folders = new Map(servers.map((id) => [id, join(data, id)]))
    const restored = restore({ file, about, cluster: { cluster: "new", storage, servers }, folders })
    await Effect.runPromise(restored)
    const identity = (id: string) =>
      Effect.runPromise(
        Effect.scoped(
          Effect.flatMap(realDisk(join(data, id)), (disk) => readIdentity(disk, fileNameIn(join(data, id))))
        )
      )
    const [one, other] = [(await identity("s1"))!, (await identity("s5"))!]
    expect(one.owner).toEqual({ cluster: "new", id: "s1" })
    expect(one.folder).toMatchObject({ standing: "counts", copied: false })
    expect(Follows(other.folder!, one.folder!.book["s5"]!)).toBe(true)
    expect(other.folder!.marks).not.toBe(one.folder!.marks)

    const { currentTerm, log, snapshot } = (await Effect.runPromise(
      Storage.use(({ load }) => load).pipe(
        Effect.provide(layerData({ cluster: "new", id: "s1", folder: join(data, "s1"), storage }))
      )
    ))!
    expect([currentTerm, log.lastIncludedIndex, lastIndex(log), snapshot!.members]).toEqual([3, 7, 7, servers])
    expect(() => entryAt(log, 8)).toThrow()
    expect(mapMachine.fromPieces(snapshot!.data)).toEqual(stateOf(5000))
    // Nothing is put over what is there.
    await expect(Effect.runPromise(restored)).rejects.toThrow(
      /s1: isn't empty \(it has .*\): restore needs a new or empty directory$/
    )
  }
)

test.each(["file", "sqlite"] as const)(
  "a backup of several groups restores each group to its own members: %s",
  async (storage) => {
    const [one, other] = [await written(5000), await written(3)]
    const groups = { 1: { index: 7, term: 3 }, controller: { index: 9, term: 4 } }
    const all = { ...about, index: 0, term: 0, groups, shards: 4 }
    const file = join(newFolder(), "backup")
    writeFileSync(file, Buffer.concat([...joined(new Map([["1", one.file], ["controller", other.file]]), all)]))
    expect(await Effect.runPromise(checkBackup(file))).toEqual(all)
    const members = new Map([["1", ["s1"]], ["controller", ["s1", "s2"]]])
    const data = newFolder()
    mkdirSync(join(data, "s2", "lost+found"), { recursive: true })
    for (const id of ["s1", "s2"]) {
      const cluster = { cluster: "new", storage, servers: ["s1", "s2"], groups: members }
      await Effect.runPromise(restore({ file, about: all, cluster, folders: new Map([[id, join(data, id)]]) }))
    }
    const found = async (id: string, group: string) => {
      const { currentTerm, log, snapshot } = (await Effect.runPromise(
        Storage.use(({ load }) => load).pipe(
          Effect.provide(layerData({ cluster: "new", id, group, folder: join(data, id), storage }))
        )
      ))!
      return {
        keys: mapMachine.fromPieces(snapshot!.data).data.size,
        at: [currentTerm, log.lastIncludedIndex],
        members: snapshot!.members
      }
    }
    expect(await found("s1", "1")).toEqual({ keys: 5000, at: [3, 7], members: ["s1"] })
    expect(await found("s2", "controller")).toEqual({ keys: 3, at: [4, 9], members: ["s1", "s2"] })
    expect(readdirSync(join(data, "s2", "groups"))).toEqual(["controller"])
    // The folder of them all is one disk, which the other server knows.
    const identity = (await Effect.runPromise(
      Effect.scoped(
        Effect.flatMap(realDisk(join(data, "s2")), (disk) => readIdentity(disk, fileNameIn(join(data, "s2"))))
      )
    ))!
    expect(identity).toMatchObject({
      owner: {},
      folder: { standing: "counts", book: { s1: { used: true, starts: 1 } } }
    })
  }
)

test("a file that is truncated or altered anywhere is refused, with the reason and the position", async () => {
  const { file } = await written(3)
  const whole = readFileSync(file)
  for (let at = 0; at < whole.length; at++) {
    const bytes = Buffer.from(whole)
    bytes[at]! ^= 1
    writeFileSync(file, bytes)
    expect(await faultOf(file), `byte ${at}`).toBeDefined()
    writeFileSync(file, whole.subarray(0, at))
    expect(await faultOf(file), `cut at ${at}`).toBeDefined()
  }
  const lineAfter = async (bytes: Buffer) => {
    writeFileSync(file, bytes)
    return (await faultOf(file))!.message.replace(file, "FILE")
  }
  const damaged = Buffer.from(whole)
  damaged[60]! ^= 1
  expect(await lineAfter(damaged)).toBe("FILE, byte 28: a frame does not match its checksum")
  const last = whole.lastIndexOf('{"backup"') - 12
  expect(await lineAfter(whole.subarray(0, last))).toBe(`FILE, byte ${last}: the file ends before the backup does`)
  expect(await lineAfter(Buffer.from("a text of some other program"))).toBe(
    "FILE: no backup: the file is not a Lockstep storage file"
  )
  expect(await lineAfter(readFileSync(join(import.meta.dirname, "../storage/format-4/file/log-3")))).toMatch(
    /^FILE: no backup: the file was renamed: its header has the number 3$/
  )
  rmSync(file)
  expect((await faultOf(file))!.message).toMatch(/cannot read: ENOENT/)
  expect(readdirSync(join(file, ".."))).toEqual([])
})
