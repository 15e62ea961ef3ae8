// Goal: a server refuses bad options, and the data and peers of another machine.
import * as Effect from "effect/Effect"
import * as Layer from "effect/Layer"
import * as Logger from "effect/Logger"
import { existsSync } from "node:fs"
import { expect, test } from "vitest"
import { openServer } from "../../../../src/replica/server/openServer.ts"
import type { StartOptions } from "../../../../src/replica/server/options.ts"
import { readClusterFile, readStoreFile } from "../../../../src/shell/ClusterFile.ts"
import { layerServer } from "../../../../src/shell/startup/Server.ts"
import { main } from "../../../support/Program.ts"
import { prepared } from "../../../support/prepared.ts"
import { counter, counterNamed, Site } from "./Site.ts"

const patient = { timeout: 300_000 }

const logInto = (lines: Array<string>) => Logger.layer([Logger.make(({ message }) => lines.push(String(message)))])

const startStore = (cluster: string, folder: string): Promise<unknown> =>
  Effect.flatMap(readClusterFile(cluster), (file) => Layer.build(layerServer({ file, folder, id: "s1" })))
    .pipe(Effect.scoped, Effect.provide(logInto([])), Effect.runPromise)

test("bad options get one line, and create no directory", async () => {
  const site = await Site.make()
  const cluster = site.file("two.json", ["s1", "s2"])
  const cases: ReadonlyArray<readonly [Partial<StartOptions>, string]> = [
    [{ id: "s2" }, "id requires cluster"],
    [{ join: true }, "join requires cluster"],
    [{ cluster }, "id is required"],
    [{ cluster, id: "s3" }, "two.json: no server s3 (there are s1, s2)"],
    [{ cluster: site.path("absent.json") }, "absent.json: cannot be read"],
    [
      { cluster: site.file("sharded.json", ["s1"], { groups: { 1: ["s1"] } }) },
      "only the key-value store can be sharded"
    ],
    [{ cluster: site.file("long.json", ["s1"], { cluster: "c".repeat(190) }) }, "may have 189 characters together"],
    [{ cluster: site.file("reserved.json", ["s1"], { cluster: "c (machine m)" }) }, "is reserved"]
  ]
  for (const [options, message] of cases) await expect(site.start({ ...options, data: "d" })).rejects.toThrow(message)
  expect(existsSync(site.path("d"))).toBe(false)
  await expect(Effect.runPromise(readStoreFile(cluster))).rejects.toThrow("servers.s1.clients: Missing key")
})

test("a data directory belongs to one machine", patient, async () => {
  const site = await Site.make()
  const cluster = site.file("one.json", ["s1"], { forStore: true })
  await (await site.start({ cluster, data: "machine" })).close()
  await startStore(cluster, site.path("store"))
  const contents = () => [site.contentOf("machine"), site.contentOf("store")]
  const before = contents()

  await expect(site.start({ cluster, data: "store" }))
    .rejects.toThrow('store: the directory holds the data of the key-value store, not of the machine "counter"')
  await expect(site.start({ cluster, data: "machine" }, counterNamed("other")))
    .rejects.toThrow('the data of the machine "counter", not of the machine "other"')
  await expect(startStore(cluster, site.path("machine")))
    .rejects.toThrow('the data of the machine "counter", not of the key-value store')
  // Earlier releases know no machines, and compare this field with the name of their cluster.
  expect(JSON.parse(atob(before[0]!.identity!))).toMatchObject({ cluster: "c (machine counter)" })
  expect(contents()).toEqual(before)
})

test("a peer with another machine is refused, and refuses", patient, async () => {
  const site = await Site.make()
  const cluster = site.file("all.json", ["s1", "s2", "s3"], { forStore: true })
  await site.start({ cluster, id: "s2", data: "s2" }, counterNamed("other"))
  void site.run(main(), "serve", "--cluster", cluster, "--id", "s3", "--data", prepared(site.path("s3")))
  const lines: Array<string> = []
  const [own, other] = ['"c (machine counter)"', '"c (machine other)"']
  const refusals = [
    `the caller has cluster ${other}, s1 has cluster ${own}`,
    `the caller has cluster "c", s1 has cluster ${own}`,
    `the caller has cluster ${own}, s2 has cluster ${other}`,
    `the caller has cluster ${own}, s3 has cluster "c"`
  ]
  const missing = () => refusals.filter((refusal) => !lines.some((line) => line.includes(refusal)))
  await Effect.gen(function*() {
    const { replica } = yield* openServer(counter, { cluster, id: "s1", data: site.path("s1") })
    yield* Effect.promise(() => expect.poll(missing, { timeout: 200_000 }).toEqual([]))
    expect(yield* replica.status).toMatchObject({ term: 0, waitsFor: ["s2", "s3"] })
  }).pipe(Effect.scoped, Effect.provide(logInto(lines)), Effect.runPromise)
})

test("a longer cluster file adds no member to a server that began alone", patient, async () => {
  const site = await Site.make()
  const first = await site.start({ cluster: site.file("one.json", ["s1"]), data: "s1" })
  await first.submit(1)
  await first.close()
  const options = { cluster: site.file("all.json", ["s1", "s2", "s3"]), id: "s1", data: site.path("s1") }
  const { configuration } = await Effect.flatMap(openServer(counter, options), ({ replica }) => replica.status)
    .pipe(Effect.scoped, Effect.provide(logInto([])), Effect.runPromise)
  expect(configuration.voters).toEqual([["s1"]])
})
