// Goal: real steps preserve the invariant of heartbeat rounds in spec/proof/Reads.tla.
import { expect, it } from "vitest"
import { serverValue, stepValue } from "../../../../../check/models/proof/concrete/index.ts"
import { long } from "../../../../support/long.ts"
import { randomExecutions } from "./executions.ts"
import { Observer } from "./Observer.ts"

const executions = await randomExecutions(3, 5, 400)

/** Follows each execution. Returns the number of responses with a round. */
const followRounds = (change = (step) => step): number => {
  const observer = new Observer()
  const { evaluator } = observer
  let responses = 0
  for (const execution of executions) {
    let H
    observer.follow(execution, (count) => {
      const { before, step } = execution.steps[count - 1]
      const [s, r] = [serverValue(before), serverValue(step.server)]
      H ??= evaluator.call("NoRounds")
      observer.check("KeepsRounds", H, s, stepValue(change(step)))
      H = evaluator.call("WithRoundOf", H, r)
      responses += step.sends.filter((m) => m.type === "AppendEntriesResponse" && m.round > 0).length
    })
  }
  return responses
}

it("random steps keep the invariant of the rounds", long, () => {
  expect(followRounds()).toBeGreaterThan(20)
})

it("a response that names a later round violates NamesRound", () => {
  const later = (m) => m.type === "AppendEntriesResponse" ? { ...m, round: 1_000_000 } : m
  expect(() => followRounds((step) => ({ ...step, sends: step.sends.map(later) }))).toThrow("NamesRound")
})
