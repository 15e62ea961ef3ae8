// Goal: the search of many models keeps its order, and its report claims no more than it has searched.
import { expect, test } from "vitest"
import { editedLayers, isUnaffected } from "../../../../check/models/compare/editedLayers.ts"
import { searchModels } from "../../../../check/models/compare/searchModels.ts"
import { exploreLiveness } from "../../../../check/models/families/exploreLiveness.ts"
import { specOfLine } from "../../../../check/models/scenarios/runner/ModelRunSetup.ts"
import { everyModel, isLarge, knownStates, raftModels } from "../../../../check/models/table/load.ts"
import type { ModelSpec, RaftSpec } from "../../../../check/models/table/Table.ts"
import { searchReport } from "../../../../cli/common/searchReport.ts"

const table = everyModel()
const named = (name: string): ModelSpec => table.find((spec) => spec.name === name)!
const oneServer: RaftSpec = raftModels().find(({ name }) => name === "one-server")!

const searched = async (
  specs: ReadonlyArray<ModelSpec>,
  processMemory = Infinity,
  signal = new AbortController().signal
) => {
  const started = new Set<string>()
  const search = await searchModels(specs, {
    signal,
    processMemory,
    onProgress: ({ pass, spec }) => started.add(`${pass} ${spec.name}`)
  })
  return { started: [...started], search, ...searchReport(specs, { search }, signal.aborted ? "timeout" : undefined) }
}

test("small models come first, and a model of unknown size gets only the small budget", async () => {
  const { started, text, verdict } = await searched(
    ["large-restarts", "election", "zoo-two-two", "kv-retry"].map(named)
  )
  expect(started).toEqual([
    "small zoo-two-two",
    "small kv-retry",
    "small election",
    "small large-restarts",
    "full election"
  ])
  expect(verdict).toBe("holds")
  expect(text).toContain("Searched completely: 3 of 4 models, with 22,143 states.")
  expect(text).toMatch(/Too large for this search.*: large-restarts\./)
})

test("the models of an edited layer come first, unless all pins are stale", async () => {
  const started: Array<string> = []
  const onProgress = ({ spec }) => void (started.includes(spec.name) || started.push(spec.name))
  const options = { signal: new AbortController().signal, processMemory: Infinity, onProgress }
  await searchModels(["zoo-two-two", "kv-retry"].map(named), { ...options, firstLayers: editedLayers(["sessions"]) })
  expect(started).toEqual(["kv-retry", "zoo-two-two"])
  expect(editedLayers(["raft", "sessions", "shards"])).toEqual([])
  const layers = new Set<string>(table.map(({ layer }) => layer))
  expect(["raft", "sessions", "shards"].flatMap((part) => editedLayers([part])).filter((layer) => !layers.has(layer)))
    .toEqual([])
})

test("only the models of Raft count as unaffected, because the proof reads only some files of the store", () => {
  const affected = (...stale: Array<string>) =>
    ["election", "kv-retry", "transactions", "disk"].filter((name) => !isUnaffected(named(name), stale))
  expect([affected(), affected("raft"), affected("shards")])
    .toEqual([
      ["kv-retry", "transactions", "disk"],
      ["election", "kv-retry", "transactions", "disk"],
      ["kv-retry", "transactions", "disk"]
    ])
  expect(editedLayers([])).toContain("kv")
})

test("a stall is a violation, and its command asks for liveness", () => {
  const stall = { model: "one-server", summary: "violates EventuallyLeader" }
  const { text, verdict } = searchReport([], { search: { counterexample: undefined, visits: [] }, stall })
  expect([verdict, text]).toEqual(["violated", expect.stringContaining("lockstep explore one-server --liveness")])
})

test("an unreached goal and an impossible opening are reported after all other models were searched", async () => {
  const unreached = { ...oneServer, name: "unreached", mustReach: ["TwoLeaders"] }
  const impossible = { ...oneServer, name: "impossible", root: ["heartbeat s1"] }
  const { json, started, text, verdict } = await searched([unreached, impossible, named("conflict")])
  expect([verdict, started.at(-1)]).toEqual(["violated", "small conflict"])
  expect(json["problems"]).toEqual([
    { model: "unreached", summary: "never reaches TwoLeaders" },
    { model: "impossible", summary: expect.stringContaining("step 1 of its opening script") }
  ])
  expect(text).toContain("To repeat the first finding: lockstep explore unreached")
})

test("a search without time or memory is undecided, and names the unfinished models", async () => {
  const late = await searched([oneServer], Infinity, AbortSignal.abort())
  expect(late.json).toMatchObject({ verdict: "undecided", stopped: "timeout" })
  expect(late.text).toContain("Not finished: one-server.")
  expect((await searched([named("election")], 1)).json).toMatchObject({ verdict: "undecided", stopped: "memory" })
})

test("the zoo's models hold, and have the sizes that the table states", async () => {
  const zoo = table.filter(({ scope, states }) => scope === "zoo" && states !== undefined)
  const { search, verdict } = await searched(zoo)
  expect([verdict, zoo.length > 0]).toEqual(["holds", true])
  for (const { result, spec } of search.visits) expect(result?.distinct, spec.name).toBe(spec.states)
})

test("the zoo's models that state a size for liveness make progress, and have that size", async () => {
  const zoo = table.filter(({ liveness, scope }) => scope === "zoo" && liveness !== undefined)
  expect(zoo.length).toBeGreaterThan(0)
  for (const spec of zoo) {
    const { calm, chaos, complete, violations } = await exploreLiveness(spec)
    expect({ complete, violations, distinct: chaos + calm }, spec.name)
      .toEqual({ complete: true, violations: [], distinct: spec.liveness.distinct })
  }
})

test("besides the large models, only three have no known size, as the manual says", () => {
  expect(table.filter((spec) => !isLarge(spec) && knownStates(spec) === undefined).map(({ name }) => name))
    .toEqual(["zoo-unapplied", "zoo-unapplied-restart", "zoo-two-removals"])
})

test("a scenario can name each model that the search visits", () => {
  for (const { name } of table) expect(specOfLine(`model ${name}`).name).toBe(name)
})
