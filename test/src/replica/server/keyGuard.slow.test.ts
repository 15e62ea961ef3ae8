import * as HashSet from "effect/HashSet"
import * as Schema from "effect/Schema"
import { existsSync } from "node:fs"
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

const refusal = /seats is safe only on a single server: .*state.taken .*Schema.Struct/

it.each([[ids, false], [ids, true], [["s1"], true]])(
  "a server with class keys does not start with the servers %o and join: %s, and creates no directory",
  async (servers, join) => {
    const site = await Site.make()
    await expect(serve(site, byClass, "s1", { cluster: site.file("cluster.json", servers), join }))
      .rejects.toMatchObject({ _tag: "StartError", message: expect.stringMatching(refusal) })
    expect(existsSync(site.path("s1"))).toBe(false)
  }
)

it("a version that adds class keys does not start in a running group, and one that removes them does", async () => {
  const site = await Site.make()
  watchLog()
  const [pair, cluster] = [["s1", "s2"], site.file("two.json", ["s1", "s2"])]
  const old = await Promise.all(pair.map((id) => serve(site, byStruct, id, { cluster })))
  await old[0]!.submit({ n: 1 })
  await Promise.all(old.map((node) => node.close()))

  const before = site.contentOf("s1")
  const adds = defineMachine({ ...byClass, version: 2, previous: byStruct })
  await expect(serve(site, adds, "s1", { cluster })).rejects.toThrow(refusal)
  expect(site.contentOf("s1")).toEqual(before)

  // Both kinds of keys have one stored form, so the directories can stand for those of a group with class keys.
  const migrate = ({ taken }) => ({ taken: HashSet.map(taken, ({ n }) => ({ n })) })
  const removes = defineMachine({ ...byStruct, version: 2, previous: byClass, migrate })
  const [first] = await Promise.all(pair.map((id) => serve(site, removes, id, { cluster })))
  await expect.poll(first!.canDeletePrevious, { timeout: 300_000 }).toBe(true)
  expect(await first!.submit({ n: 2 })).toBe(1)
})

it("a single server refuses a second member, until its keys are a Struct", async () => {
  const [site, log] = [await Site.make(), watchLog()]
  const [one, two] = [site.file("one.json", ["s1"]), site.file("two.json", ["s1", "s2"])]
  const first = await serve(site, byClass, "s1", { cluster: one })
  expect(await first.submit(new Seat({ n: 1 }))).toBe(0)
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
