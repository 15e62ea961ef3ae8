// Goal: a twin that breaks a rule gets one clear message, and never a pass.
import { runInThisContext } from "node:vm"
import { describe, expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { numberOf, ProtocolError, same } from "../../../../../check/tools/protocol/values/index.ts"
import { twoPhase } from "../../../../../bench/protocol/twin.ts"

const first = () => ({
  n: 0,
  list: [2, 1],
  deep: { inner: { x: 0 } },
  set: new Set([{ id: 1 }]),
  map: new Map([[{ id: 1 }, { x: 0 }]])
})
const Count = (s) => s.n < 3 && { n: s.n + 1 }
const twin = (more: object): any => ({ init: [first()], actions: { Count }, always: { True: () => true }, ...more })

const refusal = async (more: object): Promise<string> => {
  const error = await explore(twin(more)).catch((thrown) => thrown)
  expect(error).toBeInstanceOf(ProtocolError)
  expect(error.message).not.toContain("\n")
  return error.message
}

describe.each(["strict", "sloppy"])("a change in place in %s mode", (mode) => {
  const compiled = (source: string) => runInThisContext(`${mode === "strict" ? `"use strict";` : ""} ${source}`)

  test.each([
    "s.n = 1",
    "delete s.n",
    "s.list.push(3)",
    "s.list.sort()",
    "s.list[0] = 5",
    "s.deep.inner.x++",
    "s.deep.added = 1",
    "delete s.deep.inner",
    "({ ...s.deep }).inner.x = 1",
    "s.set.add(2)",
    "s.set.clear()",
    "for (const element of s.set) element.id = 2",
    "s.map.set(1, 1)",
    "s.map.get({ id: 1 }).x = 1"
  ])("is refused: %s", async (change) => {
    const inAction = await refusal({ actions: { Bad: compiled(`(s) => { ${change}; return {} }`) } })
    expect(inAction).toMatch(/action Bad: .* changed in place/)
    const inInvariant = await refusal({ always: { Bad: compiled(`(s) => { ${change}; return true }`) } })
    expect(inInvariant).toMatch(/Bad: .* changed in place/)
    const inStep = await refusal({ everyStep: { Bad: compiled(`(_, s) => { ${change}; return true }`) } })
    expect(inStep).toMatch(/Bad: .* changed in place/)
  })

  test("is refused when it happens in one late state only", async () => {
    const Bad = compiled("(s) => { if (s.n === 301) s.deep.inner.x = 1; return s.n < 400 && { n: s.n + 1 } }")
    expect(await refusal({ actions: { Bad } })).toContain("deep.inner.x is changed in place")
  })
})

test("a message names the file and line of the mistake", async () => {
  const message = await refusal({ actions: { Bad: (s) => s.list.push(1) } })
  expect(message).toMatch(/^.+traps\.test\.ts:\d+: action Bad: list\[2\] is changed in place/)
})

test("an action that reuses the object of an earlier outcome is refused", async () => {
  const scratch = [0]
  const Reuse = (s) => s.n < 3 && (scratch[0] = s.n + 1, { n: s.n + 1, list: scratch })
  expect(await refusal({ actions: { Reuse } })).toContain("list[0] is changed in place")
})

let calls = 0

test.each<[string, unknown]>([
  ["Math.random() is not a function of the state", () => Math.random() < 1e-9 && { n: 9 }],
  ["Date.now() is not a function of the state", () => Date.now() < 0 && { n: 9 }],
  ["new Date() is not a function of the state", () => new Date().getTime() < 0 && { n: 9 }],
  ["action Bad is not pure", () => ({ n: ++calls % 3 })],
  [`"m" is not a variable; the variables are n, list`, () => ({ m: 1 })],
  [`"lst" is not a variable`, (s) => s.lst !== undefined && { n: 1 }],
  ["n is undefined", (s) => ({ n: s.list[7] })],
  ["deep.x is NaN", (s) => ({ deep: { x: s.deep.y + 1 } })],
  ["deep is an instance of Date", () => ({ deep: new Date(0) })],
  ["the result is a promise", async (s) => ({ n: s.n })],
  ["the result is a promise", async () => Promise.reject(new Error("late"))],
  ["the result is true", (s) => s.n === 0],
  ["the result is an instance of Array", () => [[{ n: 1 }]]],
  ["Set.delete({id: 1}) compares by identity", (s) => ({ n: Number(new Set(s.set).delete({ id: 1 })) })],
  ["Set.has({id: 1}) compares by identity", (s) => structuredClone(s).set.has({ id: 1 }) && { n: 1 }],
  ["Array.includes({id: 1}) compares by identity", (s) => [...s.set].includes({ id: 1 }) && { n: 1 }],
  ["Set.has({id: 1}) compares by identity", (s) => !new Set(s.set).has({ id: 302 - s.n }) && { n: s.n + 1 }],
  ["Map.get({id: 1}) compares by identity", (s) => ({ n: new Map(s.map).get({ id: 1 }) === undefined ? 1 : 2 })],
  ["Set.size counts {id: 1} twice", (s) => new Set([...s.set, { id: 1 }]).size === 1 && { n: 1 }],
  [
    "Set.size counts {id: 1} twice",
    (s) => new Set(s.set).add({ id: 302 - s.n }).size === 2 && s.n < 400 && { n: s.n + 1 }
  ],
  ["Set.size counts {id: 1} twice", (s) => new Set(s.set).union(new Set([{ id: 1 }])).size === 1 && { n: 1 }],
  ["Map.size counts {id: 1} twice", (s) => new Map(s.map).set({ id: 1 }, 2).size === 1 && { n: 1 }],
  ["Set.intersection({id: 1}) compares", (s) => ({ set: new Set([{ id: 1 }, { id: 2 }]).intersection(s.set) })],
  ["Set.difference({id: 1}) compares", (s) => ({ set: new Set([{ id: 1 }, { id: 2 }]).difference(s.set) })],
  ["Set.isSupersetOf({id: 1}) compares", (s) => new Set([{ id: 1 }]).isSupersetOf(s.set) && { n: 1 }],
  ["map is a Map with the key {id: 1} twice", (s) => ({ map: new Map(s.map).set({ id: 1 }, 2) })],
  ["a domain of each() must be", each((s: any) => s.n, () => false)],
  ["actions.Bad must be a function", { n: 1 }]
])("an action is refused with: %s", async (message, Bad) => {
  const { Date, Math: { random }, Set: { prototype: { has } } } = globalThis
  expect(await refusal({ actions: { Bad } })).toContain(message)
  expect([globalThis.Date, Math.random, Set.prototype.has]).toEqual([Date, random, has])
})

test("a record may be added again to a copy of its Set", async () => {
  const Resend = (s) => ({ set: new Set(s.set).add({ id: 1 }) })
  expect(await explore(twin({ actions: { Count, Resend } }))).toMatchObject({ verdict: "holds", counts: { states: 4 } })
})

test("a counter that takes effect after some calls is refused", async () => {
  let seen = 0
  const actions = { Count: (s) => s.n < 50 && { n: s.n + 1 }, Late: () => ++seen > 20 && { list: [] } }
  expect(await refusal({ actions })).toContain("action Late is not pure")
})

test.each<[string, object]>([
  ["Bad: the result is 0: return true or false", { always: { Bad: (s) => s.n } }],
  ["Bad: the result is undefined", { sometimes: { Bad: () => {} } }],
  ["Bad: the result is a promise", { always: { Bad: async () => false } }],
  ["Bad: the result is 1", { leadsTo: { Bad: [() => 1, () => false] } }],
  ["within: the result is undefined", { within: () => {} }],
  [`Bad: "m" is not a variable`, { always: { Bad: (s) => s.m !== 2 } }],
  ["within is false in every initial state", { within: (s) => s.n > 0 }],
  [`a protocol has no "invariants"`, { invariants: {} }],
  ["always must be an object", { always: () => false }],
  ["leadsTo.Bad must be a pair", { leadsTo: { Bad: () => false } }],
  ["init must be an array of at least one state", { init: [] }],
  ["init[1] has the variables n, m, but init[0] has n", { init: [{ n: 0 }, { n: 0, m: 0 }] }],
  ["fair fails for Count: the result is an instance of Promise", {
    leadsTo: { L: [() => true, () => true] },
    fair: async () => 1
  }]
])("a protocol is refused with: %s", async (message, more) => {
  expect(await refusal(more)).toContain(message)
})

test.each<[string, (s: any) => unknown]>([
  ["a spread", (s) => ({ ...s }).n],
  ["destructuring", ({ n }) => n],
  ["a rest pattern", ({ list: _list, ...rest }) => rest.n],
  ["Object.values", (s) => Object.values(s)[0]],
  ["Object.keys and in", (s) => "n" in s && !("m" in s) && s[Object.keys(s)[0]!]],
  ["a descriptor", (s) => Object.getOwnPropertyDescriptor(s, "n")!.value],
  ["JSON", (s) => JSON.parse(JSON.stringify(s)).n],
  ["structuredClone", (s) => structuredClone(s).n],
  ["same", (s) => same(s).n]
])("a state may be read by %s", async (_, read) => {
  const Next = (s) => read(s) as number < 300 && { n: read(s) as number + 1 }
  const finding = await explore(twin({ actions: { Next }, always: { Small: (s) => read(s) !== 300 } }))
  expect([finding.property, finding.behaviour?.length]).toEqual(["Small", 301])
})

test("an action may return the whole state, changed or not", async () => {
  const actions = { Stay: (s) => s, Next: (s) => s.n < 300 && { ...s, n: s.n + 1 } }
  expect((await explore(twin({ actions }))).counts).toEqual({ states: 301, generated: 602 })
})

test("repeating a run adds nothing to the table of values", async () => {
  await explore(twoPhase(3))
  const before = numberOf(["before the second run"])
  await explore(twoPhase(3))
  expect(numberOf(["after the second run"])).toBe(before + 1)
})

test.each([
  ["an assignment of the same value", (s) => ({ n: s.deep.inner.x = 0 })],
  ["sorting a sorted list", (s) => ({ n: s.list.sort((a, b) => b - a)[0] })],
  ["a write that is undone", (s) => ({ n: s.list.push(1) && s.list.pop() })]
])("a write that changes nothing has its meaning in Node: %s", async (_, Harmless) => {
  expect(await explore(twin({ actions: { Count, Harmless } }))).toMatchObject({ verdict: "holds" })
})

test.each([
  ["another action", { Bad: (s) => ({ set: s.set.add(1) }), Undo: (s) => s.set.delete(1) && { set: s.set } }],
  ["another argument", { Bad: each([1, -1], (s: any, by) => Object.assign(s, { n: s.n + by })) }]
])("a change in place is refused although %s undoes it", async (_, actions) => {
  expect(await refusal({ actions, within: (s) => s.n === 0 })).toMatch(/action Bad: .* changed in place/)
})

test.each([
  ["a change of a result of same()", () => ({ n: ++same({ id: 1 }).id })],
  ["a change of an argument", each([{ id: 1 }], (_, message: any) => ({ n: ++message.id }))]
])("a write to a constant is bad input, and not a violation: %s", async (_, Bad) => {
  expect(await refusal({ actions: { Bad } })).toMatch(/action Bad: .* changed in place/)
})

test("a lookup of a state's record in a Set of other objects is refused in a late state too", async () => {
  const wanted = new Set([{ id: 301 }])
  const actions = { Count: (s) => s.at.id < 400 && { at: { id: s.at.id + 1 } } }
  const always = { Never: (s) => !wanted.has(s.at) }
  expect(await refusal({ init: [{ at: { id: 0 } }], actions, always })).toContain("misses an equal value")
})
