import { readFileSync } from "node:fs"
import { beforeAll, describe, expect, test, vi } from "vitest"
import { Theory } from "../../../../../check/models/proof/obligations/index.ts"
import { edited } from "../edited.ts"
import { solver, withoutSolver } from "../solver.ts"
import { compareWithCode, sampleSteps } from "./faithful.ts"

const read = (path) => readFileSync(new URL(`../../../../../${path}`, import.meta.url), "utf8")
const evaluatorOf = (sources) => new Theory({ sources, source: "spec", wanted: () => true }, "Safety").evaluator

describe.skipIf(!solver)(`The translated rules of spec${withoutSolver}`, () => {
  let steps
  beforeAll(async () => {
    steps = await sampleSteps(process.env.LOCKSTEP_SWEEP ? 4 : 1)
  })

  test("yield the results of the running code", async () => {
    const evaluator = evaluatorOf({ read })
    const { only, possible, undecided, wrong } = await compareWithCode({ evaluator, solver, steps })
    const open = [...possible, ...undecided]
    expect(wrong).toEqual([])
    expect(open.length, open.join()).toBeLessThanOrEqual(steps.length / 10)
    // These are all actions of Next but ReadAction, which changes no server.
    expect(new Set(only).size).toBe(20)
  })

  test.each([
    ["ApplyAction", "spec/Commit.tla", "!.lastApplied = @ + 1", "!.lastApplied = @ + 2"],
    ["TransferAction", "spec/Transfer.tla", "{TimeoutNow(s, j)}", "{}"],
    ["ReceivePreVoteRequest", "spec/Election.tla", "{PreVote(s, m.source, m.term", "{PreVote(s, m.dest, m.term"]
  ])("contradict the code if the rule of %s is changed", async (action, ...edit) => {
    const evaluator = evaluatorOf(edited(edit))
    const step = steps.find((step) => step.action === action)
    expect((await compareWithCode({ evaluator, solver, steps: [step] })).wrong).toEqual([action])
  })
})

test("The queries of a rule do not depend on the rules that were translated before", async () => {
  const last = "rule ReceiveAppendEntriesResponse"
  const queries = async (...topics) => {
    vi.resetModules()
    const { obligations, queryOf } = await import("../../../../../check/models/proof/obligations/index.ts")
    const all = [...obligations({ read }, "spec", (topic) => topics.includes(topic))]
    return all.map((o) => [o.name, queryOf(o)]).filter(([name]) => name.startsWith(last))
  }
  const alone = await queries(last)
  expect(alone.length).toBeGreaterThan(0)
  expect(await queries("rule TimeoutAction", "rule ClientRequestAction", last)).toEqual(alone)
})
