// Goal: `equal` and `skeleton` work with TLC's evaluator. Method: one module, its twin, and wrong twins.
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { skeleton } from "../../../../../check/tools/protocol/skeleton/index.ts"
import { tla } from "../../../../../check/tools/protocol/spec/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { same } from "../../../../../check/tools/protocol/values/index.ts"
import { hasJava } from "../../../../support/hasJava.ts"

const file = join(import.meta.dirname, "Queue.tla")

const take = (s, w, job) => ({ held: { ...s.held, [w]: job }, jobs: s.jobs.difference(new Set([job])) })
const twin = (changed = {}) => ({
  init: [true, false].map((urgent) => ({ jobs: new Set(), held: { a: null, b: null }, done: [], urgent })),
  actions: {
    Submit: each([1, 2], (s, size) => ({ jobs: new Set([...s.jobs, same({ size, urgent: s.urgent })]) })),
    Take: each(["a", "b"], (s) => s.jobs, (s, w, job) => s.held[w] === null && take(s, w, job)),
    Finish: each(
      ["a", "b"],
      (s, w) => s.held[w] !== null && { done: [...s.done, s.held[w].size], held: { ...s.held, [w]: null } }
    ),
    ...changed
  }
})

describe.skipIf(!hasJava)(`with TLC${hasJava ? "" : " (not run: no Java)"}`, () => {
  let spec
  beforeAll(() => void (spec = tla(file)))
  afterAll(() => spec.close())

  test("the twin is equal, with TLC's counts under SYMMETRY, and the properties hold", async () => {
    const found = await equal(spec, twin())
    expect(found).toMatchObject({ verdict: "holds", counts: { states: 144, generated: 578, depth: 10 } })
    expect(found.notes).toContain("also checked: Few, OnlyGrows")
  })

  test("the twin is refused if Node would keep a job twice, and so hand it out twice", async () => {
    const Submit = each([1, 2], (s, size) => ({ jobs: new Set([...s.jobs, { size, urgent: s.urgent }]) }))
    await expect(equal(spec, twin({ Submit }))).rejects.toThrow(/Take .* after Init, Submit\(1\), Submit\(1\)/)
  })

  test("a missing guard is shown with the module's false line", async () => {
    const found = await equal(spec, twin({ Take: each(["a", "b"], (s) => s.jobs, take) }))
    expect(found.behaviour.map(({ action }) => action).sort()).toEqual(["Init", "Submit", "Submit", "Take"])
    expect(textOf(found)).toContain("Queue.tla:9: held[w] = Nil")
  })

  test("a false step property is a violation, each time that it is checked", async () => {
    await using wrong = tla(file, { config: join(import.meta.dirname, "NeverDone.cfg") })
    for (const options of [{}, { refines: true }]) {
      const found = await equal(wrong, twin(), options)
      expect(found).toMatchObject({ verdict: "violated", property: "NeverDone" })
      expect(found.behaviour.map(({ action }) => action)).toEqual(["Init", "Submit", "Take", "Finish"])
    }
    expect((await equal(wrong, twin(), { properties: false })).verdict).toBe("holds")
  })

  test.each(["Mixed.cfg", "MixedNext.cfg"])("a step without an action of its own is named Next: %s", async (name) => {
    await using mixed = tla(join(import.meta.dirname, "Mixed.tla"), { config: join(import.meta.dirname, name) })
    const init = [{ count: 0, open: false }]
    const Open = (s) => !s.open && { open: true }
    const Close = (s) => s.open && { open: false }
    const add = (s, k) => s.count + k <= 2 && { count: s.count + k }
    for (
      const actions of [
        { Open, Add: each([1, 2], add), Next: Close },
        { Next: (s) => [Open(s), Close(s), add(s, 1), add(s, 2)] }
      ]
    ) expect(await equal(mixed, { init, actions })).toMatchObject({ verdict: "holds", counts: { states: 6 } })
    const eager = await equal(mixed, { init, actions: { Open, Add: each([1, 2], add), Next: () => ({ count: 2 }) } })
    expect(eager.detail).toContain("  in this state, each step of the specification has another name")
    expect((await skeleton(mixed)).match(/(?<=^ {4})\w+(?=: )/gm).sort()).toEqual(["Add", "Next", "Open"])
  })

  test("the skeleton has the module's types, domains and text", async () => {
    const text = await skeleton(spec)
    expect(text).toContain("held: Record<string, { size: number; urgent: boolean } | null>")
    expect(text).toContain("// Take(w, job) == /\\ held[w] = Nil")
    expect(text).toContain("Take: each(wValues, (s: State) => s.jobs, (s, w, job) => todo(s, w, job))")
  })
})
