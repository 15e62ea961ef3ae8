import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { begin, openScenario } from "../../../check/models/scenarios/runner/Stepper.ts"
import { link } from "../../../check/playground/page/engine/link.ts"
import type { Engine } from "../../../check/playground/page/engine/link.ts"
import { compileRules } from "../../../check/playground/page/engine/Rules.ts"
import { offeredBugs, suiteFor, topicOf } from "../../../check/playground/search/bugs.ts"
import { differences } from "../../../check/playground/search/explanation.ts"
import { runTo } from "../../../check/playground/search/Run.ts"
import { runSearch } from "../../../check/playground/search/runSearch.ts"
import type { Found, Outcome, Request, Run } from "../../../check/playground/search/Search.ts"
import { after } from "../../../check/playground/search/Space.ts"
import { ruleFiles } from "../../../check/playground/ruleFiles.ts"
import { long } from "../../support/long.ts"
import { playgroundData } from "../../support/Playground.ts"

const data = await playgroundData()
const engineWith = (mutant: string): Engine => link(compileRules(data, { mutant }).plainCode)
const searched = (request: Request, mutant?: string): Promise<Outcome> =>
  (mutant === undefined ? runSearch : engineWith(mutant).runSearch)(request, () => {})
const run = (...commands: Array<string>): Run => runTo(after(begin(["servers 3"]), commands))

const found = async (request: Request, mutant?: string): Promise<Found> => {
  const outcome = await searched(request, mutant)
  if (outcome.verdict !== "found") throw new Error(outcome.summary)
  return outcome
}

describe("a search of the playground", () => {
  it("names its bounds when it is complete", long, async () => {
    const { explorations, summary, verdict } = await searched({ from: [data.models["split-vote"]!] })
    expect(verdict).toBe("exhausted")
    expect(explorations).toMatchObject([{ states: data.models["split-vote"]!.distinct, status: "complete" }])
    expect(summary).toMatch(/no violation in [\d,]+ states, within these bounds: \d servers, terms ≤ \d/)
  })

  it("is undecided if one exploration reaches the memory limit, although a later one is complete", long, async () => {
    const outcome = await searched({ from: [data.models["snapshot"]!, data.models["one-server"]!], memory: 2 ** 20 })
    expect(outcome.explorations.map(({ status }) => status)).toEqual(["memory limit", "complete"])
    expect(outcome).toMatchObject({ verdict: "undecided", summary: expect.stringMatching(/^Undecided/) })
  })

  it("refuses an invariant or a goal that it does not know", async () => {
    await expect(searched({ from: run(), goal: { violates: "Atomic" } })).rejects.toThrow("Atomic is not an invariant")
    await expect(searched({ from: run(), goal: { reaches: "toString" } })).rejects.toThrow("no goal toString")
  })

  it("finds a shortest way to a goal", async () => {
    const { commands } = await found({ from: run("elect s1 by s2"), goal: { reaches: "twoLeaders" } })
    expect(commands.map((command) => command.split(" ")[0])).toEqual(["timeout", "deliver", "deliver"])
  })

  it.each([["crash s3", "restart s3"], ["partition s1 | s2 | s3", "heal"]])(
    "reaches the goal after `%s` only by starting with `%s`",
    async (fault, repair) => {
      const from = run("elect s1 by s2", "replicate s1 to s2", "drop all", "partition s1 | s2 s3", fault)
      const goal = { reaches: "twoLeaders" }
      expect(await searched({ from, goal, bounds: { terms: 1 } })).toMatchObject({ verdict: "exhausted" })
      expect((await found({ from, goal })).commands[0]).toBe(repair)
    }
  )

  it("delivers no message that was dropped", async () => {
    const states = async (...commands: Array<string>): Promise<number | undefined> =>
      (await searched({ from: run("elect s1 by s2 s3", ...commands), bounds: {} })).explorations[0]?.states
    expect(await states("drop all")).toBe(1)
    expect(await states()).toBeGreaterThan(1)
  })

  it("skips an invariant that is already violated, and finds another violation", async () => {
    const first = await found({ from: run() }, "E07")
    const second = await found({ from: { ...first.start, commands: first.commands } }, "E07")
    expect(second.name).not.toBe(first.name)
  })

  it("keeps the messages that correct rules would ignore, if the rules react to them", async () => {
    const pruned = { ...data.models["zoo-late-vote"]!, prune: true }
    expect((await found({ from: [pruned], goal: { violates: "ElectionSafety" } }, "E09")).name).toBe("ElectionSafety")
  })

  it("reports a violation by the restart that precedes it", async () => {
    const request = { from: run("timeout s1", "crash s1"), goal: { violates: "RestartKeeps" } }
    expect((await found({ ...request, bounds: { recover: true } }, "E01")).commands).toEqual(["restart s1"])
  })

  it("loses a committed entry from the middle of Figure 8 with C01, and not with the correct rules", long, async () => {
    let tree = openScenario(readFileSync("check/models/scenarios/figure-8.txt", "utf8"))
    while (tree.children.length === 1) tree = tree.children[0]!
    const request = {
      from: runTo(after(tree.moment, ["drop all"])),
      goal: { violates: "LeaderCompleteness" },
      bounds: { terms: 1, recover: true }
    }
    expect((await found(request, "C01")).commands).toContain("timeout s5")
    expect(await searched(request)).toMatchObject({ verdict: "exhausted" })
  })

  it("starts from a step of a model's run", async () => {
    const whole = await found({ from: [data.models["shards-move"]!], goal: { violates: "RefinesKV" } }, "G07")
    const from = { setup: whole.start.setup, commands: whole.commands.slice(0, 2) }
    const rest = await found({ from, goal: { violates: "RefinesKV" } }, "G07")
    expect(rest.commands).toHaveLength(whole.commands.length - 2)
  })
})

describe("the offered bugs", () => {
  it("cover all three layers, each under a topic", () => {
    const bugs = offeredBugs(data)
    expect(bugs.map(({ id }) => id)).toEqual(expect.arrayContaining(["C01", "Q02", "Q08", "K08", "G07", "TX1"]))
    expect(bugs.filter((bug) => topicOf(bug) === "Others")).toEqual([])
  })

  it("have models for an edit of every rule file", () => {
    for (const file of ruleFiles) {
      const suite = suiteFor(data, { ...data.texts, [file]: "" })
      expect(suite.length).toBeGreaterThan(0)
      expect(suite).not.toContain(undefined)
    }
  })

  it.each([
    ["G01", "g1's frozen copy of shard 1 holds {k1=x} instead of {}"],
    ["G15", "g1's frozen copy of shard 1 wrongly stores a reply to request 1 of session 101"],
    ["TX10", "the reader is told that shard 1 has version 0.0.1 instead of 0.1.1"]
  ])("say in one sentence how %s acts", async (id, sentence) => {
    const { model, name } = offeredBugs(data).find((bug) => bug.id === id)!.shownBy
    const { commands, start } = await found({ from: [data.models[model]!], goal: { violates: name } }, id)
    const engine = engineWith(id)
    let [actual, correct] = [engine.begin(start.setup), begin(start.setup)]
    for (const line of [...start.commands, ...commands]) {
      if (differences(actual, correct).length > 0) break
      actual = engine.step(actual, line).at(-1)!
      correct = after(correct, [line])
    }
    expect(differences(actual, correct)).toEqual([sentence])
  })
})
