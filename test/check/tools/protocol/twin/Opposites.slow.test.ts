// Goal: a dependence on order or on a constant's identity is found by running, however the function is written.
import { produce } from "immer"
import { describe, expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { same } from "../../../../../check/tools/protocol/values/index.ts"

/** The graph has so many steps that its paths are not compared. The sample lacks the states with this `n`. */
const rare = 183
const late = (x: unknown, actions: object, more: object): any => ({
  init: [{ n: 0, x, picked: null }],
  actions: { Up: each([...Array(300).keys()], (s: any) => s.n < 200 && { n: s.n + 1 }), ...actions },
  always: { NotB: (s) => s.picked !== "b" },
  ...more
})
const Add = (add: (x: any, id: string) => unknown) => each(["a", "b"], (s: any, id) => s.n === 0 && { x: add(s.x, id) })
const first = (items: Iterable<any>) => [...items].reduce((best) => best)
const ids = (more: object, actions: object = {}) =>
  late(new Set(), { Add: Add((x, id) => new Set(x).add(id)), ...actions }, more)
const isFair = (s) => s.n !== rare || s.x.size < 2 || first(s.x) === "a"

describe("a tie in one late state", () => {
  test.each<[string, unknown, (x: any, id: string) => unknown, (x: any) => Iterable<string>]>([
    ["a Set", new Set(), (x, id) => new Set(x).add(same({ id })), (x) => [...x].map(({ id }) => id)],
    ["a Map", new Map(), (x, id) => new Map(x).set(id, 1), (x) => x.keys()],
    ["a record", {}, (x, id) => ({ ...x, [id]: 1 }), Object.keys],
    [
      "a Set in a record in a Set",
      new Set([{ votes: new Set() }]),
      (x, id) => new Set([{ votes: new Set(first(x).votes).add(id) }]),
      (x) => first(x).votes
    ]
  ])("is broken both ways in %s", async (_, x, add, read) => {
    const Pick = (s) => ({ picked: s.n === rare && [...read(s.x)].length === 2 ? first(read(s.x)) : null })
    expect(await explore(late(x, { Add: Add(add), Pick }, {}))).toMatchObject({ verdict: "violated", property: "NotB" })
  })

  test.each<[string, object]>([
    ["an invariant", { always: { Fair: isFair } }],
    ["a step property", { everyStep: { Fair: (_, s) => isFair(s) } }],
    ["an invariant outside `within`", { always: { Fair: isFair }, within: (s) => s.n < rare }]
  ])("is broken both ways in %s", async (_, more) => {
    expect(await explore(ids(more))).toMatchObject({ verdict: "violated", property: "Fair" })
  })

  test("is reported with its path if the forms cannot be searched apart", async () => {
    await expect(explore(ids({ leadsTo: { Fair: [(s) => !isFair(s), () => false] } })))
      .rejects.toThrow(/^Fair has different results in equal states, for example after Init, /)
  })

  test("escapes the quick audit, which says so", async () => {
    expect(await explore(ids({ always: { Fair: isFair } }), { audit: "quick" }))
      .toMatchObject({ verdict: "holds", notes: [expect.stringContaining("quick audit has tried another order only")] })
  })
})

test("an order that no path has causes no violation, and enables no action", async () => {
  const Add = each(["a", "b"], (s: any, id) => !s.x.has(id) && s.x.size < 2 && { x: new Set(s.x).add(id) })
  const Last = (s) => s.x.size === 2 && { x: new Set(s.x).add("c") }
  const Pick = (s) => s.x.size === 3 && first(s.x) === "c" && { picked: "b" }
  expect(await explore(late(new Set(), {}, { actions: { Add, Last, Pick } })))
    .toMatchObject({ verdict: "holds", counts: { states: 5 }, notes: ["never enabled: Pick"] })
})

describe("a comparison with a constant object in one late state", () => {
  const leader = { role: "leader" }
  const [Share, Copy] = [(s) => s.n === 0 && { x: leader }, (s) => s.n === 0 && { x: { ...leader } }]

  test.each<[string, object, (x: any) => boolean]>([
    ["a copy", { Copy, Share }, (x) => Object.is(x, leader)],
    ["the constant", { Share, Copy }, (x) => x !== null && !Object.is(x, leader)]
  ])("has both results, although the first path has %s", async (_, actions, isOdd) => {
    const Pick = (s) => s.n === rare && isOdd(s.x) && { picked: "b" }
    expect(await explore(late(null, { ...actions, Pick }, {}))).toMatchObject({ verdict: "violated", property: "NotB" })
  })
})

test("the source of Immer causes no further audit", async () => {
  let calls = 0
  const Up = each([...Array(101).keys()], (s: any, k) => {
    calls++
    return s.n < 1000 && (k > 0 ? { n: s.n + 1 } : produce(s, (draft: any) => void draft.n++))
  })
  const { notes } = await explore<any>({ init: [{ n: 0 }], actions: { Up }, always: { Any: () => true } })
  expect(notes).toEqual([expect.stringMatching(/^assumes that equal states .* a sample of/)])
  expect(calls / 101_101).toBeLessThan(3.5)
})

describe("an audit that is cut off says so", () => {
  const subsets = (size: number): any => ({
    init: [{ x: new Set() }],
    actions: { Add: each([...Array(size).keys()], (s: any, k) => !s.x.has(k) && { x: new Set(s.x).add(k) }) },
    always: { Any: () => true }
  })

  test.each(["quick", "standard", "full"] as const)("at the number of forms of a state: %s", async (audit) => {
    expect((await explore(subsets(3), { audit })).notes).toBeUndefined()
    expect((await explore(subsets(4), { audit })).notes).toEqual([expect.stringMatching(/^assumes that equal states/)])
  })

  test("at the number of steps from further forms", async () => {
    const Up = each([...Array(100).keys()], (s: any) => s.n < 220 && { n: s.n + 1 })
    expect((await explore(ids({}, { Up }))).notes).toEqual([expect.stringMatching(/on the paths that were compared$/)])
  })
})
