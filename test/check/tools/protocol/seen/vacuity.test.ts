// Goal: `cover` and `follow` do not pass an observation that shows nothing. Method: a fake Spec.
import { expect, test } from "vitest"
import { cover, follow } from "../../../../../check/tools/protocol/index.ts"
import { fakeSpec } from "./fakeSpec.ts"

const spec = fakeSpec({
  actions: ["Open", "Ring"],
  init: [{ id: 7, open: false, rung: false }],
  steps: (s) => [["Open", [], { ...s, open: true }], ["Ring", [], { ...s, rung: true }]]
})
const idle = { start: (state) => state, actions: { Open: () => {}, Ring: () => {} } }

class Door {
  id = 7

  get open(): boolean {
    return false
  }
}

test("an observation of a constant is undecided", async () => {
  expect(await cover(spec, { ...idle, observe: ({ id }) => ({ id }) })).toMatchObject({ verdict: "undecided" })
})

test("a constraint that leaves no edge is undecided, although forbidden calls were made", async () => {
  const init = [{ open: false }, { open: true }]
  const steps = ({ open }) => open ? [] : [["Open", [], { open: "wide" }]]
  const bounded = fakeSpec({ actions: ["Open"], init, steps, inside: ({ open }) => open !== "wide" })
  const driver = { ...idle, actions: { Open: () => {} }, observe: (it) => it, refuses: ["Open"] }
  expect(await cover(bounded, driver)).toMatchObject({ verdict: "undecided", title: "Fake has no step to test" })
})

test("a note names each action whose effect is never observed", async () => {
  const actions = { ...idle.actions, Open: (it) => it.open = true }
  const { notes, verdict } = await cover(spec, { ...idle, actions, observe: ({ open }) => ({ open }) })
  expect(verdict).toBe("holds")
  expect(notes).toContain("no effect was observed, so an empty function would pass: Ring")
})

test("a variable behind a getter is not skipped", async () => {
  await expect(cover(spec, { ...idle, observe: () => new Door() })).rejects.toThrow("open is not an own")
  await expect(follow(spec, [{ action: "Open", state: new Door() }])).rejects.toThrow("open is not an own")
})

test("a state that was not awaited is refused", async () => {
  const state = Promise.resolve({ open: false })
  await expect(follow(spec, [{ action: "Open", state }])).rejects.toThrow("state is not an object of variables")
})

test("a single line is not a log", async () => {
  await expect(follow(spec, { action: "Open" })).rejects.toThrow("an iterable of lines")
})

test("notes say that a log shows no step, or that its states are ignored", async () => {
  const still = await follow(spec, [{ state: { id: 7 } }, { state: { open: false } }])
  expect(still.notes).toEqual(["no line shows a step: the whole log fits an initial state"])
  expect((await follow(spec, [{ state: { open: true } }])).notes).toEqual([])
  const ignored = await follow(spec, [{ action: "Open", state: { open: false } }], { ignore: ["state"] })
  expect(ignored.notes).toEqual(["ignored in every line: state"])
})
