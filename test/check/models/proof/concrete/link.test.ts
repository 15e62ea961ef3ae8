// Goal: real steps are explained by spec/proof/Link.tla, and lead to abstract states in which the invariant holds. This
// tests the theorem without the solver, the symbolic evaluator and the trusted functions' counterparts.
import { isDeepStrictEqual } from "node:util"
import { expect, it } from "vitest"
import { loadCode } from "../../../../../check/models/proof/concrete/index.ts"
import { worldActions } from "../../../../../check/models/raft/Actions.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"
import { randomExecutions, traces } from "./executions.ts"
import type { Execution } from "./executions.ts"
import { Observer, proofModules } from "./Observer.ts"

const abstractActions = ["Follows", "Campaigns", "Votes", "Wins", "Writes", "Accepts", "Commits", "Learns"]

const checkState = (observer: Observer): void => {
  for (const name of ["Invariant", "Consequences", "IndexLemmas"]) observer.check(name, observer.A)
}

const reading = (edits) => {
  const texts = mutate("of this test", edits, source)
  return (path: string) => texts.get(path) ?? source(path)
}

it("each step of traces/ is explained, and keeps the invariant and its consequences", () => {
  const observer = new Observer()
  for (const trace of traces()) observer.follow(trace, () => checkState(observer))
  expect(abstractActions.filter((name) => !observer.counts[name])).toEqual([])
  expect(observer.counts.steps).toBeGreaterThan(200)
})

it("the invariant and its consequences hold in random executions, and each of their premises is true at times", async () => {
  const observer = new Observer()
  for (const execution of await randomExecutions(3, 8, 400)) {
    observer.follow(execution, (count) => count % 100 === 0 && checkState(observer))
  }
  expect(observer.evaluator.unmetPremises()).toEqual([])
})

it("30,000 random steps of 5 to 7 servers are explained, with each rule and each abstract action", async () => {
  const observer = new Observer()
  const scale = process.env.LOCKSTEP_SWEEP ? 10 : 1
  for (const servers of [5, 6, 7]) {
    for (const execution of await randomExecutions(servers, 26 * scale, 600)) observer.follow(execution)
  }
  const required = [
    ...worldActions,
    ...abstractActions,
    ...["Wins", "Commits"].map((name) => `${name} in a joint configuration`),
    "a truncation",
    "an installed snapshot"
  ]
  expect(required.filter((name) => !observer.counts[name])).toEqual([])
  expect(observer.counts.steps).toBeGreaterThanOrEqual(30_000)
  expect(observer.evaluator.unmetPremises()).toEqual([])
})

it("a wrong part of the invariant is false in a real state", () => {
  const edit = { file: "spec/proof/Abstract.tla", from: "e \\preceq A.log[v] \\/ Lost(A, e, A.term[v])", to: "e \\preceq A.log[v]" }
  const observer = new Observer(proofModules(reading([edit])))
  expect(() => traces().forEach((trace) => observer.follow(trace, () => checkState(observer)))).toThrow("Invariant, AckedIsKept")
})

/** The execution up to the first message that the mutant handles differently, with the mutant's step. */
const deviating = (execution: Execution, { Handle }): Execution => {
  const steps = []
  for (const real of execution.steps) {
    const step = (real.message && Handle(real.before, real.message)) ?? real.step
    steps.push(isDeepStrictEqual(step, real.step) ? real : { ...real, step })
    if (steps.at(-1) !== real) break
  }
  return { ...execution, steps }
}

it.each([
  ["E07", "HasVoteLeft"],
  ["E04", "IsUpToDate"],
  ["R06", "Holds"],
  ["C01", "IsOfOwnTerm"]
])("a step of mutant %s is not explained: %s is false", async (id, part) => {
  const code = loadCode(reading(mutants.find((mutant) => mutant.id === id).edits), ["src/raft/Raft.ts"])
  const executions = await randomExecutions(5, 4)
  const observer = new Observer()
  expect(() => executions.forEach((execution) => observer.follow(deviating(execution, code)))).toThrow(part)
})
