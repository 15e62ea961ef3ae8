import { expect, test } from "vitest"
import { MISSING } from "../../../../../check/tools/linearizability/procedures/Pairs.ts"
import { Transitions } from "../../../../../check/tools/linearizability/procedures/Transitions.ts"

test("each step is missing until it is added, and stays while the tables of all states grow", () => {
  const transitions = new Transitions()
  const steps = Array.from({ length: 3000 }, (_, n) => ({
    state: n % 3 === 0 ? n : n % 17,
    kind: n * 8,
    next: n % 5 - 1
  }))
  const before = steps.map(({ kind, next, state }) => {
    const known = transitions.get(state, kind)
    transitions.add(state, kind, next)
    return known
  })
  expect(new Set(before)).toEqual(new Set([MISSING]))
  expect(steps.map(({ kind, state }) => transitions.get(state, kind))).toEqual(steps.map(({ next }) => next))
  expect(new Set(steps.map(({ kind, state }) => transitions.get(state + 1, kind)))).toEqual(new Set([MISSING]))
})
