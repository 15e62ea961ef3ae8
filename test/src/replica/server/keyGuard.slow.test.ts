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

it("a single server only warns, and another may join it", async () => {
  const [site, log] = [await Site.make(), watchLog()]
  const first = await serve(site, byClass, "s1", { cluster: site.file("one.json", ["s1"]) })
  expect(await first.submit(new Seat({ n: 1 }))).toBe(0)
  expect(log()).toMatch(/seats is safe only on a single server: .*state.taken/)
  const second = await serve(site, byClass, "s2", { cluster: site.file("two.json", ["s1", "s2"]), join: true })
  await first.addMember("s2", { peers: site.address("s2", "peers") })
  expect(await second.submit(new Seat({ n: 2 }))).toBe(1)
})
