// Goal: once a restore has written any data, a server has all of that data or refuses to start. Method: the directories
// are copied before each change to the disk, and each copy is opened as a server opens it. On simulated disks, the
// copies include power cuts. SQLite needs real files, which are also copied while it stages the snapshot.
import * as Context from "effect/Context"
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { chooser, ForgetfulDisk } from "../../../../check/runs/simulation/disk/ForgetfulDisk.ts"
import { filesOn } from "../../../../check/runs/simulation/system/SimulatedFiles.ts"
import { restoreCut } from "../../../../src/shell/backup/restore.ts"
import { layerData } from "../../../../src/shell/startup/DataDirectory.ts"
import { openFolder } from "../../../../src/shell/startup/GroupData.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { claim } from "../../../../src/shell/storage/Claim.ts"
import { Files } from "../../../../src/shell/storage/Files.ts"
import { defaultGroup } from "../../../../src/shell/Transport.ts"
import { long } from "../../../support/long.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

const mark = "unfinished-restore"
const refusal = "a restore into this directory has not finished"
const about = { cluster: "old", index: 7, term: 3, date: "2027-01-04T12:00:00.000Z", shards: 4 }
const realFiles = Context.get(Context.empty(), Files)

const layouts = [
  { name: "one server", servers: ["s1"] },
  { name: "three servers", servers: ["s1", "s2", "s3"] },
  {
    name: "shards",
    servers: ["s1", "s2", "s3"],
    groups: new Map([["1", ["s1", "s2"]], ["2", ["s3"]], ["controller", ["s1"]]])
  }
]

const groupsOf = ({ groups }, id) =>
  groups === undefined ? [defaultGroup] : [...groups.keys()].filter((group) => groups.get(group).includes(id))

const piecesOf = (group) => [`the first piece of ${group}`, `the second piece of ${group}`]

/** `onPiece` is called before and after each piece of a snapshot. */
const restore = ({ files, root }, { groups, servers }, storage, { ids = servers, onPiece = () => {} } = {}) => {
  const taken = (group) => ({
    ...about,
    *pieces() {
      for (const piece of piecesOf(group)) {
        onPiece()
        yield piece
      }
      onPiece()
    }
  })
  const cut = new Map([...groups?.keys() ?? [defaultGroup]].map((group) => [group, taken(group)]))
  const options = { about, cluster: { cluster: "new", storage, servers, groups } }
  const folders = new Map(ids.map((id) => [id, join(root, id)]))
  return Effect.runPromise(Effect.provideService(restoreCut({ ...options, folders }, cut), Files, files))
}

/** What a server finds: "all data", "refused", or a description of anything else. */
const start = ({ files, root }, layout, storage, id) =>
  Effect.gen(function*() {
    const folder = join(root, id)
    const sharded = layout.groups && (yield* openFolder({ file: { cluster: "new", storage }, folder, id }))
    for (const group of groupsOf(layout, id)) {
      const services = sharded === undefined
        ? yield* Layer.build(layerData({ cluster: "new", id, folder, storage }))
        : (yield* sharded.open(group)).storage
      const found = yield* Context.get(services, Storage).load
      if (found?.snapshot?.data.join() !== piecesOf(group).join()) return `${id} starts without the data of ${group}`
    }
    return "all data"
  }).pipe(
    Effect.catch(({ message }) => Effect.succeed(message.includes(refusal) ? "refused" : message)),
    Effect.scoped,
    Effect.provideService(Files, files),
    Effect.runPromise
  )

/** Each server has its own disk, so an fsync of one directory makes nothing durable in another server's. */
const simulated = (disks) => {
  const on = (name) => (path, ...rest) => filesOn(disks.get(path.split("/")[1]))[name](path, ...rest)
  return {
    root: "data",
    files: Object.fromEntries(Object.keys(realFiles).map((name) => [name, on(name)])),
    empty: (id) => disks.set(id, new ForgetfulDisk())
  }
}

const real = (root = temporaryDirectory()) => ({
  root,
  files: realFiles,
  empty: (id) => readdirSync(join(root, id)).forEach((name) => rmSync(join(root, id, name), { recursive: true }))
})

/** The directories after a kill and after some power cuts, at each point of a restore. */
const simulatedStops = async (layout) => {
  const disks = new Map(layout.servers.map((id) => [id, new ForgetfulDisk()]))
  const [stops, choose] = [[], chooser(1)]
  const stop = () => {
    for (let n = 0; n < 8; n++) {
      const after = (disk) => n === 0 ? disk.copy() : disk.powerCut(choose)
      stops.push(simulated(new Map([...disks].map(([id, disk]) => [id, after(disk)]))))
    }
  }
  for (const disk of disks.values()) disk.fault = stop
  await restore(simulated(disks), layout, "file")
  const unfinished = stops.splice(0)
  stop()
  return { unfinished, finished: stops }
}

/** The directories after a kill at each point of a restore. */
const realStops = async (layout, storage) => {
  const [{ root }, unfinished] = [real(), []]
  const stop = () => {
    unfinished.push(real())
    cpSync(root, unfinished.at(-1).root, { recursive: true })
  }
  const stopping = (effect) => Effect.andThen(Effect.sync(stop), effect)
  const watched = (disk) => ({
    ...disk,
    ...Object.fromEntries(
      ["write", "truncate", "rename", "remove"].map((name) => [name, (...args) => stopping(disk[name](...args))])
    )
  })
  const files = {
    ...realFiles,
    claim: (...args) => stopping(claim(...args)),
    open: (folder) => Effect.map(realFiles.open(folder), (found) => ({ ...found, disk: watched(found.disk) }))
  }
  await restore({ files, root }, layout, storage, { onPiece: stop })
  return { unfinished, finished: [real(root)] }
}

const namesIn = ({ files, root }, id) => files.exists(join(root, id)) ? files.list(join(root, id)) : []
const hasData = (site, id) => namesIn(site, id).some((name) => name !== mark && !name.startsWith("lock"))

describe.each([
  ["file, on simulated disks", "file", simulatedStops],
  ["file", "file", realStops],
  ["sqlite", "sqlite", realStops]
])("a restore that stops anywhere: %s", (_, storage, stopsOf) => {
  const outcomesOf = async (sites, layout) => {
    const outcomes = new Set()
    for (const site of sites) for (const id of layout.servers) outcomes.add(await start(site, layout, storage, id))
    return [...outcomes].sort()
  }

  test.each(layouts)("leaves no server that starts with a part of the data: $name", async (layout) => {
    const { finished, unfinished } = await stopsOf(layout, storage)
    const begun = unfinished.filter((site) => layout.servers.some((id) => hasData(site, id)))
    expect(begun.length).toBeGreaterThan(4)
    expect((await outcomesOf(begun, layout)).filter((outcome) => outcome !== "all data")).toEqual(["refused"])
    expect(await outcomesOf(finished, layout)).toEqual(["all data"])
  })
})

test.each(layouts)("after the advice of a refusal, each server has all data: $name", long, async (layout) => {
  for (const site of (await simulatedStops(layout)).unfinished) {
    const marked = layout.servers.filter((id) => namesIn(site, id).includes(mark))
    if (marked.length > 0) await expect(restore(site, layout, "file")).rejects.toThrow(refusal)
    marked.forEach(site.empty)
    await restore(site, layout, "file", { ids: layout.servers.filter((id) => !hasData(site, id)) })
    for (const id of layout.servers) expect(await start(site, layout, "file", id)).toBe("all data")
  }
})

const allNamesIn = (directory) => readdirSync(directory, { recursive: true }).sort()

test.each([["file", "checkpoint"], ["sqlite", "raft.sqlite"]])(
  "a finished restore leaves only the data, the identities and the locks: %s",
  async (storage, data) => {
    const [plain, sharded] = [real(), real()]
    await restore(plain, layouts[0], storage)
    await restore(sharded, layouts[2], storage, { ids: ["s3"] })
    const names = [data, "identity", "lock"].sort()
    expect(allNamesIn(join(plain.root, "s1"))).toEqual(names)
    expect(allNamesIn(join(sharded.root, "s3")))
      .toEqual(["groups", "groups/2", ...names.map((name) => `groups/2/${name}`), "identity", "lock"])
  }
)

test("a restore that one directory refuses changes no directory", async () => {
  const site = real()
  await restore(site, layouts[1], "file", { ids: ["s3"] })
  const before = allNamesIn(site.root)
  await expect(restore(site, layouts[1], "file")).rejects.toThrow("s3: isn't empty")
  expect(allNamesIn(site.root)).toEqual(before)
  expect(await start(site, layouts[1], "file", "s3")).toBe("all data")
})

test("a directory that another process has locked leaves the others unmarked, and a later restore succeeds", async () => {
  const site = real()
  const whileLocked = Effect.promise(() => restore(site, layouts[1], "file").catch(({ message }) => message))
  expect(await Effect.runPromise(Effect.scoped(Effect.andThen(claim(join(site.root, "s3"), () => false), whileLocked))))
    .toContain("s3: another process uses this directory")
  expect(allNamesIn(site.root)).toEqual(["s1", "s1/lock", "s2", "s2/lock", "s3", "s3/lock"])
  await restore(site, layouts[1], "file")
  expect(await start(site, layouts[1], "file", "s1")).toBe("all data")
})

test("a server that refuses a marked directory deletes nothing", async () => {
  const site = real()
  mkdirSync(join(site.root, "s1"))
  for (const name of [mark, "checkpoint.new"]) writeFileSync(join(site.root, "s1", name), "")
  expect(await start(site, layouts[0], "file", "s1")).toBe("refused")
  expect(allNamesIn(join(site.root, "s1"))).toEqual(["checkpoint.new", "lock", mark])
})
