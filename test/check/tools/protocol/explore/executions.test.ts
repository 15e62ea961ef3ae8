// Goal: executions consist of enabled steps, repeat by seed, and shrink.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { executions } from "../../../../../check/tools/protocol/explore/index.ts"
import { callText } from "../../../../../check/tools/protocol/finding/index.ts"
import { same } from "../../../../../check/tools/protocol/values/index.ts"
import { twoPhase } from "../../../../../bench/protocol/twin.ts"
import { runDetailsOf } from "../../../../../check/tools/support/fastCheck.ts"
import { long } from "../../../../support/long.ts"

test("every step is a step of the protocol, and a seed gives the same executions", long, async () => {
  const protocol = twoPhase(3)
  const sample = () => fc.sample(executions<any>(protocol, { length: 6 }), { seed: 1, numRuns: 250 })
  const all = await sample()
  expect(Math.max(...all.map(({ length }) => length))).toBe(7)
  for (const execution of all) {
    execution.slice(1).forEach(({ action, args, state }, k) => {
      const before = execution[k]!.state
      const change = (protocol.actions[action].step ?? protocol.actions[action])(before, ...args)
      expect(change && same({ ...before, ...change })).toBe(same(state))
    })
  }
  expect((await sample()).map((steps) => steps.map(callText).join())).toEqual(
    all.map((steps) => steps.map(callText).join())
  )
})

test("a failure shrinks to the steps that matter, and is printed as a behaviour", async () => {
  const neverCommits = fc.property(
    executions<any>(twoPhase(2)),
    (steps) => steps.every(({ state }) => state.tm !== "committed")
  )
  const { counterexample, numShrinks } = await runDetailsOf(neverCommits, { seed: 1 })
  expect(numShrinks).toBeGreaterThan(0)
  expect(counterexample![0].map(({ action }) => action).toSorted())
    .toEqual(["Collect", "Collect", "Commit", "Init", "Prepare", "Prepare"])
  expect(fc.stringify(counterexample)).toContain(`tm: "init" -> "committed"`)
})

test("an exception of an action names the steps before it", async () => {
  const broken = executions<any>({ init: [{ n: 0 }], actions: { Up: (s) => ({ n: s.n < 2 ? s.n + 1 : s.n.a.b }) } })
  await expect(fc.sample(broken, { seed: 1 })).rejects.toThrow("Up throws after Init, Up, Up")
})
