// Goal: `cover` and `follow` do not pass an observation that shows nothing. Method: a fake Spec.
import { describe, expect, test } from "vitest"
import { cover, follow } from "../../../../../entries/protocol.ts"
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

test("a note says that the states of a log are ignored", async () => {
  const ignored = await follow(spec, [{ action: "Open", state: { open: false } }], { ignore: ["state"] })
  expect(ignored.notes).toEqual(["ignored in every line: state"])
})

describe("a log", () => {
  test.each([
    ["repeats an initial value", [{ state: { open: false } }, { state: { open: false } }]],
    ["names other initial values in each line", [{ state: { id: 7 } }, { state: { open: false } }]],
    ["has only Init", [{ action: "Init", state: { open: false } }]]
  ])("is undecided if it %s", async (_, log) => {
    expect(await follow(spec, log))
      .toMatchObject({ verdict: "undecided", title: "no line shows a step: the whole log fits an initial state" })
  })

  test.each([
    ["its last line shows a step", [{ state: { id: 7 } }, { state: { open: true } }]],
    ["its lines name only actions", [{ action: "Open" }, { action: "Ring" }]]
  ])("holds if %s", async (_, log) => {
    expect(await follow(spec, log)).toMatchObject({ verdict: "holds", notes: [] })
  })

  test("holds if each line fits another initial state", async () => {
    const init = [{ on: false }, { on: true }]
    const toggle = fakeSpec({ actions: ["Flip"], init, steps: ({ on }) => [["Flip", [], { on: !on }]] })
    expect((await follow(toggle, init.map((state) => ({ state })))).verdict).toBe("holds")
  })
})

describe("a driver of a lock", () => {
  const mutex = fakeSpec({
    actions: ["Acquire", "Release"],
    init: [{ holder: "none" }],
    steps: ({ holder }) =>
      holder === "none"
        ? ["a", "b"].map((id) => ["Acquire", [id], { holder: id }])
        : [["Release", [], { holder: "none" }]]
  })
  const lock = (Acquire, more) => ({
    start: () => ({ holder: "none" }),
    observe: (it) => ({ ...it }),
    actions: { Acquire, Release: (it) => it.holder = "none" },
    ...more
  })
  const grantsTwice = (it, client) => it.holder = client
  const grantsOnce = (it, client) => it.holder === "none" && (it.holder = client)

  test("is undecided without refuses", async () => {
    expect(await cover(mutex, lock(grantsTwice))).toMatchObject({
      verdict: "undecided",
      title: "the driver has no refuses, so code without the guards of Acquire, Release would pass"
    })
  })

  test.each([
    ["refuses names an action that lacks its guard", "violated", lock(grantsTwice, { refuses: ["Acquire"] })],
    ["refuses names only one of the guarded actions", "holds", lock(grantsOnce, { refuses: ["Acquire"] })],
    ["refuses is empty", "holds", lock(grantsTwice, { refuses: [] })],
    ["a step is wrong, and refuses is missing", "violated", lock((it) => it.holder = "a")]
  ])("if %s, the verdict is %s", async (_, verdict, driver) => {
    expect(await cover(mutex, driver)).toMatchObject({ verdict })
  })
})

test("a driver needs no refuses if no action has a guard", async () => {
  const actions = { Open: (it) => it.open = true, Ring: (it) => it.rung = true }
  expect((await cover(spec, { ...idle, actions, observe: (it) => ({ ...it }) })).verdict).toBe("holds")
})
