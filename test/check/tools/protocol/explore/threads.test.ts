// Goal: a search with helpers has the very finding of one thread, wherever the decisive state lies in its queue.
// Method: the helpers run in this thread, each on its own instance of the protocol, so every run is the same.
import { describe, expect, test } from "vitest"
import { twoPhase } from "../../../../../bench/protocol/twin.ts"
import { explore, exploreWith } from "../../../../../check/tools/protocol/explore/explore.ts"
import type { ExploreOptions } from "../../../../../check/tools/protocol/explore/explore.ts"
import { ThreadsDisagree } from "../../../../../check/tools/protocol/explore/jobs.ts"
import { Reached } from "../../../../../check/tools/protocol/explore/Reached.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { long } from "../../../../support/long.ts"
import { threadOf, withHelpers } from "./helpers.ts"
import type { Load } from "./helpers.ts"

const width = 400
const leaves = Array.from({ length: width }, (_, k) => k + 1)
/** A helper expands this leaf of `fan`, and the audit's sample lacks it. */
const rare = 330

/** The state `n` of the first level leads to `n + width`. */
const fan = (more: any = {}): any => ({
  ...more,
  init: [{ n: 0, ...more.init }],
  actions: {
    Fan: each((s: any) => s.n === 0 ? leaves : [], (_, n) => ({ n })),
    On: (s) => s.n > 0 && s.n <= width && { n: s.n + width },
    ...more.actions
  },
  always: { True: () => true, ...more.always }
})

const owned = (): any =>
  fan({
    init: { owner: "" },
    actions: { Own: each(["a", "b"], (s: any, owner) => s.n === rare && { owner }) },
    symmetry: [["a", "b"]]
  })

test("the search leaves the rare state to a helper", async () => {
  const callers: Array<boolean> = []
  await withHelpers((isHelper) => fan({ actions: { Log: (s) => s.n === rare && callers.push(isHelper) < 0 } }), {
    audit: "quick"
  })
  expect(callers[0]).toBe(true)
})

describe.each([[[2]], [[1, 3, 40]]])("with helpers that lag by %j, the finding is that of one thread", (lags) => {
  test.each<[string, Load, ExploreOptions, string]>([
    ["a pass", () => twoPhase(4), {}, "holds"],
    ["repeats in another order", () => twoPhase(4), { fingerprints: true }, "holds"],
    ["fingerprints", () => fan(), { fingerprints: true }, "holds"],
    ["the depth limit", () => twoPhase(5), { maxDepth: 6 }, "undecided"],
    ["the limit of states", () => fan(), { maxStates: width + rare }, "undecided"],
    ["a symmetry that one state shows", () => owned(), { audit: "full" }, "holds"],
    ["an invariant", () => fan({ always: { Not: (s) => s.n !== rare + width } }), {}, "violated"],
    ["a step property", () => fan({ everyStep: { Not: (s) => s.n !== rare } }), {}, "violated"],
    ["a deadlock", () => fan({ actions: { On: (s) => s.n !== rare && {} } }), { deadlock: true }, "violated"],
    ["an exception", () => fan({ actions: { Throw: (s) => s.n === rare && s.n.x.y } }), {}, "violated"],
    ["a witness", () => fan({ sometimes: { Rare: (s) => s.n === rare + width } }), {}, "holds"],
    ["a goal that is never true", () => fan({ sometimes: { Never: (s) => s.n < 0 } }), {}, "violated"],
    ["within", () => fan({ within: (s) => s.n < rare + width }), {}, "holds"],
    ["an action that is enabled once", () => fan({ actions: { Once: (s) => s.n === rare && { n: 1 } } }), {}, "holds"],
    [
      "an action that changes one state",
      () => fan({ actions: { Once: (s) => ({ n: s.n === rare ? 1 : s.n }) } }),
      {},
      "holds"
    ],
    [
      "a result undefined",
      () => fan({ actions: { Odd: (s) => s.n === rare ? undefined : s.n === 1 && { n: 2 } } }),
      {},
      "holds"
    ]
  ])("%s", long, async (_, load, options, verdict) => {
    const finding = await withHelpers(load, options, lags)
    expect(finding).toEqual(await explore(load(false), options))
    expect(finding.verdict).toBe(verdict)
  })
})

test("the audit of order compares a form from a helper with one from the search", async () => {
  const load: Load = () =>
    fan({
      init: { set: new Set() },
      actions: {
        On: (s) => s.n > 0 && { n: -1, set: new Set(s.n === 1 ? ["a", "b"] : s.n === rare ? ["b", "a"] : []) },
        Pick: (s) => s.n === -1 && s.set.size > 0 && { n: [...s.set][0] === "a" ? -2 : -3 },
        // A graph with so many steps is not compared on all paths without a doubt.
        Stay: each([...Array(300).keys()], () => ({}))
      },
      always: { NotB: (s) => s.n !== -3 }
    })
  const { verdict, behaviour } = await withHelpers(load)
  expect([verdict, behaviour?.at(-1)?.state]).toMatchObject(["violated", { n: -3 }])
})

describe("a helper tries the opposite of a state", () => {
  const leader = { role: "leader" }
  // Only the second path to the rare state has a form that differs, and the search merges it with the first.
  const twice = (first: unknown, second: () => unknown, isOdd: (value: any) => boolean): any => ({
    init: [{ n: 0, value: first }],
    actions: {
      Fan: each((s: any) => s.n === 0 ? leaves : [], (_, n) => [{ n, value: first }, { n, value: second() }]),
      Back: (s) => s.n > 0 && { n: 0 },
      Stay: each([...Array(300).keys()], () => ({}))
    },
    everyStep: { Even: (s) => s.n !== rare || !isOdd(s.value) }
  })

  test.each<[string, Load]>([
    ["in another order", () => twice(new Set([1, 2]), () => new Set([2, 1]), ([first]) => first === 2)],
    ["with a copy of a constant", () => twice(leader, () => ({ ...leader }), (value) => value !== leader)]
  ])("%s", long, async (_, load) => {
    expect(await withHelpers(load)).toMatchObject({ verdict: "violated", property: "Even" })
  })
})

test("a helper's audit of symmetry tries the renaming that one thread tries", async () => {
  const names = ["a", "b", "c", "d", "e", "f", "g"]
  const tried = async (search: (load: Load, options: ExploreOptions) => Promise<unknown>) => {
    const orders = new Set<string>()
    // The first two classes have 5,040 members each, so the audit takes a sample of the others.
    const load: Load = () =>
      fan({
        init: { n: -2, names },
        actions: { Up: (s) => s.n < 0 && { n: s.n + 1 } },
        always: { Log: (s) => s.n !== rare || orders.add(s.names.join()).size > 0 },
        symmetry: [names]
      })
    await search(load, { maxStates: 2 * width })
    return [...orders]
  }
  const orders = await tried(withHelpers)
  expect([orders, orders.length]).toEqual([await tried((load, options) => explore(load(false), options)), 2])
})

test("the search checks a new state that the shared cache has called old", async () => {
  const { claim } = Object.getOwnPropertyDescriptors(Reached.prototype)
  Reached.prototype.claim = () => false
  try {
    const { verdict } = await withHelpers(() => fan({ always: { Not: (s) => s.n !== rare + width } }))
    expect(verdict).toBe("violated")
  } finally {
    Object.defineProperty(Reached.prototype, "claim", claim)
  }
})

const changing: Load = () => {
  let hasChanged = false
  return fan({ actions: { Change: (s) => (hasChanged ||= s.n === rare) && s.n < rare && s.n > 0 && { n: 1 } } })
}

test.each<[string, Load]>([
  ["another initial state", (isHelper) => fan({ init: { isHelper } })],
  ["other targets", (isHelper) => fan({ actions: { On: (s) => s.n > 0 && { n: isHelper ? -1 - s.n : -s.n } } })],
  ["fewer steps", (isHelper) => fan({ actions: { Stay: () => !isHelper && {} } })],
  ["a violation of its own", (isHelper) => fan({ everyStep: { Odd: (s) => !isHelper || s.n !== rare } })],
  ["a function that has changed a variable of its file", changing]
])("the search must be repeated in one thread if a helper has %s", async (_, load) => {
  await expect(withHelpers(load)).rejects.toThrow(ThreadsDisagree)
})

describe("a search that uses no helper says why", () => {
  const lastNote = async (finding: ReturnType<typeof explore>) => (await finding).notes?.at(-1)
  const chain = { init: [{ n: 0 }], actions: { Up: (s) => s.n < 50 && { n: s.n + 1 } }, always: { True: () => true } }
  const late = { Down: (s) => s.n === 0 && s.k < 4000 && { k: s.k + 1 } }
  const lateFan = { Fan: each([1], (s: any) => s.k === 4000 && s.n === 0 && leaves.flatMap((n) => [{ n }, { n: -n }])) }

  test.each<[string, Load, ExploreOptions]>([
    ["leadsTo needs the whole graph", () => ({ ...chain, leadsTo: { At: [() => true, () => true] } }), {}],
    ["it takes walks", () => chain, { walks: 1 }],
    ["too few states have the same depth", () => chain, {}],
    [
      "its paths are too long to share",
      () => ({ ...chain, init: [{ n: 0, k: 0 }], actions: { ...late, ...lateFan } }),
      {}
    ]
  ])("%s", async (reason, load, options) => {
    expect((await withHelpers(load, options)).notes).toContain(`the search ran in one thread, because ${reason}`)
  })

  test("the threads cannot start", async () => {
    expect(await lastNote(exploreWith(fan(), {}, { delayMs: 0, start: () => "of this" }))).toMatch(/because of this$/)
  })

  test("every report comes late", async () => {
    expect(await lastNote(withHelpers(() => fan(), {}, [45]))).toMatch(/could be used$/)
  })

  test("a thread has ended", async () => {
    const ended = { ...threadOf(() => fan(), {}, Infinity), failure: () => "it ended" }
    expect(await lastNote(exploreWith(fan(), {}, { delayMs: 0, start: () => [ended] }))).toMatch(/because it ended$/)
  })
})

test("a search that ends before the delay starts no thread", async () => {
  const finding = await exploreWith(fan(), {}, { delayMs: Infinity, start: () => expect.unreachable() })
  expect(finding).toEqual(await explore(fan()))
})
