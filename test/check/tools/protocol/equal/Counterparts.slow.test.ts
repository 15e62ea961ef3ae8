// Goal: `equal` compares the twin's properties with the module's. Method: one module in one JVM, and wrong predicates.
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { each, equal, textOf, tla } from "../../../../../entries/protocol.ts"
import { moduleWriter } from "../spec/modules.ts"
import { fakeSpec } from "./fakeSpec.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const gate = `
EXTENDS Naturals, Sequences
CONSTANTS Guest, Nil
VARIABLES inside, last, visits
vars == <<inside, last, visits>>
Init == inside = [g \\in Guest |-> FALSE] /\\ last = Nil /\\ visits = <<>>
Enter(g) == /\\ \\A h \\in Guest : ~inside[h]
            /\\ inside' = [inside EXCEPT ![g] = TRUE] /\\ last' = g
            /\\ visits' = Append(visits, [by |-> g, tags |-> {"a b"}])
Leave(g) == inside[g] /\\ inside' = [inside EXCEPT ![g] = FALSE] /\\ UNCHANGED <<last, visits>>
Next == \\E g \\in Guest : Enter(g) \\/ Leave(g)
Bounded == Len(visits) <= 2
Alone == \\A g, h \\in Guest : inside[g] /\\ inside[h] => g = h
Recorded == last # Nil => \\E k \\in DOMAIN visits : visits[k].by = last /\\ "a b" \\in visits[k].tags
Grows == [][Len(visits') >= Len(visits)]_vars
Once == Len(visits) <= 1
Steady == [][last' = last]_vars
Live == <>(last # Nil)`
const config = "INIT Init NEXT Next CONSTANTS Guest = {a, b} Nil = Nil CONSTRAINT Bounded "
  + "INVARIANTS Alone Recorded PROPERTY Grows"

const twin = (fields) => ({
  init: [{ inside: { a: false, b: false }, last: null, visits: [] }],
  actions: {
    Enter: each(["a", "b"], (s, g) =>
      !s.inside.a && !s.inside.b
      && { inside: { ...s.inside, [g]: true }, last: g, visits: [...s.visits, { by: g, tags: new Set(["a b"]) }] }),
    Leave: each(["a", "b"], (s, g) => s.inside[g] && { inside: { ...s.inside, [g]: false } })
  },
  ...fields
})
const Alone = ({ inside }) => !(inside.a && inside.b)
const Recorded = ({ last, visits }) => last === null || visits.some(({ by, tags }) => by === last && tags.has("a b"))
const Grows = (before, after) => after.visits.length >= before.visits.length

describe.skipIf(!hasJava)("with TLC (needs Java)", () => {
  const { write } = moduleWriter()
  let spec
  beforeAll(() => void (spec = tla(write("Gate", gate, config))))
  afterAll(() => spec.close())

  test("equivalent predicates agree, also where they are false", async () => {
    const always = { Alone, Recorded, Once: ({ visits }) => visits.length <= 1 }
    const fields = { always, everyStep: { Grows }, within: ({ visits }) => visits.length <= 2 }
    const { notes, title } = await equal(spec, twin(fields))
    expect(title).toBe("Gate and the code have the same state graph")
    const agrees = (name) => expect.stringMatching(`twin's ${name} agrees .* both are false in`)
    expect(notes.slice(0, 6)).toEqual([
      agrees("Alone"),
      agrees("Recorded"),
      "Once is false on both sides in a reachable state (explore shows the path)",
      agrees("Once"),
      agrees("Grows"),
      "the twin's within has the same bounds as the configuration"
    ])
  })

  test.each([
    [{ always: { Alone: () => false } }, "Alone is false in the twin, and true in Gate", 1],
    [{ always: { Alone: ({ inside }) => !inside.b } }, "Alone is false in the twin, and true in Gate", 2],
    [{ always: { Alone: ({ visits }) => visits.length < 3 } }, "Alone is false in the twin, and true in Gate", 6],
    [{ always: { Once: () => true } }, "Once is true in the twin, and false in Gate", 4],
    [{ always: { Recorded: ({ last, visits }) => visits[0].by === last } }, "the twin's Recorded throws", 1],
    [{ everyStep: { Grows: (a, b) => b.visits[a.visits.length] !== undefined } }, "Grows is false in the twin", 3],
    [{ everyStep: { Steady: () => true } }, "Steady is true in the twin, and false in Gate", 2]
  ])("a disagreement is a violation with a shortest path: %#", async (fields, title, length) => {
    for (const options of [{}, { properties: false }, { refines: true }]) {
      const found = await equal(spec, twin(fields), options)
      expect(found).toMatchObject({ verdict: "violated", behaviour: { length } })
      expect(found.title).toContain(title)
    }
  })

  test.each([
    [{ always: { Alone: () => true } }, /weaker Alone.*\n.*accepts the state \{inside: \{a: true, b: true\}/],
    [{ always: { Recorded: (s) => s.last === null || s.visits.length > 0 } }, /but the twin has a weaker Recorded/],
    [{ everyStep: { Grows: () => true } }, /weaker Grows.*\n.*accepts the step visits/]
  ])("a weaker predicate shows in an altered state: %#", async (fields, text) => {
    expect(textOf(await equal(spec, twin(fields)))).toMatch(text)
  })

  test("notes name the properties without a counterpart, and bounds that differ", async () => {
    const fields = { always: { Alon: Alone, Live: () => true }, within: ({ last }) => last !== "b" }
    const { notes, verdict } = await equal(spec, twin(fields))
    expect(verdict).toBe("holds")
    expect(notes[0]).toMatch(/without a counterpart .*: Alon \(did you mean Alone\?\), Live$/)
    expect(notes[1]).toMatch(/stops at 6 states inside .* continues from 4 states beyond/)
  })
})

const counter = { init: [{ x: 0 }], next: ({ x }) => x < 3 ? [["Add", { x: x + 1 }]] : [] }
const counterTwin = { init: [{ x: 0 }], actions: { Add: ({ x }) => x < 3 && { x: x + 1 } } }

test("the finding says when the twin's invariant misses a violation of the module's", async () => {
  const spec = fakeSpec({ ...counter, invariant: ({ x }) => x < 2 })
  expect(await equal(spec, { ...counterTwin, always: { Inv: () => true } })).toMatchObject({
    property: "Inv",
    detail: ["the twin's Inv is true here, so explore misses this violation"]
  })
})

test("under VIEW, each state of the module that a hidden variable tells apart is compared", async () => {
  const spec = fakeSpec({
    init: [{ x: 0, y: 0 }, { x: 0, y: 1 }],
    next: ({ x, y }) => x < 3 ? [["Add", { x: x + 1, y }], ...y === 1 ? [["Jump", { x: 3, y }]] : []] : [],
    classOf: ({ x }) => x
  })
  const found = await equal(spec, counterTwin, { hidden: ["y"] })
  expect(found).toMatchObject({ verdict: "violated", only: "specification" })
})

test("an exception of fromSpec is bad input", async () => {
  await expect(equal(fakeSpec(counter), counterTwin, { fromSpec: (s) => s.y.z })).rejects.toThrow("fromSpec throws")
})

test("the notes on the module come with a violation too", async () => {
  const spec = fakeSpec({ ...counter, notes: ["translated anew"], versionNote: "TLC 1" })
  const { notes, verdict } = await equal(spec, { ...counterTwin, actions: {} })
  expect([verdict, ...notes.slice(-2)]).toEqual(["violated", "translated anew", "TLC 1"])
})

test("a note says that no step was followed", async () => {
  const { notes } = await equal(fakeSpec({ ...counter, inside: ({ x }) => x === 0 }), counterTwin)
  expect(notes).toContain("no state beyond the initial ones was explored")
})
