// Goal: real steps are explained by spec/proof/Link.tla, and lead to abstract states in which the invariant holds. This
// tests the theorem without the solver, the symbolic evaluator and the trusted functions' counterparts. Each step
// is also held to the assumption and the invariant of spec/proof/Folds.tla.
import { createRequire } from "node:module"
import { isDeepStrictEqual } from "node:util"
import { expect, it } from "vitest"
import { loadCode } from "../../../../../check/models/proof/concrete/index.ts"
import { worldActions } from "../../../../../check/models/raft/Actions.ts"
import { mutate } from "../../../../../check/zoo/mutants/Mutant.ts"
import { mutants } from "../../../../../check/zoo/mutants/mutants.ts"
import { source } from "../../../../../check/zoo/mutants/Workshop.ts"
import { CountSaved, lastIndex } from "../../../../../src/raft/index.ts"
import type { Execution } from "./executions.ts"

// Node loads these itself: Vitest turns each use of an import into a getter call, which doubles the evaluator's time.
const require = createRequire(import.meta.url)
const { randomExecutions, traces } = require("./executions.ts")
const { Observer, proofModules } = require("./Observer.ts")

const scale = process.env.LOCKSTEP_SWEEP ? 10 : 1

const abstractActions = ["Follows", "Campaigns", "Votes", "Wins", "Writes", "Saves", "Accepts", "Commits", "Learns"]

const checkState = (observer): void => {
  for (const name of ["Invariant", "Consequences", "IndexLemmas"]) observer.check(name, observer.A)
}

const lostTail = (): Execution => traces().find(({ name }) => name === "lost-tail.ndjson")

const reading = (edits) => {
  const texts = mutate("of this test", edits, source)
  return (path: string) => texts.get(path) ?? source(path)
}

it("each step of traces/ is explained, and keeps the invariant and its consequences, none of them vacuously", () => {
  const observer = new Observer()
  for (const trace of traces()) observer.follow(trace, () => checkState(observer))
  expect([...abstractActions, "Loses"].filter((name) => !observer.counts[name])).toEqual([])
  expect(observer.counts.steps).toBeGreaterThan(200)
  expect(observer.evaluator.unmetPremises()).toEqual([])
})

it("the invariant and its consequences hold at the end of short random executions", async () => {
  const observer = new Observer()
  for (const execution of await randomExecutions(3, 5 * scale, 140)) {
    observer.follow(execution)
    checkState(observer)
  }
  expect(abstractActions.filter((name) => !observer.counts[name])).toEqual([])
})

it("30,000 random steps of 5 to 7 servers are explained, with each rule and each abstract action", async () => {
  const observer = new Observer()
  for (const servers of [5, 6, 7]) {
    for (const execution of await randomExecutions(servers, 26 * scale, 600)) observer.follow(execution)
  }
  const required = [
    ...worldActions,
    ...abstractActions,
    ...["Wins", "Commits"].map((name) => `${name} in a joint configuration`),
    "a truncation",
    "an installed snapshot",
    "a second snapshot of one log"
  ]
  expect(required.filter((name) => !observer.counts[name])).toEqual([])
  expect(observer.counts.steps).toBeGreaterThanOrEqual(30_000)
  // The fuzzer's servers save each step at once, so only this trace meets the premises about Loses.
  observer.follow(lostTail())
  expect(observer.evaluator.unmetPremises()).toEqual([])
})

it("a wrong part of the invariant is false in a real state", () => {
  const edit = { file: "spec/proof/Abstract.tla", from: "A.log[v] \\/ Lost(A, e, A.term[v])", to: "A.log[v]" }
  const observer = new Observer(proofModules(reading([edit])))
  expect(() => traces().forEach((trace) => observer.follow(trace, () => checkState(observer))))
    .toThrow("Invariant, AckedIsKept")
})

it("a crash is not explained if the leader has counted itself for the entries that it loses", () => {
  const { steps, ...trace } = lostTail()
  const crash = steps.findIndex(({ action }) => action === "RestartAction")
  const { before } = steps[crash]
  const step = CountSaved(before, lastIndex(before.log), before.currentTerm)
  const counting = [{ action: "CountSavedAction", before, step }, { ...steps[crash], before: step.server }]
  expect(() => new Observer().follow({ ...trace, steps: [...steps.slice(0, crash), ...counting] }))
    .toThrow(/RestartAction of s1: false: .*MayLose, KeepsAcked/)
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

const longer = await randomExecutions(5, 4)

it.each([
  ["E07", "HasVoteLeft"],
  ["E04", "IsUpToDate"],
  ["R06", "Holds"],
  ["C01", "IsOfOwnTerm"]
])("a step of mutant %s is not explained: %s is false", (id, part) => {
  const code = loadCode(reading(mutants.find((mutant) => mutant.id === id).edits), ["src/raft/Raft.ts"])
  const observer = new Observer()
  expect(() => longer.forEach((execution) => observer.follow(deviating(execution, code)))).toThrow(part)
})

it("a snapshot that is no function of its log breaks the assumption of Folds.tla", () => {
  const withOwnData = ({ steps, ...execution }) => ({
    ...execution,
    steps: steps.map((real) => {
      if (real.action !== "SnapshotAction") return real
      const { server } = real.step
      const snapshot = { ...server.snapshot, data: [server.id] }
      return { ...real, step: { ...real.step, server: { ...server, snapshot } } }
    })
  })
  const observer = new Observer()
  expect(() => longer.forEach((execution) => observer.follow(withOwnData(execution))))
    .toThrow(/IsOwnImage|SnapshotIsImage/)
})
