// Goal: the findings of explore on known protocols, its limits, and symmetry.
import { describe, expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { callText } from "../../../../../check/tools/protocol/finding/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { managers, twoPhase } from "../../../../../bench/protocol/twin.ts"

const counter = (more: object = {}): any => ({
  init: [{ n: 0, flag: false }],
  actions: { Up: (s) => ({ n: s.n + 1 }) },
  always: { Natural: (s) => s.n >= 0 },
  ...more
})
const calls = ({ behaviour }) => behaviour.map(callText)

test("two-phase commit has the counts that TLC gives", async () => {
  expect(await explore(twoPhase(3))).toMatchObject({ verdict: "holds", counts: { states: 288, generated: 1146 } })
})

test("a state outside `within` is checked, and not explored", async () => {
  const within = (s) => s.n < 3
  expect(await explore(counter({ within }))).toMatchObject({
    verdict: "holds",
    counts: { states: 3 },
    notes: ["the steps from 1 state outside `within` were not explored"]
  })
  expect(await explore(counter({ within, always: { Small: within } }))).toMatchObject({ property: "Small" })
})

describe("a `sometimes` that no explored state satisfies", () => {
  const sometimes = { Large: (s) => s.n === 9 }

  test("is undecided if `within` has left states out", async () => {
    expect(await explore(counter({ sometimes, within: (s) => s.n < 3 }))).toMatchObject({
      verdict: "undecided",
      property: "Large",
      title: "Large: true in no state inside `within`, but there are states beyond it"
    })
  })

  test("is violated if `within` has left nothing out", async () => {
    const actions = { Up: (s) => s.n < 2 && { n: s.n + 1 } }
    expect(await explore(counter({ actions, sometimes, within: (s) => s.n < 3 }))).toMatchObject({
      verdict: "violated"
    })
  })

  test("holds if another order of a Set satisfies it", async () => {
    const Add = each([1, 2, 3], (s: any, k) => ({ x: new Set(s.x).add(k) }))
    const more = { sometimes: { Descends: ({ x }) => [...x].join() === "2,1" }, within: (s) => !s.x.has(3) }
    expect(await explore<any>({ init: [{ x: new Set() }], actions: { Add }, ...more })).toMatchObject({
      verdict: "holds"
    })
  })
})

test("an action that never changes the state is noted", async () => {
  const actions = { Raise: () => ({ flag: true }), Stay: (s) => ({ n: s.n }), Never: () => false }
  expect(await explore(counter({ actions })))
    .toMatchObject({ verdict: "holds", notes: ["never enabled: Never", "enabled, but never changes the state: Stay"] })
})

test.each([3, 100])("a duplicate in a Set of %i records makes no new state", async (length) => {
  const init = [{ n: 0, sent: new Set(Array.from({ length }, (_, id) => ({ id }))) }]
  const Send = each([-1, 1], (s: any, id) => ({ sent: new Set([...s.sent, { id }]) }))
  expect(await explore(counter({ init, actions: { Send } }), { maxStates: 9 }))
    .toMatchObject({ verdict: "holds", counts: { states: 2 } })
})

test("a protocol without properties is undecided", async () => {
  const finding = await explore({ ...twoPhase(2), always: {} })
  expect(finding).toMatchObject({ verdict: "undecided", title: expect.stringContaining("nothing to check") })
})

test("an action that is never enabled, and a leadsTo that never starts, are noted", async () => {
  const { notes } = await explore(counter({ actions: { Idle: () => {} }, leadsTo: { L: [() => false, () => false] } }))
  expect(notes).toEqual(expect.arrayContaining(["never enabled: Idle", expect.stringContaining("L holds vacuously")]))
})

test("an exception is a violation with the behaviour before it", async () => {
  const Up = each([1, 2], (s: any, by) => ({ n: s.n === 2 && by === 2 ? s.flag.a.b : s.n + by }))
  const finding = await explore(counter({ actions: { Up } }))
  expect([finding.title, calls(finding)]).toEqual(["Up(2) throws", ["Init", "Up(2)"]])
  expect(finding.detail![0]).toMatch(/explore\.test\.ts:\d+/)
  const thrown = await explore(counter({ always: { Odd: (s) => s.n < 1 || s.flag.a.b } }))
  expect([thrown.title, calls(thrown)]).toEqual(["Odd throws", ["Init", "Up"]])
})

describe("a search that does not end", () => {
  test.each([["maxStates", 100], ["timeoutMs", 20], ["memoryMb", 1]])("is undecided at %s", async (limit, value) => {
    const finding = await explore(counter(), { [limit]: value })
    expect(finding).toMatchObject({ verdict: "undecided", limit })
    expect(finding.detail!.join("\n")).toMatch(/distinct values.*: n [\d,]+, flag 1\n.*within/)
  })

  test("reports progress, and ends on a signal", async () => {
    const abort = new AbortController()
    const finding = await explore(counter(), {
      signal: abort.signal,
      onProgress: ({ states }) => states > 0 && abort.abort()
    })
    expect(finding).toMatchObject({ verdict: "undecided", limit: "signal" })
  })
})

test("maxStates allows exactly that many states", async () => {
  const verdicts = [287, 288].map(async (maxStates) => (await explore(twoPhase(3), { maxStates })).verdict)
  expect(await Promise.all(verdicts)).toEqual(["undecided", "holds"])
})

test("there may be more than 31 fair processes", async () => {
  const ids = Array.from({ length: 40 }, (_, k) => k)
  const ring = counter({
    actions: { Pass: each(ids, (s: any, k) => s.n === k && { n: (k + 1) % 40 }) },
    leadsTo: { Returns: [() => true, (s) => s.n === 0] }
  })
  expect((await explore({ ...ring, fair: () => true })).verdict).toBe("holds")
  expect((await explore({ ...ring, fair: (_, k) => k !== 35 })).loop).toBe(35)
})

describe("symmetry", () => {
  const symmetric = (more: object = {}) => ({ ...twoPhase(3), symmetry: [managers(3)], ...more })

  test("leaves one state of each class, and is named in a note", async () => {
    const classes = new Set<string>()
    const Classify = (s) => {
      const roles = managers(3).map((rm) => [s.rm[rm], s.prepared.has(rm), [...s.msgs].some((m) => m.rm === rm)])
      return classes.add(JSON.stringify([s.tm, roles.map(String).sort()])).size > 0
    }
    await explore({ ...twoPhase(3), always: { Classify } })
    const { counts, notes } = await explore(symmetric())
    expect([counts.states, notes]).toEqual([classes.size, [expect.stringContaining("interchangeable")]])
  })

  // Up to isomorphism, there are 34 graphs on five nodes, and 36 bipartite graphs on three and three.
  test.each([[34, [managers(5)]], [36, [["a", "b", "c"], ["x", "y", "z"]]]])(
    "counts %i graphs",
    async (states, symmetry) => {
      const Link = each(
        symmetry[0]!,
        symmetry.at(-1)!,
        (s: any, a, b) => a !== b && { links: new Set(s.links).add(new Set([a, b])) }
      )
      const finding = await explore<any>(
        { init: [{ links: new Set() }], actions: { Link }, symmetry },
        { deadlock: true }
      )
      expect([finding.counts.states, finding.notes]).toEqual([states, [
        expect.stringContaining("in every explored class"),
        expect.stringMatching(/^assumes that equal states behave alike/)
      ]])
    }
  )

  const lamps = (n: number, always: object): any => ({
    init: [{ on: new Set() }],
    actions: { Light: each(managers(n), (s: any, lamp) => !s.on.has(lamp) && { on: new Set(s.on).add(lamp) }) },
    always,
    symmetry: [managers(n)]
  })

  test("finds an asymmetry in one state that is no representative, among seven names", async () => {
    const Odd = (s) => [...s.on].join() !== "r2,r5,r7"
    await expect(explore(lamps(7, { Odd }))).rejects.toThrow("Odd is not symmetric")
  })

  test("says when it has compared only a sample of the renamed states", async () => {
    const { counts, notes } = await explore(lamps(14, { True: () => true }))
    expect([counts.states, notes]).toEqual([15, [expect.stringMatching(/^assumes .* only a sample/)]])
  })

  test("refuses a state that needs too many renamings", async () => {
    const next = Object.fromEntries(managers(9).map((name, k, all) => [name, all.at(k - 1)]))
    await expect(explore({ ...lamps(9, {}), init: [{ next }] })).rejects.toThrow("more than 40,320 renamings")
  })

  test("gives a shortest behaviour of the protocol itself", async () => {
    const finding = await explore(symmetric({ always: { Undecided: (s) => s.tm !== "committed" } }))
    expect(calls(finding).toSorted()).toEqual(
      [...managers(3).map((rm) => `Collect("${rm}")`), "Commit", "Init", ...managers(3).map((rm) => `Prepare("${rm}")`)]
    )
  })

  test.each<[string, object]>([
    ["Third is not symmetric", { always: { Third: (s) => s.rm.r3 !== "prepared" || s.rm.r1 !== "working" } }],
    ["Last is not symmetric", { everyStep: { Last: (a, b) => a.rm.r3 !== "prepared" || b.rm.r1 !== "working" } }],
    ["Only is not symmetric", { actions: { Only: (s) => ({ rm: { ...s.rm, r1: "aborted" } }) } }],
    ["leadsTo cannot be checked under symmetry", { leadsTo: { L: [() => true, () => true] } }],
    ["groups of distinct strings", { symmetry: ["r1", "r2"] }]
  ])("is refused with: %s", async (message, more) => {
    await expect(explore(symmetric(more))).rejects.toThrow(message)
  })
})

describe("leadsTo passes only for what was checked", () => {
  const bounded = (goal) =>
    counter({ within: (s) => s.n <= 3, fair: () => true, leadsTo: { Ends: [(s) => s.n === 0, goal] } })

  test("a wait that `within` cuts off is undecided", async () => {
    expect(await explore(bounded((s) => s.flag)))
      .toMatchObject({ verdict: "undecided", title: expect.stringMatching(/^Ends is not decided/) })
    for (const n of [3, 4]) expect((await explore(bounded((s) => s.n === n))).verdict).toBe("holds")
  })

  describe.each(["fair", "stronglyFair"])("a falsy result of %s", (key) => {
    test.each([
      ["undecided", () => 0],
      ["undecided", () => ""],
      ["undecided", (_, k) => k && true],
      ["holds", (_, k) => k],
      ["holds", (_, k) => k === 2 ? 0 : true]
    ])("gives the verdict %s: %s", async (verdict, fair) => {
      const actions = { Pass: each([0, 1, 2], (s: any, k) => s.n === k && { n: k + 1 }) }
      const leadsTo = { Ends: [() => true, (s) => s.n >= 2] }
      expect((await explore(counter({ actions, leadsTo, [key]: fair }))).verdict).toBe(verdict)
    })
  })
})
