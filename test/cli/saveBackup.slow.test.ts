// Goal: on every route, a backup is read back before it gets its name, and a failure leaves the earlier file. Method: a
// mock server, and data directories, whose states have valid checksums but may be undecodable.
import * as NodeServices from "@effect/platform-node/NodeServices"
import * as Effect from "effect/Effect"
import * as Command from "effect/cli/Command"
import { execFile } from "node:child_process"
import { once } from "node:events"
import * as fs from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { join } from "node:path"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { backup } from "../../cli/admin/backupCommand.ts"
import { exitCodeOf } from "../../cli/common/exitCodeOf.ts"
import { saveBackup } from "../../cli/admin/saveBackup.ts"
import { inPieces, netstring } from "../../src/kv/Netstrings.ts"
import { groupMachine } from "../../src/shards/Machine.ts"
import { framesOfState, piecesOf } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { restore } from "../../src/shell/backup/restore.ts"
import { CurrentCluster } from "../../src/shell/ClusterFile.ts"
import { recordDirectorySyncs } from "../support/directorySyncs.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { shardedStatus, status } from "./statusReplies.ts"
import { lockstep } from "../support/Program.ts"

const about: BackupMetadata = { cluster: "c", index: 7, term: 3, date: "2026-12-22T12:00:00.000Z" }
const oneKey = ["0 1 1:k 1:v 0 "]
const undecodable = ["0 2 1:k 1:v "]

const bytesOf = (pieces: Iterable<string>, more?: Partial<BackupMetadata>): Buffer =>
  Buffer.concat([...framesOfState(() => pieces, { ...about, ...more })])

const earlier = bytesOf(oneKey, { index: 1 })

/** A directory in which the file `backup` is the earlier one. */
const withEarlierFile = () => {
  const root = temporaryDirectory()
  const file = join(root, "backup")
  fs.writeFileSync(file, earlier)
  return { root, file, names: () => fs.readdirSync(root).filter((name) => name.startsWith("backup")) }
}

/** Starts a server that leads all groups, and returns the flag with its cluster file. */
const mockCluster = async (root: string, isSharded: boolean, stateOf: (group: string) => Buffer) => {
  const answer = isSharded ? shardedStatus("s1", status, { 1: status }) : status
  const server = createServer(({ method, url = "" }, response) => {
    if (method === "POST") response.end("{}")
    else response.end(url === "/status" ? JSON.stringify(answer) : stateOf(url.split("/").at(-1)!))
  }).listen(0, "127.0.0.1")
  await once(server, "listening")
  onTestFinished(() => void server.close())
  const http = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const servers = { s1: { peers: "127.0.0.1:1", clients: "127.0.0.1:2", http } }
  const sharding = isSharded ? { shards: 2, groups: { 1: ["s1"] } } : {}
  fs.writeFileSync(join(root, "cluster.json"), JSON.stringify({ cluster: "c", servers, ...sharding }))
  return ["--cluster", join(root, "cluster.json")]
}

const run = async (...args: ReadonlyArray<string>) => {
  const [log, error] = [vi.spyOn(console, "log"), vi.spyOn(console, "error")].map((spy) =>
    spy.mockImplementation(() => {})
  )
  const code = exitCodeOf(
    await Effect.runPromiseExit(
      Command.runWith(backup, { version: "0" })(args).pipe(
        Effect.provideService(CurrentCluster, {}),
        Effect.provide(NodeServices.layer)
      )
    )
  )
  const printed = { code, stdout: log!.mock.calls.join("\n"), stderr: error!.mock.calls.join("\n") }
  for (const spy of [log, error]) spy!.mockRestore()
  return printed
}

const unsharded = (...flags: ReadonlyArray<string>) => async (root: string, isValid: boolean) => [
  ...await mockCluster(root, false, () => bytesOf(isValid ? oneKey : undecodable)),
  ...flags
]

const sharded = (broken: string, ...flags: ReadonlyArray<string>) => async (root: string, isValid: boolean) => {
  const machine = groupMachine(1, 2)
  const placement = { config: 0, awaits: [], leaving: [] }
  const stateOf = (group: string): Buffer => {
    const pieces = group === "1" ? piecesOf(machine, machine.init)() : ["0 0 0 "]
    return bytesOf(!isValid && group === broken ? undecodable : pieces, { shards: 2, placement })
  }
  return [...await mockCluster(root, true, stateOf), ...flags]
}

const stopped = async (root: string, isValid: boolean) => {
  const [file, folder] = [join(root, "source"), join(root, "s1")]
  fs.writeFileSync(file, bytesOf(isValid ? oneKey : undecodable))
  const cluster = { cluster: "c", storage: "file", servers: ["s1"] } as const
  await Effect.runPromise(restore({ file, about, cluster, folders: new Map([["s1", folder]]) }))
  return await unsharded("--data", folder)(root, true)
}

describe.each([
  ["the leader", unsharded()],
  ["one survivor", unsharded("--from", "s1")],
  ["several survivors", unsharded("--from", "s1", "--from", "s1")],
  ["a data directory", stopped],
  ["a group's leader", sharded("1")],
  ["the controller's leader", sharded("controller")],
  ["a sharded survivor", sharded("1", "--from", "s1")]
])("a backup from %s", (_, flagsFor) => {
  test("is refused in one line if it cannot be decoded, and the earlier file stays", async () => {
    const { file, names, root } = withEarlierFile()
    const stderr = expect.stringMatching(/^.*a state cannot be decoded: .*$/)
    expect(await run(file, ...await flagsFor(root, false))).toEqual({ code: 2, stdout: "", stderr })
    expect([names(), fs.readFileSync(file)]).toEqual([["backup"], earlier])
  })

  test("says that it replaces the earlier file", async () => {
    const { file, names, root } = withEarlierFile()
    const flags = await flagsFor(root, true)
    const stdout = expect.stringContaining(`\nnote: the backup has replaced an earlier file ${file}`)
    expect(await run(file, ...flags)).toEqual({ code: 0, stdout, stderr: "" })
    expect(names()).toEqual(["backup"])
    const { size } = fs.statSync(file)
    fs.rmSync(file)
    expect(JSON.parse((await run(file, "--json", ...flags)).stdout)).toMatchObject({
      file,
      bytes: size,
      replaced: false
    })
  })
})

test.each([
  ["torn", bytesOf(oneKey).subarray(0, -1), /cannot be read back: /],
  [
    "without a group",
    fs.readFileSync(join(import.meta.dirname, "../src/shell/backup/dcf1bf7/without-group-2.backup")),
    /group 2 is missing/
  ]
])("a backup that is %s is not saved under the requested name", async (_, bytes, reason) => {
  const { file, names } = withEarlierFile()
  const saving = saveBackup(file, (draft) => Effect.sync(() => fs.writeFileSync(draft, bytes)))
  await expect(Effect.runPromise(saving)).rejects.toThrow(reason)
  expect([names(), fs.readFileSync(file)]).toEqual([["backup"], earlier])
})

test("a backup that fails does not disturb another one to the same file", async () => {
  const { file } = withEarlierFile()
  const failing = saveBackup(file, (draft) => Effect.sync(() => fs.writeFileSync(draft, "torn")))
  await Effect.runPromise(
    saveBackup(file, (draft) =>
      Effect.andThen(
        Effect.sync(() => fs.writeFileSync(draft, bytesOf(oneKey))),
        Effect.flip(failing)
      ))
  )
  expect(fs.readFileSync(file)).toEqual(bytesOf(oneKey))
})

test("a backup that exceeds the heap is undecided and kept aside; a large one that fits is read back", async () => {
  const { file, names, root } = withEarlierFile()
  const stateOf = (keys: number): Buffer => {
    const entries = Array.from({ length: keys }, (_, n) => netstring(`${1000 + n}`) + netstring("v".repeat(100_000)))
    return bytesOf(inPieces([`0 ${keys} `, ...entries, "0 "], 65_536))
  }
  let state = stateOf(800)
  const flags = await mockCluster(root, false, () => state)
  const [node, ...args] = lockstep("admin", "backup", file, "--json", ...flags)
  const backUp = () =>
    new Promise<readonly [unknown, string]>((resolve) => {
      execFile(
        node!,
        ["--max-old-space-size=64", ...args],
        (error, stdout, stderr) => resolve([error?.code ?? 0, stdout + stderr])
      )
    })
  expect(await backUp()).toEqual([
    3,
    expect.stringMatching(/^\S+unverified: written, but not read back: the heap.*\n$/)
  ])
  expect([names(), fs.readFileSync(file)]).toEqual([["backup", "backup.unverified"], earlier])
  expect(fs.readFileSync(`${file}.unverified`).equals(state)).toBe(true)
  state = stateOf(40)
  expect(await backUp()).toEqual([0, expect.stringContaining(`"keys": 40`)])
  state = bytesOf(inPieces(["0 2 ", netstring("k") + netstring("v".repeat(4_000_000))], 65_536))
  expect(await backUp()).toEqual([2, expect.stringContaining("a state cannot be decoded")])
})

test("the directory is synced after the backup has got its name", async () => {
  const { file, root } = withEarlierFile()
  const flags = await unsharded()(root, true)
  const calls = recordDirectorySyncs()
  expect(await run(file, ...flags)).toMatchObject({ code: 0 })
  expect(calls.slice(-2)).toEqual([`rename ${file}`, `fsync ${root}`])
})
