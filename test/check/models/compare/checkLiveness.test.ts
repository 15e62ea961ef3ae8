// Goal: progress is checked in every model, of both. Method: explore each, and compare with what TLC gave.
import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { livenessNames } from "../../../../check/models/raft/Liveness.ts"
import { runScenario } from "../../../../check/models/scenarios/runner/Scenario.ts"
import { successors } from "../../../../check/tools/explorer/Naive.ts"
import { fromEndless } from "../../../../check/models/compare/FromEndless.ts"
import { exploreLiveness, livenessViolations } from "../../../../check/models/compare/checkLiveness.ts"
import { raftModels, specDirectory } from "../../../../check/models/table/load.ts"
import { raftModel } from "../../../../check/models/families/RaftModel.ts"

const models = raftModels().filter(({ edges, scope }) => edges && scope === "check")
const quick = models.filter(({ liveness }) => liveness?.scope === "check")

describe("After the chaos, what must come does, and stays", () => {
  for (const spec of quick) {
    it(`${spec.name}: as many states as TLC found, and every property`, async () => {
      const found = await exploreLiveness(spec)
      expect(livenessViolations(found)).toEqual([])
      expect(found.chaos + found.calm).toBe(spec.liveness!.distinct)
    })
  }

  it("each property is missed somewhere before it comes", async () => {
    const missed = new Set<string>()
    for (const spec of quick) for (const name of (await exploreLiveness(spec)).missed) missed.add(name)
    expect([...missed].sort()).toEqual(livenessNames.filter((name) => name.startsWith("Eventually")).sort())
  })
})

it("both have the same properties in the same order", () => {
  const text = readFileSync(new URL("Liveness.tla", specDirectory), "utf8")
  expect([...text.matchAll(/^(Eventually\w+|WithinHorizon) ==/gm)].map(([, name]) => name)).toEqual(livenessNames)
})

it("an endless behaviour is told as a scenario, and what repeats is marked", () => {
  const spec = models.find(({ name }) => name === "one-server")!
  const { root } = raftModel(spec)
  const { story, text } = fromEndless(spec, { name: "Nothing", chaos: [root], gone: [], stem: [], loop: [] })
  expect(story.title).toBe("violates Nothing: no further step is possible")
  expect(text).toContain("# The network becomes stable: ")
})

it("the steps that repeat have the numbers that they have in the scenario, after the opening and the crashes", () => {
  const spec = models.find(({ root, servers }) => servers === 3 && root.length > 0)!
  const model = raftModel(spec)
  const { step } = successors(model, model.root).find(({ step }) => step.message === undefined)!
  const gone = model.root.actors.map(({ id }) => id).filter((id) => id !== step.after.id).slice(0, 1)
  const { story, text } = fromEndless(spec, { name: "Nothing", chaos: [model.root], gone, stem: [], loop: [step] })
  const { depth } = runScenario(text, "endless").moment
  expect(story).toMatchObject({ title: `violates Nothing: steps ${depth} to ${depth} repeat forever`, numbers: [depth] })
})

it("an exploration that is stopped says so, and gives no verdict", async () => {
  const found = await exploreLiveness(quick[0]!, { signal: AbortSignal.abort() })
  expect(found.complete).toBe(false)
  expect(livenessViolations(found)).toEqual(["incomplete"])
})
