// Goal: no mistake in a twin or in the options passes, and each gets a clear message. Method: a fake Spec.
import { describe, expect, test } from "vitest"
import { differences } from "../../../../../check/tools/protocol/equal/differences.ts"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { normal, numberOf, ProtocolError, valueOf } from "../../../../../check/tools/protocol/values/index.ts"
import { fakeSpec } from "./fakeSpec.ts"

const counter = (changed = {}) =>
  fakeSpec({ init: [{ x: 0, y: 0 }], next: ({ x, y }) => x < 3 ? [["Add", { x: x + 1, y }]] : [], ...changed })
const Add = ({ x }) => x < 3 && { x: x + 1 }
const twin = { init: [{ x: 0, y: 0 }], actions: { Add } }
const withoutY = { init: [{ x: 0 }], actions: { Add } }
const endless = { next: ({ x, y }) => [["Add", { x: x + 1, y }]] }
const view = { symmetry: false, view: true }
const endlessTwin = { ...twin, actions: { Add: ({ x }) => ({ x: x + 1 }) } }

test.each([
  ["a misspelt variable", { ...twin, init: [{ x: 0, why: 0 }] }, {}, "has why, which is not a variable of Fake"],
  ["a missing variable", withoutY, {}, "lacks the variable y of Fake"],
  ["a misspelt hidden name", withoutY, { hidden: ["why"] }, "hidden names why, which is not a variable"],
  ["a hidden variable that the twin has", twin, { hidden: ["y"] }, "y is hidden, but the twin's state has it"],
  ["hiding everything", twin, { hidden: ["x", "y"], toSpec: () => ({}) }, "nothing is left to compare"],
  ["a toSpec without a result", twin, { toSpec: () => {} }, "the result of toSpec is not a record"],
  ["a toSpec that throws", twin, { toSpec: (s) => s.z.z }, "toSpec throws"],
  ["a late typo", { ...twin, actions: { Add: (s) => s.x < 2 ? Add(s) : { z: 1 } } }, {}, "(after Init, Add, Add)"],
  ["exact with refines", twin, { exact: true, refines: true }, "exclude each other"]
])("%s is refused", async (_, code, options, message) => {
  const error = await equal(counter(), code, options).catch((thrown) => thrown)
  expect(error).toBeInstanceOf(ProtocolError)
  expect(error.message).toContain(message)
})

describe("a difference", () => {
  test("a misspelt action is shown with the module's name for the step", async () => {
    const found = await equal(counter(), { ...twin, actions: { Ad: Add } })
    expect(found).toMatchObject({ verdict: "violated", only: "code" })
    expect(found.detail).toContain("  the specification reaches the same state by Add")
  })

  test("initial states are compared in both directions", async () => {
    const init = [{ x: 0, y: 0 }, { x: 0, y: 1 }]
    expect(await equal(counter({ init }), twin)).toMatchObject({ verdict: "violated", only: "specification" })
    expect(textOf(await equal(counter(), { ...twin, init }))).toContain("y: specification 0, code 1")
  })

  test("an exception comes with the path to it", async () => {
    const found = await equal(counter(), { ...twin, actions: { Add: (s) => s.x < 2 ? Add(s) : s.x.a.b } })
    expect(found).toMatchObject({ verdict: "violated", title: "Add throws", behaviour: { length: 3 } })
  })

  test("states that toSpec merges are a note, and under exact a difference", async () => {
    const two = { ...twin, init: [{ x: 0, y: 0 }, { x: 0, y: 1 }] }
    const toSpec = ({ x }) => ({ x, y: 0 })
    expect(textOf(await equal(counter(), two, { toSpec }))).toMatch(/^holds: .*up to toSpec.*4 states more/s)
    expect(textOf(await equal(counter(), two, { toSpec, exact: true }))).toMatch(/^violated: two states of the code/)
  })

  test("under exact, hidden variables and fromSpec may not merge states of the module", async () => {
    const spec = counter({ init: [{ x: 0, y: 0 }, { x: 0, y: 1 }] })
    for (const options of [{ hidden: ["y"] }, { fromSpec: ({ x }) => ({ x }) }]) {
      expect(await equal(spec, withoutY, options)).toMatchObject({ verdict: "holds", counts: { states: 8 } })
      expect((await equal(spec, withoutY, { ...options, exact: true })).title).toMatch(/^two states of the spec/)
    }
  })

  test("under VIEW, every state that toSpec merges is compared", async () => {
    const spec = counter({ ...endless, inside: ({ x }) => x < 9000, classOf: ({ x }) => x, ...view })
    const code = {
      init: [{ x: 0, y: 0 }, { x: 0, y: 1 }],
      actions: { Add: ({ x, y }) => (y === 0 || x < 8999) && { x: x + 1 } }
    }
    expect((await equal(spec, code, { toSpec: ({ x }) => ({ x, y: 0 }) })).verdict).toBe("violated")
  })

  test("elements and keys that nearly agree are shown by their fields", () => {
    const lines = (a, b) => differences(...[a, b].map((value) => valueOf(normal(numberOf(value)))))
    const [message, wrong] = [{ to: "a", term: 1 }, { to: "a", term: 2 }]
    expect(lines({ bag: new Map([[message, 1]]) }, { bag: new Map([[wrong, 1]]) })).toEqual([
      expect.stringContaining("bag: the specification has the key {"),
      "    term: specification 1, code 2"
    ])
    expect(lines({ set: new Set([message, 7]) }, { set: new Set([wrong]) }).slice(1)).toEqual([
      "    term: specification 1, code 2",
      "  set: only the specification has 7"
    ])
    expect(lines({ f: { 0: "a", 1: "b" } }, { f: ["a", "b"] })[0]).toContain("a function from 0")
  })
})

describe("the verdict is undecided", () => {
  test.each([
    ["code that does nothing refines", counter(), { ...twin, actions: { Add: () => false } }, { refines: true }],
    ["only hidden variables change", counter(), { init: [{ y: 0 }], actions: { Add: () => false } }, { hidden: ["x"] }],
    ["no initial state is inside the constraint", counter({ inside: () => false }), twin, {}]
  ])("if %s", async (_, spec, code, options) => {
    expect((await equal(spec, code, options)).verdict).toBe("undecided")
  })

  test.each([["maxStates", 100], ["timeoutMs", 20], ["memoryMb", 1]])(
    "if an endless search reaches %s",
    async (limit, n) => {
      expect(await equal(counter(endless), endlessTwin, { [limit]: n })).toMatchObject({ verdict: "undecided", limit })
    }
  )

  test("if code stutters forever, and reaches maxStates", async () => {
    const options = { refines: true, toSpec: () => ({ x: 0, y: 0 }), maxStates: 100 }
    expect((await equal(counter(), endlessTwin, options)).limit).toBe("maxStates")
  })

  test("if a signal ends the wait for a module that does not reply", async () => {
    const controller = new AbortController()
    const spec = { ...counter(), next: () => new Promise(() => controller.abort()) }
    expect((await equal(spec, twin, { signal: controller.signal })).limit).toBe("signal")
  })
})

describe("notes", () => {
  test("name everything that was not checked", async () => {
    const spec = counter({ invariant: () => false, unchecked: ["Live"], checksDeadlock: true })
    const code = { ...withoutY, actions: { Add, Never: () => false, Idle: () => ({}) }, always: { Own: () => false } }
    expect((await equal(spec, code, { hidden: ["y"], properties: false })).notes).toEqual([
      "the twin's properties without a counterpart are not checked (explore checks them): Own",
      "not checked (tlc checks them): Inv, Live",
      "the specification has no step in 1 state, which tlc reports as a deadlock",
      "hidden, and not compared: y",
      "never enabled in the code: Never",
      "steps that change nothing, in the code only: Idle"
    ])
  })

  test("a property with a checked and an unchecked part is not listed as both", async () => {
    const { notes } = await equal(counter({ stepProperties: ["Refines"], unchecked: ["Refines"] }), twin)
    expect(notes).toEqual(["also checked: Refines", "not checked (tlc checks them): the temporal part of Refines"])
  })

  test("a VIEW with endless classes ends, and the assumption is stated", async () => {
    const found = await equal(counter({ ...endless, classOf: ({ x }) => x % 2, ...view }), endlessTwin)
    expect(found).toMatchObject({ verdict: "holds", counts: { states: 2, generated: 3, depth: 2 } })
    expect(textOf(found)).toMatch(/up to VIEW.*assumed to treat the remaining members alike/s)
  })
})

test("under refines, the code's internal steps are followed where the module's hidden steps are cut off", async () => {
  const spec = counter({
    next: ({ x, y }) => [["Tick", { x, y: y + 1 }], ["Set", { x: 1, y }]],
    inside: ({ y }) => y <= 1
  })
  const actions = {
    Set: () => ({ x: 1 }),
    Prepare: ({ k }) => k < 3 && { k: k + 1 },
    Bad: ({ k }) => k === 3 && { x: 7 }
  }
  const options = { refines: true, hidden: ["y"], toSpec: ({ x }) => ({ x }) }
  expect(await equal(spec, { init: [{ x: 0, k: 0 }], actions }, options))
    .toMatchObject({ verdict: "violated", title: "Bad is not a step of Fake" })
})

test("the message recommends a Map for a function on strings of digits", () => {
  expect(differences(new Map([["1", 0]]), [0], "f")).toEqual([expect.stringMatching(/f: .* strings of digits.* Map/)])
})
