import * as HashSet from "effect/HashSet"
import * as Schema from "effect/Schema"
import { expect, it, onTestFinished, vi } from "vitest"
import { defineMachine } from "../../../../src/replica/defineMachine.ts"
import { start } from "../../../../src/replica/node/start.ts"
import type { StartOptions } from "../../../../src/replica/server/options.ts"
import { Site } from "./Site.ts"

const fields = { n: Schema.Number }
class Seat extends Schema.Class<Seat>("Seat")(fields) {}

const seatsOf = <Key>(key: Schema.Codec<Key, { readonly n: number }>) =>
  defineMachine({
    name: "seats",
    version: 1,
    state: Schema.Struct({ taken: Schema.HashSet(key) }),
    command: key,
    initial: { taken: HashSet.empty() },
    apply: ({ taken }, seat) => [{ taken: HashSet.add(taken, seat) }, HashSet.size(taken)]
  })

const [byClass, byStruct] = [seatsOf(Seat), seatsOf(Schema.Struct(fields))]
const ids = ["s1", "s2", "s3"]

const serve = async (site: Site, machine: typeof byClass, id: string, options: Partial<StartOptions>) => {
  const node = await start(machine, { data: site.path(id), id, timeout: "5 minutes", ...options })
  onTestFinished(() => node.close())
  return node
}

const watchLog = (): () => string => {
  const spy = vi.spyOn(console, "error").mockImplementation(() => {})
  onTestFinished(() => spy.mockRestore())
  return () => spy.mock.calls.join("\n")
}

it("a new group of three refuses class keys at every server, and begins once they are a Struct", async () => {
  const [site, log] = [await Site.make(), watchLog()]
  const cluster = site.file("three.json", ids)
  const nodes = await Promise.all(ids.map((id) => serve(site, byClass, id, { cluster })))
  const refusal = /seats cannot begin a group of several servers: .*state.taken .*Schema.Struct/
  for (const node of nodes) await expect(node.submit(new Seat({ n: 1 }))).rejects.toThrow(refusal)
  expect(log()).toMatch(refusal)
  await Promise.all(nodes.map((node) => node.close()))

  const [first] = await Promise.all(ids.map((id) => serve(site, byStruct, id, { cluster })))
  expect(await first!.submit({ n: 1 })).toBe(0)
})

it("an existing group of three only warns, also at a server whose directory is empty", async () => {
  const [site, log] = [await Site.make(), watchLog()]
  const cluster = site.file("three.json", ids)
  const old = await Promise.all(ids.map((id) => serve(site, byStruct, id, { cluster })))
  await old[0]!.submit({ n: 1 })
  await Promise.all(old.map((node) => node.close()))

  const [first] = await Promise.all(["s1", "s2"].map((id) => serve(site, byClass, id, { cluster })))
  expect(await first!.submit(new Seat({ n: 1 }))).toBe(1)
  await serve(site, byClass, "s3", { cluster, data: site.path("empty") })
  expect(log().match(/seats is safe only on a single server/g)).toHaveLength(3)
  expect(log()).not.toContain("cannot begin")
})

it("a single server refuses a second member, until its keys are a Struct", async () => {
  const [site, log] = [await Site.make(), watchLog()]
  const [one, two] = [site.file("one.json", ["s1"]), site.file("two.json", ["s1", "s2"])]
  const first = await serve(site, byClass, "s1", { cluster: one })
  expect(await first.submit(new Seat({ n: 1 }))).toBe(0)
  const refusal = /seats is safe only on a single server: .*state.taken/
  expect(log()).toMatch(refusal)
  const second = await serve(site, byStruct, "s2", { cluster: two, join: true })
  const peers = site.address("s2", "peers")
  for (const learner of [true, false]) {
    await expect(first.addMember("s2", { peers, learner }))
      .rejects.toMatchObject({ _tag: "ChangeRefused", reason: expect.stringMatching(refusal) })
  }
  expect(await site.lockstep("admin", "add", "s2", "--cluster", two))
    .toMatchObject({ code: 2, stderr: expect.stringMatching(refusal) })
  expect(await first.status()).toMatchObject({ voters: ["s1"], learners: [] })
  await first.close()

  const corrected = await serve(site, byStruct, "s1", { cluster: one })
  expect(await corrected.submit({ n: 2 })).toBe(1)
  await corrected.addMember("s2", { peers })
  expect(await second.submit({ n: 3 })).toBe(2)
})

it("a group that already has two members may still add one", async () => {
  const site = await Site.make()
  watchLog()
  const [pair, cluster] = [["s1", "s2"], site.file("two.json", ["s1", "s2"])]
  const old = await Promise.all(pair.map((id) => serve(site, byStruct, id, { cluster })))
  await old[0]!.submit({ n: 1 })
  await Promise.all(old.map((node) => node.close()))

  const [first] = await Promise.all(pair.map((id) => serve(site, byClass, id, { cluster })))
  await first!.submit(new Seat({ n: 2 }))
  const all = site.file("three.json", ids)
  await serve(site, byClass, "s3", { cluster: all, join: true })
  expect(await site.lockstep("admin", "add", "s3", "--cluster", all)).toMatchObject({ code: 0 })
})
