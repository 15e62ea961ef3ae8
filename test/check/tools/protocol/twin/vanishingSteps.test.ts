// Goal: no step vanishes because of a forgotten return, or because the twin catches a refusal.
import crypto from "node:crypto"
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { executions, explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { fakeSpec } from "../equal/fakeSpec.ts"

const counter = (Step: unknown): any => ({
  init: [{ n: 0, list: [], set: new Set() }],
  actions: { Start: (s) => s.n === 0 && { n: 1 }, Step },
  always: { Small: (s) => s.n < 3 }
})
/** The linter would refuse these functions. */
const compiled = (source: string): unknown =>
  new Function("next", `"use strict"; return ${source}`)((s) => ({ n: s.n + 1 }))

describe("a forgotten return", () => {
  test.each([
    "(s) => { n: s.n + 1 }",
    "(s) => { ({ n: s.n + 1 }) }",
    "(s) => { s.n > 0 && { n: s.n + 1 } }",
    "(s) => { next(s) }",
    "(s) => { if (s.n === 1) return next(s); if (s.n === 2) next(s) }",
    "(s) => { if (s.n === 1) return next(s); else if (s.n === 2) { n: 3 }; return false }",
    "(s) => { if (s.n < 2) return next(s); const copy = structuredClone(s); copy.n++ }",
    "(s) => { switch (s.n) { case 1: return next(s); case 2: next(s); break; default: return false } }",
    "(s) => [1, 2].map((by) => { n: s.n + by })",
    "(s) => [1, 2].map((by) => { if (by === 1) return false; next({ n: s.n + by }) })",
    "(s) => { if (s.n === 1) next(s); return false }",
    "(s) => { [1].forEach((by) => { return { n: s.n + by } }); return false }",
    "(s) => [5].some((limit) => { s.n < limit }) && next(s)",
    "(s) => { if (s.n < 2) return next(s); const copy = { ...s }; for (const by of [1]) copy.n += by }",
    "function (s) { if (s.n < 2) return next(s); const change = next(s) }",
    "({ Step(s) { if (s.n < 2) return next(s); try { next(s) } catch { return false } } }).Step"
  ])("is refused: %s", async (source) => {
    const [twin, message] = [counter(compiled(source)), /action Step: .*(is not returned|no return follows)/]
    await expect(explore(twin)).rejects.toThrow(message)
    await expect(async () => await fc.sample(executions(twin), { seed: 1 })).rejects.toThrow(message)
  })

  test("in one branch of a helper is refused", async () => {
    const handle = compiled("(s) => { if (s.n === 1) return next(s); if (s.n === 2) next(s) }") as (
      s: unknown
    ) => unknown
    const service = { receive: (s: unknown) => handle(s) }
    await expect(explore(counter((s) => s.n > 0 && service.receive(s)))).rejects.toThrow("no return follows `next(s)`")
  })

  const mayGo = compiled("(s) => { s.n < 5 }") as (s: unknown) => boolean
  const bump = compiled("(s) => { const copy = { ...s }; copy.n++ }") as (s: unknown) => object
  const handlers = { stay: () => ({}), bump }

  test.each<[string, object]>([
    ["a guard", counter((s) => mayGo(s) && { n: s.n + 1 })],
    ["a domain", counter(each((s) => [s].filter(mayGo), () => ({ n: 3 })))],
    ["a spread", counter((s) => ({ ...s, ...bump(s) }))],
    ["a default", counter((s) => bump(s) ?? false)],
    ["a table of handlers", counter(each(["stay", "bump"], (s, name) => handlers[name](s)))],
    ["the helper of an invariant", { ...counter(() => false), always: { Stopped: (s) => !mayGo(s) } }]
  ])("in %s is refused", async (_, twin: any) => {
    await expect(explore(twin)).rejects.toThrow(/no return follows `(s.n < 5|copy.n\+\+)`/)
  })

  test("before a return of false is noted", async () => {
    const { notes } = await explore(counter(compiled("(s) => { if (s.n === 1) next.call(null, s); return false }")))
    expect(notes).toContain("Step does not use the result of `next.call(null, s)`: is a return missing?")
  })

  test("in a helper whose source is unknown is undecided if the action is never enabled", async () => {
    const helpers = new Map([[0, compiled("(s) => { next(s) }") as (s: unknown) => unknown]])
    const twin = counter((s) => s.n === 1 && helpers.get(0)!(s))
    const undecided = { verdict: "undecided", title: expect.stringMatching(/^Step: never enabled/) }
    expect(await explore(twin)).toMatchObject(undecided)
    const spec = fakeSpec({ init: twin.init, next: (s) => s.n < 2 ? [["Next", { ...s, n: s.n + 1 }]] : [] })
    expect(await equal(spec, { init: twin.init, actions: twin.actions }, { refines: true })).toMatchObject(undecided)
  })

  test.each([
    "(s) => { if (s.n === 1) return next(s) }",
    "(s) => { if (s.n !== 1) return; return next(s) }",
    "(s) => { if (s.n === 0) return false; if (s.n === 1) return next(s) }",
    "(s) => { if (s.n === 9) return { n: 0 } }",
    "(s) => s.list[0] && { n: 0 }",
    "(s) => s.n === 9 ? next(s) : void 0",
    "(s) => { if (s.n < 9) return; const copy = structuredClone(s); copy.n++; return copy }",
    "(s) => { let n = 0; switch (s.n) { case 1: n = 2; case 9: return { n } } }",
    "(s) => { switch (s.n) { case 0: return; case 1: return next(s); case 2: return; default: s.n } }",
    "(s) => { const cov_1x = () => ({ b: [0] }); if (s.n === 1) { return next(s) } else { cov_1x().b[0]++ } }",
    "(s) => { let n; if (!function () { n = 2 }(), s.n === 1) return { n } }",
    "(s) => { found: for (const k of [1]) { if (s.n !== k) continue found; return next(s) } }"
  ])("is only noted: %s", async (source) => {
    const { notes, verdict } = await explore(counter(compiled(source)))
    expect([verdict, notes!.at(-1)]).toEqual(["holds", "returned undefined, which counts as not enabled: Step"])
  })
})

describe("a guard's error is reported although the twin catches it", () => {
  const caught = (work: (s: any) => unknown) => (s: any) => {
    try {
      if (s.n !== 1) return false
      work(s)
      return { n: 3 }
    } catch {
      return false
    }
  }

  test.each<[string, (s: any) => unknown]>([
    ["Date.now()", () => Date.now()],
    ["new Date()", () => new Date()],
    ["Math.random()", () => Math.random()],
    ["performance.now()", () => performance.now()],
    ["process.hrtime()", () => process.hrtime()],
    ["process.hrtime.bigint()", () => process.hrtime.bigint()],
    ["crypto.randomUUID()", () => globalThis.crypto.randomUUID()],
    ["crypto.randomInt()", () => crypto.randomInt(2)],
    [`"count" is not a variable`, (s) => s.count],
    ["changed in place", (s) => s.n = 2],
    ["changed in place", (s) => s.list.push(1)],
    ["changed in place", (s) => s.set.add(1)]
  ])("%s", async (message, work) => {
    const { now } = performance
    await expect(explore(counter(caught(work)))).rejects.toThrow(message)
    await expect(fc.sample(executions(counter(caught(work))), { seed: 1 })).rejects.toThrow(message)
    expect(performance.now).toBe(now)
  })

  test("in a domain, in a property, and if it throws another error", async () => {
    const late = caught(() => Date.now())
    const rethrowing = (): unknown => {
      try {
        return Date.now()
      } catch {
        throw new Error("no clock")
      }
    }
    await expect(explore(counter(each((s) => late(s) ? [1] : [], () => false)))).rejects.toThrow("Date.now()")
    await expect(explore({ ...counter(() => false), always: { Early: (s) => !late(s) } })).rejects.toThrow("Date.now()")
    await expect(explore(counter(rethrowing))).rejects.toThrow("Date.now()")
  })

  test("structuredClone inside try is no error", async () => {
    const { structuredClone: captured } = globalThis
    for (const work of [(s) => structuredClone(s), (s) => captured(s)]) {
      expect(await explore(counter(caught(work)))).toMatchObject({ property: "Small" })
    }
  })
})

test("a generator is refused", async () => {
  await expect(explore(counter(compiled("function* (s) { yield next(s) }")))).rejects.toThrow(
    "the result is an iterator"
  )
})

test("a change of an initial state through a constant is refused", async () => {
  const list: Array<number> = []
  const twin = { ...counter((s) => s.n === 1 && list.push(1) > 0 && { n: 2 }), init: [{ n: 0, list }] }
  await expect(explore(twin)).rejects.toThrow("list[0] is changed in place")
})
