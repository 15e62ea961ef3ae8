// Goal: the table of models is complete and well formed. `lockstep check` explores each model.
import { describe, expect, it } from "vitest"
import { explore } from "../../../check/tools/explorer/Explore.ts"
import { Actions } from "../../../src/raft/World.ts"
import { loadModels, modelsFile, modelsIn, raftModels, specDirectory } from "../../../check/models/table/load.ts"
import { worldActions } from "../../../check/models/raft/Actions.ts"
import { sometimes } from "../../../check/models/raft/Sometimes.ts"
import { raftModel } from "../../../check/models/families/RaftModel.ts"
import { readFileSync } from "node:fs"

const models = loadModels()

describe("Every model", () => {
  it("has a pin and something that it must reach, and its edges are compared up to 100,000 states", () => {
    for (const { edges, mustReach, name, pinned } of models) {
      expect(pinned, `${name} is not pinned: run lockstep equal --stale --pin`).toBeDefined()
      expect(mustReach.length, name).toBeGreaterThan(0)
      expect(edges, name).toBe(pinned!.distinct <= 100_000)
    }
  })

  it("together they have at least 500,000 states after pruning, in six models or more", () => {
    const pruned = raftModels().filter((m) => m.prune && m.scope === "check")
    expect(pruned.filter((m) => m.servers >= 3).length).toBeGreaterThanOrEqual(4)
    expect(pruned.reduce((sum, m) => sum + m.pinned!.distinct, 0)).toBeGreaterThanOrEqual(500_000)
  })

  it("has all actions of spec/World.tla's Next", () => {
    const next = /Next ==\n([\s\S]*?)\n\n/.exec(readFileSync(new URL("World.tla", specDirectory), "utf8"))![1]!
    expect([...next.matchAll(/\\\/ (\w+)\(i\)/g)].map(([, name]) => name)).toEqual(worldActions)
    expect(worldActions.slice(0, Actions.length)).toEqual(Actions.map(({ name }) => name))
  })

  it("a table that isn't well formed is refused in one line, with the model and the field", () => {
    const text = JSON.stringify(JSON.parse(readFileSync(modelsFile, "utf8")))
    expect(() => modelsIn(text.replace(/"maxTerm":\d+/, '"maxTerm":"two"')))
      .toThrow(/^spec\/models\.json: model election: .*number.* at \[0\]\["maxTerm"\]$/)
    expect(() => modelsIn(text.replace('"prune":', '"trim":'))).toThrow(/^spec\/models\.json: model election: .*"(trim|prune)"/)
    expect(() => modelsIn(text.slice(1))).toThrow(/^spec\/models\.json: .* JSON /)
  })

  it("a model that can't get where it must is noticed", async () => {
    const spec = raftModels().find((m) => m.name === "one-server")!
    const { result } = await explore(raftModel({ ...spec, mustReach: ["TwoLeaders"] }))
    expect(result.violations).toEqual([{ kind: "unreached", name: "TwoLeaders" }])
  })

  it("every reachability goal of Raft can be evaluated on compacted logs, which custom bounds add to any model", async () => {
    const spec = raftModels().find((m) => m.name === "first-two")!
    const left = { ...spec.left, requests: 1, snapshots: 1, restarts: 0 }
    const { result } = await explore(raftModel({ ...spec, left, mustReach: [...sometimes.keys()] }))
    expect(result.violations.filter(({ kind }) => kind !== "unreached")).toEqual([])
    expect(result.mustReach.find(({ name }) => name === "SnapshotInstalled")!.depth).toBeDefined()
  })

  it("pruning hides no state of the servers: with dead messages kept, the same tuples are reached", async () => {
    const spec = raftModels().find((m) => m.name === "unpruned")!
    const tuples = async (prune: boolean) => {
      const { graph } = await explore(raftModel({ ...spec, prune }))
      const found = new Set<string>()
      for (let n = 0; n < graph.size; n++) found.add(JSON.stringify(graph.world(n).actors))
      return { worlds: graph.size, found: [...found].sort() }
    }
    const [pruned, unpruned] = [await tuples(true), await tuples(false)]
    expect(pruned.worlds).toBeLessThan(unpruned.worlds)
    expect(pruned.found).toEqual(unpruned.found)
  })
})
