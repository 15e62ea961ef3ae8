// Goal: a backup without a quorum takes each group from the right source, with its whole log, and says what may be
// lost. Method: data directories with chosen logs, and a mock server; each state has a key that names its source.
import * as Effect from "effect/Effect"
import { once } from "node:events"
import * as fs from "node:fs"
import { createServer } from "node:http"
import type { AddressInfo } from "node:net"
import { basename, join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { backupOfSurvivors } from "../../cli/admin/survivorBackup.ts"
import type { SurvivorsOptions } from "../../cli/admin/survivorBackup.ts"
import { mapMachine } from "../../src/kv/Machine.ts"
import { valueOf } from "../../src/kv/Map.ts"
import type { Request } from "../../src/kv/Sessions.ts"
import * as Table from "../../src/kv/Table.ts"
import type { Entry } from "../../src/raft/Server.ts"
import type { Config } from "../../src/shards/Configs.ts"
import { InitShard } from "../../src/shards/Group.ts"
import { groupMachine } from "../../src/shards/Machine.ts"
import { checkBackup, framesOfState, piecesOf, storedPieces } from "../../src/shell/backup/BackupFile.ts"
import type { BackupMetadata } from "../../src/shell/backup/BackupFile.ts"
import { CurrentCluster } from "../../src/shell/ClusterFile.ts"
import { layerData } from "../../src/shell/startup/DataDirectory.ts"
import type { DataOptions } from "../../src/shell/startup/DataDirectory.ts"
import type { Sharding } from "../../src/shell/Sharding.ts"
import { Storage } from "../../src/shell/Storage.ts"
import { defaultGroup } from "../../src/shell/Transport.ts"
import { temporaryDirectory } from "../support/temporary.ts"
import { shardedStatus, status } from "./statusReplies.ts"

const config: Config = { num: 1, groups: [1, 2], holder: [1, 2] }
const sharding: Sharding = { shards: 2, controller: ["s1"], groups: new Map([[1, ["s1"]], [2, ["s1"]]]) }
const isGroup = (name: string): boolean => /^\d/.test(name)

/** The state of a group, or of a whole cluster, whose key `source` has this value. */
const stateOf = (group: string, source: string): Array<string> => {
  const data = Table.tableOf([["1", JSON.stringify(config)], ["source", source]])
  if (!isGroup(group)) return [...piecesOf(mapMachine, { ...mapMachine.init, data })()]
  const machine = groupMachine(Number(group), 2)
  const shards = Table.tableOf([[Number(group), { ...InitShard, kv: { ...InitShard.kv, data } }]])
  return [...piecesOf(machine, { ...machine.init, config, shards })()]
}

const valueIn = (file: string, group: string, key: string): string | null => {
  const pieces = [...storedPieces(file, group === defaultGroup ? undefined : group)()]
  return valueOf(
    isGroup(group)
      ? Table.get(groupMachine(Number(group), 2).fromPieces(pieces).shards, Number(group))!.kv.data
      : mapMachine.fromPieces(pieces).data,
    key
  )
}

/** A log with a snapshot at index 1. `terms`: of the snapshot, and of each entry behind it. */
interface Log {
  readonly terms: ReadonlyArray<number>
  readonly currentTerm?: number
}

/** Entry 2 opens a session, and each later one appends its index to the key `log`. */
const entryAt = (index: number, term: number): Entry => {
  const operation = { op: "append", key: "log", value: `${index},` } as const
  const request: Request = index === 2
    ? { type: "open", timeout: 60_000 }
    : { type: "command", session: 2, seq: index, first: index, operation }
  return { term, type: "command", value: mapMachine.encode(request, 0, mapMachine.init) }
}

/** A running server: the groups that it leads, and what it reports of the log of each group that it has. */
interface Running {
  readonly leads?: ReadonlyArray<string>
  readonly logs: Readonly<Record<string, Partial<BackupMetadata>>>
}

const scene = (sharing?: Sharding) => {
  const root = temporaryDirectory()
  const addresses = new Map<string, { peers: never; clients: never; http: { host: string; port: number } }>()
  const running = new Map<number, readonly [string, Running]>()

  const stopped = (name: string, { currentTerm, terms }: Log, owner?: Partial<DataOptions>): Promise<void> => {
    const data = stateOf(owner?.group ?? defaultGroup, name)
    return Effect.runPromise(
      Storage.use(({ save }) =>
        terms.length === 0 && currentTerm === undefined ? Effect.void : save({
          sequence: 1,
          currentTerm: currentTerm ?? terms.at(-1)!,
          votedFor: null,
          log: { keep: Math.min(1, terms.length), append: terms.slice(1).map((term, n) => entryAt(n + 2, term)) },
          ...terms.length === 0
            ? {}
            : { snapshot: { lastIncludedIndex: 1, lastIncludedTerm: terms[0]!, members: ["s1"], data } }
        })
      ).pipe(Effect.provide(layerData({ cluster: "c", id: "s1", folder: join(root, name), storage: "file", ...owner })))
    )
  }

  const start = async (id: string, server: Running): Promise<void> => {
    const { controller, ...groups } = Object.fromEntries(
      Object.keys(server.logs).map((group) => [group, {
        ...status,
        id,
        role: server.leads?.includes(group) === true ? "leader" : "follower",
        configuration: { voters: [[id]], learners: [] }
      }])
    )
    const answer = sharing === undefined ? { id } : shardedStatus(id, controller, groups)
    const http = createServer(({ method }, response) => response.end(JSON.stringify(method === "GET" ? answer : {})))
    await once(http.listen(0, "127.0.0.1"), "listening")
    onTestFinished(() => void http.close())
    const { port } = http.address() as AddressInfo
    addresses.set(id, { peers: undefined as never, clients: undefined as never, http: { host: "127.0.0.1", port } })
    running.set(port, [id, server])
  }

  const fetched: SurvivorsOptions["fetched"] = ({ port }, route, _, file) =>
    Effect.sync(() => {
      const [id, { logs }] = running.get(port)!
      const [, , cut = "log", group = defaultGroup] = route.split("/")
      const own = cut === "log" ? { unconfirmed: true } as const : {}
      const about = { cluster: "c", index: 1, term: 1, date: "", ...own, ...logs[group] }
      fs.writeFileSync(file, Buffer.concat([...framesOfState(() => stateOf(group, id), about)]))
      return { about }
    })

  /** `values`: by group, the source whose state the file has. */
  const backUp = async ({ data = [], from = [], without = [] }: Partial<SurvivorsOptions>) => {
    const file = join(root, "backup")
    const cluster = { cluster: "c", addresses, ...sharing === undefined ? {} : { sharing } }
    const options = { cluster, data: data.map((name) => join(root, name)), fetched, file, from, without }
    const { about, sources } = await Effect.runPromise(
      Effect.provideService(backupOfSurvivors(options), CurrentCluster, {})
    )
    expect(await Effect.runPromise(checkBackup(file))).toEqual(about)
    return {
      about,
      caveats: about.caveats?.map((caveat) => caveat.replaceAll(`${root}/`, "")),
      sources: Object.fromEntries(Object.entries(sources).map(([group, source]) => [group, basename(source)])),
      values: Object.fromEntries(Object.keys(sources).map((group) => [group, valueIn(file, group, "source")])),
      log: sharing === undefined ? valueIn(file, defaultGroup, "log") : undefined
    }
  }
  return { backUp, root, start, stopped }
}

const starting = (text: string): string => expect.stringMatching(new RegExp(`^${RegExp.escape(text)}`))

describe("an unsharded cluster", () => {
  /** From the least to the most up-to-date. */
  const logs: Readonly<Record<string, Log>> = {
    long: { terms: [1, 1, 1, 1, 1, 1], currentTerm: 9 },
    compacted: { terms: [2], currentTerm: 8 },
    short: { terms: [2, 2, 2], currentTerm: 7 },
    longer: { terms: [1, 1, 1, 2], currentTerm: 2 },
    latest: { terms: [1, 1, 3], currentTerm: 4 }
  }

  test("of any two directories, in either order, the backup has the whole of the more up-to-date log", async () => {
    const { backUp, stopped } = scene()
    const names = Object.keys(logs)
    for (const name of names) await stopped(name, logs[name]!)
    for (const data of names.flatMap((a) => names.filter((b) => b !== a).map((b) => [a, b]))) {
      const best = names.findLast((name) => data.includes(name))!
      const { currentTerm, terms } = logs[best]!
      expect(await backUp({ data })).toMatchObject({
        about: { cluster: "c", index: terms.length, term: currentTerm, unconfirmed: true },
        caveats: [starting(`the cluster has the whole log of ${best} (the most up-to-date of 2), which no quorum`)],
        sources: { [defaultGroup]: best },
        values: { [defaultGroup]: best },
        log: terms.map((_, n) => `${n + 1},`).slice(2).join("") || null
      })
    }
  })

  test.each<[string, Partial<BackupMetadata>, string]>([
    ["a later last term", { lastTerm: 3, term: 3, index: 2 }, "s2"],
    ["a longer log of the same term", { lastTerm: 2, term: 2, index: 4 }, "s2"],
    ["a shorter log of the same term", { lastTerm: 2, term: 9, index: 2 }, "short"],
    ["only a later current term", { lastTerm: 1, term: 9, index: 9 }, "short"],
    ["a confirmed state, which has only its current term", { term: 3, index: 2 }, "s2"]
  ])("a survivor with %s is compared with a directory", async (_, log, best) => {
    const { backUp, start, stopped } = scene()
    await stopped("short", logs["short"]!)
    await start("s1", { logs: { [defaultGroup]: { lastTerm: 1 } } })
    await start("s2", { logs: { [defaultGroup]: log } })
    expect(await backUp({ data: ["short"], from: ["s2", "s1"] })).toMatchObject({
      values: { [defaultGroup]: best },
      caveats: [expect.stringContaining(`${best} (the most up-to-date of 3)`)]
    })
  })

  test("a source without entries or of another cluster is refused, even beside a better one", async () => {
    const { backUp, start, stopped } = scene()
    await stopped("good", logs["latest"]!)
    await stopped("new", { terms: [] })
    await stopped("voted", { terms: [], currentTerm: 5 })
    await stopped("foreign", logs["long"]!, { cluster: "other" })
    await stopped("sharded", { terms: [1] }, { group: "1" })
    await start("s1", { logs: { [defaultGroup]: { cluster: "other" } } })
    await expect(backUp({ data: ["good", "new"] })).rejects.toThrow(/new: the directory has no server data$/)
    await expect(backUp({ data: ["good", "voted"] })).rejects.toThrow(/voted: the directory has no server data$/)
    await expect(backUp({ data: ["good", "foreign"] })).rejects.toThrow(/foreign has data of cluster "other"/)
    await expect(backUp({ data: ["good", "sharded"] })).rejects.toThrow(/sharded has data of a sharded cluster/)
    await expect(backUp({ data: ["good"], from: ["s1"] })).rejects.toThrow(/s1 has data of cluster "other"/)
    await expect(backUp({ from: ["s9"] })).rejects.toThrow("the http address of s9 is unknown")
  })
})

describe("a sharded cluster", () => {
  const all = ["1", "2", "controller"]
  const inPart = "a cross-shard transaction that has lost a write may be restored in part"

  test("each group's source is chosen separately, and other files among the groups are ignored", async () => {
    const { backUp, root, stopped } = scene(sharding)
    for (const group of all) await stopped("a", { terms: [group === "1" ? 3 : 1] }, { group })
    for (const group of ["1", "2"]) await stopped("b", { terms: [2] }, { group })
    fs.writeFileSync(join(root, "a", "groups", ".hidden"), "")
    fs.mkdirSync(join(root, "b", "groups", "controller"))
    const values = { 1: "a", 2: "b", controller: "a" }
    for (const data of [["a", "b"], ["b", "a"]]) {
      const { about, caveats, ...found } = await backUp({ data })
      expect(found).toEqual({ values, sources: values })
      expect(about).toMatchObject({ shards: 2, unconfirmed: true, groups: { 1: { term: 3 }, 2: { term: 2 } } })
      expect(caveats!.toSorted()).toEqual([
        inPart,
        starting("group 1 has the whole log of a (the most up-to-date of 2), which"),
        starting("group 2 has the whole log of b (the most up-to-date of 2), which"),
        starting("the controller has the whole log of a, which")
      ])
    }
  })

  test("a directory is preferred to a leader, and a leader to a survivor, whatever their logs are", async () => {
    const { backUp, start, stopped } = scene(sharding)
    for (const group of ["1", "2"]) await stopped("a", { terms: [1] }, { group })
    await start("s1", { leads: all, logs: { 1: { term: 5 }, 2: { term: 5 }, controller: { term: 5 } } })
    await start("s2", { logs: { controller: { term: 9, lastTerm: 9, index: 9 } } })
    expect(await backUp({ data: ["a"], from: ["s2"] })).toMatchObject({
      values: { 1: "a", 2: "a", controller: "s1" },
      caveats: [
        starting("group 1 has the whole log of a, which"),
        starting("group 2 has the whole log of a, which"),
        starting("group 1 has a leader, whose later writes the backup lacks"),
        starting("group 2 has a leader, whose later writes the backup lacks"),
        inPart
      ]
    })
    const { about, values } = await backUp({ from: ["s2"], without: ["1"] })
    expect([values, about.unconfirmed, about.caveats]).toEqual([
      { 1: "s1", 2: "s1", controller: "s1" },
      undefined,
      undefined
    ])
  })

  test("a group without a leader comes from the best of the survivors that have it", async () => {
    const { backUp, start } = scene({ ...sharding, hashTags: true })
    const log = (lastTerm: number) => ({ hashTags: true, term: 9, lastTerm }) as const
    await start("s1", { logs: { 1: log(2), 2: log(1) } })
    await start("s2", { logs: { 1: log(1), 2: log(2), controller: log(1) } })
    await start("s3", { logs: {} })
    await start("s4", { logs: { 1: {} } })
    expect(await backUp({ from: ["s1", "s2"] }))
      .toMatchObject({ about: { hashTags: true }, values: { 1: "s1", 2: "s2", controller: "s2" } })
    await expect(backUp({ from: ["s2", "s3"] })).rejects.toThrow("s3 is down, or runs no group")
    await expect(backUp({ from: ["s2", "s4"] })).rejects.toThrow("s4 has data of a cluster whose hashTags differ")
    await expect(backUp({ without: all })).rejects.toThrow("no group has a leader")
  })

  test("each lost group must be given up by its name", async () => {
    const { backUp, stopped } = scene(sharding)
    await stopped("a", { terms: [1] }, { group: "1" })
    await expect(backUp({ data: ["a"], without: ["2"] })).rejects.toThrow(
      /the controller has no leader.*--without controller$/
    )
    await expect(backUp({ data: ["a"], without: ["controller", "1"] })).rejects.toThrow(/--without 2$/)
    expect((await backUp({ data: ["a"], without: all })).caveats).toEqual([
      starting("group 1 has the whole log of a,"),
      starting("group 2 is missing"),
      starting("the controller is missing"),
      "no copy was found of these shards, which are empty: 2",
      inPart
    ])
  })

  test.each<[Partial<Sharding>, string]>([
    [{ shards: 3 }, "the data has 2 shards"],
    [{ hashTags: true }, "hashTags differ"]
  ])("a cluster file with %o does not fit the directories", async (other, reason) => {
    const { backUp, stopped } = scene({ ...sharding, ...other })
    for (const group of all) await stopped("a", { terms: [1] }, { group })
    await expect(backUp({ data: ["a"] })).rejects.toThrow(reason)
  })
})
