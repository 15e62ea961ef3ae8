// Goal: `equal` gives the verdict, the length of the path and the counts that its definition gives.
// Method: seeded random graphs with random edits, against a definition that is computed by a fixed point.
import { expect, test } from "vitest"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { fakeSpec } from "./fakeSpec.ts"

const range = (n) => Array.from({ length: n }, (_, k) => k)

/** The code's state `n` stands for the module's state `n % size`, so with two copies toSpec merges states. */
const randomCase = (random, copies) => {
  const size = 2 + random.below(7)
  const edge = (n) => ({ from: random.below(n), arg: random.below(2), to: random.below(n) })
  const ofSpec = range(size + random.below(2 * size)).map(() => edge(size))
  const ofCode = range(copies).flatMap((copy) =>
    ofSpec.map(({ arg, from, to }) => ({ from: from + copy * size, arg, to: to + random.below(copies) * size }))
  )
  for (let edits = random.below(3); edits > 0; edits--) {
    const at = random.below(ofCode.length)
    const old = ofCode[at] ?? edge(size)
    const [renamed, looping] = [{ ...old, arg: 1 - old.arg }, { ...old, to: old.from }]
    ofCode.splice(at, 1, ...random.of([[], [old, old], [old, edge(copies * size)], [renamed], [looping]]))
  }
  const init = random.percent(30) ? [0, 1] : [0]
  const [outside, bad] = range(2).map(() => random.percent(25) ? 1 + random.below(size - 1) : -1)
  return { size, ofSpec, ofCode, init, outside, bad }
}

const byDefinition = ({ bad, init, ofCode, ofSpec, outside, size }, mode) => {
  const distance = new Map(init.filter((n) => n !== outside).map((n) => [n, 0]))
  for (const _ of range(2 * size)) {
    for (const { from, to } of ofCode) {
      if (!distance.has(from) || to % size === outside) continue
      distance.set(to, Math.min(distance.get(to) ?? Infinity, distance.get(from) + 1))
    }
  }
  const leaving = (edges, n) => edges.filter(({ from }) => from === n)
  const text = ({ arg, to }) => `${arg} ${to % size}`
  const differs = (n) => {
    const [code, spec] = [leaving(ofCode, n), leaving(ofSpec, n % size)]
    if (mode === "exact") return code.map(text).sort().join() !== spec.map(text).sort().join()
    if (mode === "refines") return code.some(({ to }) => ![n % size, ...spec.map((e) => e.to)].includes(to % size))
    return code.some((e) => e.to !== n && !spec.map(text).includes(text(e)))
      || spec.some((e) => e.to !== n % size && !code.map(text).includes(text(e)))
  }
  const reached = [...distance.keys()]
  const fails = (n) => differs(n) || leaving(ofCode, n).some(({ to }) => to % size === bad)
  const states = [...new Set(reached.map((n) => n % size))]
  const moves = (edges, sources) => edges.some(({ from, to }) => sources.includes(from) && to % size !== from % size)
  const depthOf = (x) => Math.min(...reached.filter((n) => n % size === x).map((n) => distance.get(n) + 1))
  return {
    /** The distance of the nearest state with a wrong step; -1 for a wrong initial state. */
    failsAt: init.includes(bad) ? -1 : Math.min(...reached.filter(fails).map((n) => distance.get(n))),
    isVacuous: moves(ofSpec, states) && !moves(ofCode, reached),
    counts: {
      states: states.length,
      generated: init.length + states.flatMap((x) => leaving(ofSpec, x)).length,
      depth: Math.max(...states.map(depthOf))
    }
  }
}

const compare = ({ bad, init, ofCode, ofSpec, outside, size }, options) =>
  equal(
    fakeSpec({
      init: init.map((x) => ({ x })),
      next: ({ x }) => ofSpec.filter(({ from }) => from === x).map(({ arg, to }) => ["Go", arg, { x: to }]),
      inside: ({ x }) => x !== outside,
      invariant: ({ x }) => x !== bad
    }),
    {
      init: init.map((n) => ({ n })),
      actions: {
        Go: each(
          [0, 1],
          ({ n }, arg) => ofCode.filter((e) => e.from === n && e.arg === arg).map(({ to }) => ({ n: to }))
        )
      }
    },
    { toSpec: ({ n }) => ({ x: n % size }), ...options }
  )

test.each([["plain", 1], ["plain", 2], ["exact", 1], ["refines", 1], ["refines", 2]])(
  "%s, with %i states of the code for each of the module: the verdict is that of the definition",
  async (mode, copies) => {
    const verdicts = { holds: 0, violated: 0, undecided: 0 }
    for (const seed of range(500)) {
      const given = randomCase(new Random(seed), copies)
      const { counts, failsAt, isVacuous } = byDefinition(given, mode)
      const found = await compare(given, { exact: mode === "exact", refines: mode === "refines" })
      verdicts[found.verdict]++
      expect(found.verdict, `seed ${seed}`).toBe(failsAt < Infinity ? "violated" : isVacuous ? "undecided" : "holds")
      if (found.verdict === "holds") expect(found.counts, `seed ${seed}`).toEqual(counts)
      if (found.verdict !== "violated") continue
      // The behaviour of a violated property includes the wrong step.
      expect(found.behaviour.length, `seed ${seed}`).toBe(failsAt + (found.property === undefined ? 1 : 2))
      const path = found.behaviour.map(({ state }) => state.x)
      const isStep = (from, to) => from === to || given.ofSpec.some((e) => e.from === from && e.to === to)
      expect(path.every((x, k) => k === 0 ? given.init.includes(x) : isStep(path[k - 1], x))).toBe(true)
    }
    expect(Math.min(verdicts.holds, verdicts.violated)).toBeGreaterThan(50)
  }
)

test("under SYMMETRY, a missing step is found in every reachable state of a small model", async () => {
  const ids = [0, 1, 2]
  const raised = (c, i) => c.with(i, c[i] + 1)
  const spec = fakeSpec({
    init: [{ c: [0, 0, 0] }],
    next: ({ c }) => ids.filter((i) => c[i] < 3).map((i) => ["Raise", i, { c: raised(c, i) }]),
    classOf: ({ c }) => c.toSorted()
  })
  const twin = (stuck) => ({
    init: [{ c: [0, 0, 0] }],
    actions: { Raise: each(ids, ({ c }, i) => c[i] < 3 && c.join("") !== stuck && { c: raised(c, i) }) }
  })
  const counts = { states: 20, generated: 46, depth: 10 }
  expect(await equal(spec, twin(""))).toMatchObject({ verdict: "holds", counts })
  for (const stuck of range(63).map((n) => n.toString(4).padStart(3, "0"))) {
    expect((await equal(spec, twin(stuck))).behaviour?.at(-1).state.c.join("")).toBe(stuck)
  }
  expect((await equal(spec, twin("013"))).notes.join()).toContain("does not respect the SYMMETRY")
})
