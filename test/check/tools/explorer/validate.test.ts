// Goal: the explorer ignores no option, field or predicate. Method: one mistake at a time in a small model.
import { expect, test } from "vitest"
import { explore, exploreInParallel, modelOfStates } from "../../../../entries/explorer.ts"

const states = { name: "counter", first: 0, steps: { Add: (n) => n < 2 ? [n + 1] : [] }, always: {} }
const model = modelOfStates(states)
const never = { reads: "actors", name: "Never", holds: () => false }

test.each([
  [{}, { memroy: 1 }, "did you mean memory?"],
  [{}, { memory: Number.NaN }, "memory is NaN"],
  [{ properties: [{ ...never, reads: "actor" }] }, {}, "did you mean actors?"],
  [{ properties: [{ ...never, reads: undefined }] }, {}, "Never reads undefined"],
  [{ properties: [{ ...never, holds: async () => false }] }, {}, "Never is async"],
  [{ root: { ...model.root, left: { adds: 1, other: undefined } } }, {}, "the budget other is undefined"],
  [{ root: { ...model.root, left: { other: -1, adds: 1 } } }, {}, "the budget other is -1"],
  [{ root: { ...model.root, left: { other: 0.5, adds: 1 } } }, {}, "the budget other is 0.5"],
  [{ actions: [{ ...model.actions[0], spend: "adds" }] }, {}, "did you mean spends?"]
])("explore refuses %o with %o", async (fields, options, message) => {
  await expect(explore({ ...model, ...fields }, options)).rejects.toThrow(message)
})

test("exploreInParallel refuses to run without a thread", async () => {
  const module = new URL("../../../../entries/explorer.ts", import.meta.url).href
  const ref = { module, export: "modelOfStates", args: { ...states, steps: {} } }
  await expect(exploreInParallel(ref, 0)).rejects.toThrow("threads is 0")
})

test.each([
  [{ sometime: { Never: () => false } }, "did you mean sometimes?"],
  [{ leadsTo: {} }, `modelOfStates has no field "leadsTo"`],
  [{ always: new Map([["Never", () => false]]) }, "always is of type Map"],
  [{ always: { Never: async () => false } }, "Never is async"]
])("modelOfStates refuses %o", (fields, message) => {
  expect(() => modelOfStates({ ...states, ...fields })).toThrow(message)
})
