// Goal: the depth limit, fingerprints and random walks, each compared with the exact search.
import { describe, expect, test } from "vitest"
import { managers, twoPhase } from "../../../../../bench/protocol/twin.ts"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { callText, jsonOf, textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"

const counter = (more: object = {}): any => ({
  init: [{ n: 0 }],
  actions: { Up: (s) => s.n < 5 && { n: s.n + 1 } },
  always: { Natural: (s) => s.n >= 0 },
  ...more
})
const calls = ({ behaviour }: any) => behaviour.map(callText)
const always = () => true

/** A graph of 7 nodes with random edges, properties and fairness. */
const randomProtocol = (seed: number, withLiveness: boolean): any => {
  const random = new Random(seed)
  const table = <T>(draw: () => T): Array<T> => Array.from({ length: 7 }, draw)
  const action = () => {
    const targets = table(() => Array.from({ length: random.of([0, 1, 1, 2]) }, () => ({ n: random.below(7) })))
    return (s) => targets[s.n]
  }
  const predicate = (percent: number) => {
    const truths = table(() => random.percent(percent))
    return (s) => truths[s.n]
  }
  const [bad, kinds] = [random.below(150), { A: random.below(4), B: random.below(4) }]
  const safety = {
    always: { Safe: predicate(95) },
    sometimes: { Goal: predicate(50) },
    everyStep: { Step: (s, t) => 7 * s.n + t.n !== bad }
  }
  const liveness = {
    leadsTo: { Live: [predicate(50), predicate(30)] },
    fair: (name) => kinds[name] === 1 || kinds[name] === 2,
    stronglyFair: (name) => kinds[name] === 3
  }
  const inside = predicate(85)
  const within = (s) => s.n === 0 || inside(s)
  return {
    init: [{ n: 0 }, { n: 1 }],
    actions: { A: action(), B: action() },
    within,
    ...withLiveness ? liveness : safety
  }
}

describe.each([false, true])("a depth limit, with fingerprints: %s", (fingerprints) => {
  test("is undecided if it cuts off a state, and holds if the graph ends at it", async () => {
    const cut = await explore(counter({ sometimes: { Five: (s) => s.n === 5 } }), { maxDepth: 4, fingerprints })
    expect(cut).toMatchObject({
      verdict: "undecided",
      limit: "maxDepth",
      counts: { states: 5 },
      method: { maxDepth: 4 }
    })
    expect(cut.notes).toEqual(["true in no state within the depth limit: Five"])
    expect(textOf(cut)).toMatch(/^search: \w+, at most 4 steps deep/m)
    expect((await explore(counter(), { maxDepth: 5, fingerprints })).verdict).toBe("holds")
  })

  test("checks the states at the limit, and none beyond it", async () => {
    const verdict = async (maxDepth: number) =>
      (await explore(counter({ always: { Small: (s) => s.n < 3 } }), { maxDepth, fingerprints })).verdict
    expect([await verdict(2), await verdict(3)]).toEqual(["undecided", "violated"])
    expect((await explore(counter(), { maxDepth: 5, deadlock: true, fingerprints })).property).toBe("deadlock")
  })
})

test("a depth limit does not invent a liveness violation or an asymmetry", async () => {
  const live = counter({ leadsTo: { Ends: [always, (s) => s.n === 5] }, fair: always })
  expect((await explore(live, { maxDepth: 3 })).limit).toBe("maxDepth")
  expect((await explore({ ...live, fair: undefined }, { maxDepth: 3 })).property).toBe("Ends")
  const everyStep = { Early: (_, after) => after.prepared.size === 0 }
  expect((await explore({ ...twoPhase(2), symmetry: [managers(2)], everyStep }, { maxDepth: 1 })).limit).toBe(
    "maxDepth"
  )
})

describe("fingerprints", () => {
  test("give the findings of the exact search on random graphs", async () => {
    const titles = new Set<string>()
    for (let seed = 0; seed < 80; seed++) {
      const [protocol, options] = [randomProtocol(seed, false), { deadlock: seed % 3 === 0, maxDepth: 1 + seed % 5 }]
      const { method: _, ...exact } = await explore(protocol, options)
      const { method: __, ...hashed } = await explore(protocol, { ...options, fingerprints: true })
      expect(hashed, `seed ${seed}`).toEqual(exact)
      titles.add(exact.title.slice(0, 8))
    }
    expect(titles.size).toBeGreaterThanOrEqual(5)
  })

  test("count the states of levels that are not kept, and give a shortest counterexample", async () => {
    const flips = (always: object): any => ({
      init: [{ on: new Set() }],
      actions: { On: each([...Array(13).keys()], (s: any, k) => !s.on.has(k) && { on: new Set(s.on).add(k) }) },
      always
    })
    const finding = await explore(flips({ Late: (s) => s.on.size < 13 }), { fingerprints: true })
    expect([finding.counts["states"], calls(finding).length]).toEqual([2 ** 13, 14])
    expect(jsonOf(finding).method!.collisionChance! / (2 ** 26 / 2 ** 65)).toBeCloseTo(1)
    expect(textOf(finding)).toContain("\nsearch: fingerprints, 64-bit hashes, chance of a collision about 2e-12\n")
  })

  test.each([
    [/^leadsTo needs the whole graph/, { leadsTo: { L: [always, always] } }, {}],
    [/^walks keep no states/, {}, { walks: 1 }],
    [/^seed applies only to walks/, {}, { seed: 1 }]
  ])(
    "refuse: %s",
    (message, fields, options) =>
      expect(explore(counter(fields), { ...options, fingerprints: true })).rejects.toThrow(message)
  )

  test.each<[string, unknown]>([
    ["late combinations", each([...Array(1100).keys()], (s: any, k) => s.n === 0 && { n: 1, k })],
    [
      "several outcomes",
      each([0, 550], (s: any, at) => s.n === 0 && [...Array(550).keys()].map((k) => ({ n: 1, k: at + k })))
    ]
  ])("make the states of a wide level again: %s", async (_, Fan) => {
    const Up = each([0, 1], (s: any, by) => s.n > 0 && [{}, { n: s.n + by }])
    const always = { Rare: (s) => s.n < 4 || s.k !== 1099 }
    const finding = await explore<any>({ init: [{ n: 0, k: 0 }], actions: { Fan, Up }, always }, { fingerprints: true })
    expect([finding.counts["states"], finding.behaviour!.map(({ state }: any) => state.k)]).toEqual([4401, [
      0,
      1099,
      1099,
      1099,
      1099
    ]])
  })

  test("count the same classes under symmetry", async () => {
    const protocol = { ...twoPhase(3), symmetry: [managers(3)] }
    expect((await explore(protocol, { fingerprints: true })).counts).toEqual((await explore(protocol)).counts)
  })

  test("end on a signal", async () =>
    expect((await explore(counter(), { fingerprints: true, signal: AbortSignal.abort() })).limit).toBe("signal"))

  const late = (Late: object, more: object = {}) =>
    counter({
      init: [{ n: 0, seen: new Set() }],
      actions: { Up: (s) => s.n < 7000 && { n: s.n + 1 }, Late },
      ...more
    })

  test.each([0, 6000])("find a result that depends on the path, from step %i on", (from) => {
    const Late = (s) => s.n >= from && { seen: new Set(s.seen).add({ id: 1 }) }
    const protocol = late(Late, { always: { Single: (s) => s.seen.size < 2 } })
    return expect(explore(protocol, { fingerprints: true })).resolves.toMatchObject({ property: "Single" })
  })

  test("refuse a late change in place", () =>
    expect(explore(late((s) => s.n === 6000 && { seen: s.seen.add(1) }), { fingerprints: true }))
      .rejects.toThrow(/seen is changed in place/))
})

describe("random walks", () => {
  const Move = each([1, -1, 2], (s: any, by) => s.n + by >= 0 && { n: s.n + by })
  const noisy = (more: object) =>
    counter({ init: [{ n: 0, noise: 0 }], actions: { Move, Noise: (s) => ({ noise: s.noise + 1 }) }, ...more })

  test("never pass, and say what they did not reach", async () => {
    const sometimes = { Two: (s) => s.n === 2, Nine: (s) => s.n === 9 }
    const finding = await explore(counter({ sometimes }), { walks: 3, maxDepth: 4 })
    expect(finding).toMatchObject({
      verdict: "undecided",
      counts: { walks: 3, steps: 12 },
      method: { kind: "walks", maxDepth: 4, seed: 1 },
      notes: ["3 walks reached the depth limit", "true in no state of a walk: Nine"]
    })
    expect(finding.witnesses!.map(calls)).toEqual([["Init", "Up", "Up"]])
  })

  test("shrink a counterexample, which one walk with its seed repeats", async () => {
    const protocol = noisy({ always: { Small: (s) => s.n < 30 } })
    const finding = await explore(protocol, { walks: 100, seed: 4, maxDepth: 30 })
    expect(calls(finding).join()).not.toMatch(/Noise|-1/)
    const [, length, seed] = /had (\d+) steps.* seed (\d+)/.exec(finding.notes!.join())!.map(Number)
    expect(length).toBeGreaterThan(finding.behaviour!.length)
    expect(finding.counts["walks"]).toBeGreaterThan(1)
    expect((await explore(protocol, { walks: 1, seed })).behaviour).toEqual(finding.behaviour)
  })

  test.each([false, true])("find what the exact search finds on small graphs, with liveness: %s", async (isLive) => {
    let violated = 0
    for (let seed = 0; seed < 40; seed++) {
      const [protocol, deadlock] = [randomProtocol(seed, isLive), !isLive && seed % 3 === 0]
      const exact = await explore(protocol, { deadlock })
      const walked = await explore(protocol, { deadlock, walks: 20, maxDepth: 30 })
      expect(walked.verdict, `seed ${seed}`).toBe(exact.behaviour === undefined ? "undecided" : "violated")
      if (walked.behaviour !== undefined) violated++
    }
    expect(violated).toBeGreaterThan(10)
    expect(violated).toBeLessThan(35)
  })

  test("report a cycle that is fair, and no cycle that is not", async () => {
    const actions = { Turn: (s) => s.n < 2 && { n: 1 - s.n }, Leave: (s) => s.n === 1 && { n: 2 } }
    const protocol = counter({ actions, leadsTo: { Leaves: [always, (s) => s.n === 2] }, fair: always })
    const finding = await explore(protocol, { walks: 20 })
    expect([finding.property, calls(finding), finding.loop]).toEqual(["Leaves", ["Init", "Turn", "Turn"], 1])
    expect((await explore({ ...protocol, stronglyFair: always }, { walks: 20 })).verdict).toBe("undecided")
  })

  test("say why a behaviour may stop", async () => {
    const protocol = counter({ leadsTo: { Ends: [always, (s) => s.n === 5] }, fair: (name) => name === "up" })
    expect((await explore(protocol, { walks: 1 })).notes![0]).toMatch(/^no fair step is enabled in the last state/)
  })

  test("refuse a protocol without an initial state inside `within`", () =>
    expect(explore(counter({ within: () => false }), { walks: 1 })).rejects.toThrow(/^within is false in every/))

  test("end at a limit", async () =>
    expect(await explore(noisy({}), { walks: 1, maxDepth: 1e9, maxStates: 100 }))
      .toMatchObject({ limit: "maxStates", title: "stopped at the limit of 100 steps" }))
})

test("at the memory limit, the finding suggests the options that apply to the protocol", async () => {
  const advice = async (more: object) => (await explore(counter(more), { memoryMb: 1 })).detail!.at(-1)
  expect(await advice({})).toMatch(/--fingerprints, --max-depth N, --walks N/)
  expect(await advice({ leadsTo: { L: [always, always] } })).toMatch(/use --max-depth N, --walks N/)
})
