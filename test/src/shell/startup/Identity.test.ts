import * as Cause from "effect/Cause"
import * as Effect from "effect/Effect"
import * as Exit from "effect/Exit"
import { readdirSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeEach, expect, test } from "vitest"
import { DivergenceError, OnDivergence } from "../../../../src/shell/digests/DivergenceError.ts"
import { layerData } from "../../../../src/shell/startup/DataDirectory.ts"
import { identify, isFor } from "../../../../src/shell/startup/Identity.ts"
import { Storage } from "../../../../src/shell/Storage.ts"
import { layerFile } from "../../../../src/shell/storage/FileLog.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

let folder = ""
beforeEach(() => void (folder = temporaryDirectory()))

/** "": it is this one's data. */
const open = async (cluster: string, id: string, work: Effect.Effect<unknown, unknown, Storage> = Effect.void) => {
  const exit = await Effect.runPromiseExit(
    identify(folder, { cluster, id }).pipe(Effect.andThen(work), Effect.provide(layerFile(folder)))
  )
  return Exit.isSuccess(exit) ? "" : (Cause.squash(exit.cause) as Error).message.replaceAll(folder, "DIR")
}
const save = Storage.use((storage) =>
  storage.save({ sequence: 1, currentTerm: 1, votedFor: null, log: { keep: 0, append: [] } })
)

test("a new folder is whoever's comes first, and stays theirs", async () => {
  expect(await open("demo", "s1", save)).toBe("")
  expect(await open("demo", "s1")).toBe("")
  expect(await open("demo", "s2")).toBe("DIR: the directory holds the data of s1 of cluster \"demo\", not of s2 of cluster \"demo\"")
  expect(await open("other", "s1")).toBe("DIR: the directory holds the data of s1 of cluster \"demo\", not of s1 of cluster \"other\"")
})

test("a group's data has a folder below, and is that group's only", async () => {
  const groups = (group: string) => Effect.provide(save, layerData({ cluster: "demo", id: "s1", folder, group, storage: "file" }))
  await Effect.runPromise(groups("default"))
  await Effect.runPromise(groups("orders"))
  expect(readdirSync(folder)).toContain("log-1")
  expect(readdirSync(join(folder, "groups", "orders"))).toContain("log-1")
  renameSync(join(folder, "groups", "orders"), join(folder, "groups", "stock"))
  expect((await Effect.runPromise(Effect.flip(groups("stock")))).message).toBe(
    `${folder}/groups/stock: the directory holds the data of group "orders" of s1 of cluster "demo", not of group "stock" of s1 of cluster "demo"`
  )
})

test("a group whose state has differed is refused, also if the finding was cut short", async () => {
  const data = layerData({ cluster: "demo", id: "s1", folder, group: "1", storage: "file" })
  const error = new DivergenceError({ id: "s1", index: 7, sides: "" })
  await Effect.runPromise(Effect.provide(OnDivergence.useSync((store) => store(error)), data))
  const refusal = async () => (await Effect.runPromise(Effect.flip(Effect.provide(save, data)))).message
  expect(await refusal()).toContain("differed from that of a majority at index 7: ")
  writeFileSync(join(folder, "groups", "1", "diverged"), "")
  expect(await refusal()).toContain("differed from that of a majority: ")
})

test("a group's data is found only by the rule that gave keys their shards", async () => {
  const start = (more: { readonly hashTags?: true }) => Effect.provide(save, layerData({ cluster: "demo", id: "s1", folder, group: "1", storage: "file", ...more }))
  const refusal = async (more: { readonly hashTags?: true }) => (await Effect.runPromise(Effect.flip(start(more)))).message.replaceAll(folder, "DIR")
  await Effect.runPromise(start({}))
  expect(await refusal({ hashTags: true }))
    .toBe("DIR/groups/1: the directory holds the data of group \"1\" of s1 of cluster \"demo\", not of group \"1\" of s1 of cluster \"demo\" with hash tags")
  rmSync(join(folder, "groups"), { recursive: true })
  await Effect.runPromise(start({ hashTags: true }))
  expect(await refusal({})).toMatch(/ with hash tags, not of group "1" of s1 of cluster "demo"$/)
})

test("data of groups isn't taken for that of a server without them, and the other way round", async () => {
  const refusal = async (groups: "one" | "several") => {
    const exit = await Effect.runPromiseExit(isFor(folder, groups))
    return Exit.isSuccess(exit) ? "" : (Cause.squash(exit.cause) as Error).message.replaceAll(folder, "DIR")
  }
  expect([await refusal("one"), await refusal("several")]).toEqual(["", ""])
  await Effect.runPromise(Effect.provide(save, layerData({ cluster: "demo", id: "s1", folder, group: "1", storage: "file" })))
  expect([await refusal("one"), await refusal("several")]).toEqual(["DIR: the directory holds the data of a sharded cluster, but the cluster file has no groups", ""])
  rmSync(join(folder, "groups"), { recursive: true })
  expect(await open("demo", "s1", save)).toBe("")
  expect([await refusal("one"), await refusal("several")]).toEqual(["", "DIR: the directory holds the data of an unsharded cluster, but the cluster file has groups"])
})

test("data without an owner is nobody's", async () => {
  await Effect.runPromise(save.pipe(Effect.provide(layerFile(folder))))
  expect(await open("demo", "s1")).toBe("DIR: the directory has data, but no identity file")
})

test("a damaged owner is nobody", async () => {
  writeFileSync(join(folder, "identity"), "{")
  expect(await open("demo", "s1")).toBe("DIR/identity: the file names no owner")
})
