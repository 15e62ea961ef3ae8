// Goal: an action is called only while its budget lasts, and no step is lost. Method: count its calls.
import { expect, test } from "vitest"
import { explore, modelOfStates } from "../../../../entries/explorer.ts"

test("an action is computed once for a state, when the state is first reached with budget", async () => {
  const asked: Array<number> = []
  const walk = modelOfStates({ name: "walk", first: 0, steps: { Walk: (n) => n < 2 ? [n + 1] : [] }, always: {} })
  const outcomes = (n: number) => {
    asked.push(n)
    return [{ actor: n + 2, sends: [] }]
  }
  // A jump reaches the state 2 without budget, before two steps reach it with budget.
  const { graph, result } = await explore({
    ...walk,
    root: { ...walk.root, left: { jumps: 1 } },
    actions: [{ name: "Jump", spends: "jumps", outcomes }, ...walk.actions]
  })
  expect(result.labels).toEqual({ Jump: 3, Walk: 2 })
  expect([...graph.edges()]).toHaveLength(5)
  expect(asked).toEqual([0, 1, 2])
})
