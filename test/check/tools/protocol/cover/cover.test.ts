import { describe, expect, test } from "vitest"
import { cover } from "../../../../../check/tools/protocol/cover/index.ts"
import { textOf } from "../../../../../check/tools/protocol/finding/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { calls, fakeSpec, randomTable, stateOf, tableSpec } from "../seen/fakeSpec.ts"

/** An implementation of a table, which notes each edge and refusal in `done`. */
const tableDriver = (table, pick = (outcomes) => outcomes[0], done = new Set()) => {
  const call = (name) => async (it, arg) => {
    const k = calls.findIndex((own) => own[0] === name && own[1] === arg)
    const to = pick(table[it.n][k])
    done.add(`${it.n} ${k} ${to}`)
    if (to === undefined) throw new Error("refused")
    it.n = to
  }
  return {
    start: () => ({ n: 0 }),
    actions: { A: call("A"), B: call("B"), C: call("C") },
    observe: (it) => stateOf(it.n),
    refuses: ["A", "B", "C"]
  }
}

/** The depth of each reachable state. */
const depthsOf = (table) => {
  const depths = new Map([[0, 0]])
  for (const [n, depth] of depths) for (const to of table[n].flat()) if (!depths.has(to)) depths.set(to, depth + 1)
  return depths
}

describe("against brute force", () => {
  test("a changed transition is found, by a shortest path, exactly if it is reachable and visible", async () => {
    const verdicts = new Set()
    for (let seed = 0; seed < 300; seed++) {
      const random = new Random(seed)
      const table = randomTable(random, 2 + random.below(14), 1)
      const [n, k] = [random.below(table.length), random.below(calls.length)]
      const changed = random.percent(25) ? [] : [random.below(table.length)]
      const finding = await cover(tableSpec(table), tableDriver(table.with(n, table[n].with(k, changed))))
      const depth = depthsOf(table).get(n)
      const isVisible = table[n][k].length === 0 ? (changed[0] ?? n) !== n : changed[0] !== table[n][k][0]
      expect([seed, finding.verdict, finding.behaviour?.length]).toEqual(
        depth !== undefined && isVisible ? [seed, "violated", depth + 1] : [seed, "holds", undefined]
      )
      verdicts.add(finding.verdict)
    }
    expect(verdicts.size).toBe(2)
  })

  test("the counts are those of the graph and of the calls, also where the implementation chooses", async () => {
    for (let seed = 0; seed < 100; seed++) {
      const random = new Random(seed)
      const table = randomTable(random, 2 + random.below(14), 1 + seed % 3)
      const done = new Set()
      const { counts, verdict } = await cover(
        tableSpec(table),
        tableDriver(table, (all) => all.length > 0 ? random.of(all) : undefined, done)
      )
      const all = [...depthsOf(table).keys()].flatMap((n) => table[n])
      const [edges, refusals] = [all.flat().length, all.filter(({ length }) => length === 0).length]
      expect({ seed, verdict, done: done.size, ...counts }).toMatchObject(
        {
          seed,
          verdict: "holds",
          done: edges + refusals,
          edges,
          "edges taken": edges,
          refusals,
          "refusals tested": refusals
        }
      )
    }
  })

  test("an implementation that always makes the same choice is undecided, unless the driver says that it chooses", async () => {
    for (let seed = 0; seed < 15; seed++) {
      const table = randomTable(new Random(seed), 8, 2)
      const isWhole = [...depthsOf(table).keys()].every((n) => table[n].every(({ length }) => length < 2))
      expect((await cover(tableSpec(table), tableDriver(table))).verdict).toBe(isWhole ? "holds" : "undecided")
      const finding = await cover(tableSpec(table), { ...tableDriver(table), chooses: ["A", "B", "C"] })
      expect([finding.verdict, textOf(finding).includes("not taken: ")]).toEqual(["holds", !isWhole])
    }
  })

  test("a correct implementation is never blamed for what observe hides", async () => {
    for (let seed = 0; seed < 60; seed++) {
      const random = new Random(seed)
      const table = randomTable(random, 7, 2)
      const driver = tableDriver(table, (all) => all.length > 0 ? random.of(all) : undefined)
      const refuses = seed % 2 === 0 ? driver.refuses : []
      const finding = await cover(tableSpec(table), { ...driver, refuses, observe: (it) => ({ low: it.n % 3 }) })
      expect(finding.verdict).not.toBe("violated")
      expect(finding.notes).toContain("not observed: high")
    }
  })
})

const counter = (most, more = {}) =>
  fakeSpec({
    actions: ["Up", "Down", "Idle"],
    init: [{ n: 0 }],
    steps: ({ n }) => [...n < most ? [["Up", [], { n: n + 1 }]] : [], ...n > 0 ? [["Down", [], { n: n - 1 }]] : []],
    ...more
  })
const actions = { Up: async (it) => void it.n++, Down: async (it) => void (it.n > 0 && it.n--) }
const driver = { start: () => ({ n: 0 }), actions, observe: ({ n }) => ({ n }), refuses: ["Down"] }
const withUp = (Up) => ({ ...driver, actions: { ...actions, Up } })
const never = () => new Promise(() => {})

test("a long chain takes a number of calls that is linear in its edges", async () => {
  const { counts, verdict } = await cover(counter(500), driver)
  expect([verdict, counts.edges]).toEqual(["holds", 1_000])
  expect(counts.calls).toBeLessThan(3 * counts.edges)
})

test("no call leads beyond the constraint", async () => {
  const { counts, verdict } = await cover(
    counter(9, { inside: ({ n }) => n < 3 }),
    withUp((it) => expect(++it.n).toBeLessThan(3))
  )
  expect([verdict, counts.states, counts.edges]).toEqual(["holds", 3, 4])
})

test("under a VIEW, one state of each class is tested", async () => {
  const finding = await cover(counter(Infinity, { view: ({ n }) => n % 4 }), driver)
  expect([finding.verdict, finding.counts.states]).toEqual(["holds", 4])
  expect(textOf(finding)).toContain("VIEW")
})

test("an endless graph is undecided", async () => {
  expect(await cover(counter(Infinity), driver, { maxStates: 50 })).toMatchObject({
    verdict: "undecided",
    limit: "maxStates"
  })
})

test.each([
  [
    "throws",
    withUp(() => {
      throw new Error("boom")
    }),
    "violated",
    /Up throws.*Error: boom/s
  ],
  ["rejects", withUp(() => Promise.reject(new Error("boom"))), "violated", /Up throws.*Error: boom/s],
  ["hangs", withUp(never), "undecided", /Up has not returned after 0.02 s/],
  [
    "takes a forbidden step",
    { ...driver, refuses: ["Up"] },
    "violated",
    /takes Up.*Fake.tla:1: FALSE.*specification 2, code 3/s
  ],
  ["starts elsewhere", { ...driver, start: () => ({ n: 1 }) }, "violated", /starts in another state/],
  [
    "fails to start",
    { ...driver, start: () => Promise.reject(new Error("no port")) },
    "undecided",
    /start throws.*no port/s
  ],
  [
    "can't be observed",
    { ...driver, observe: () => Promise.reject(new Error("gone")) },
    "undecided",
    /observe after start throws/
  ]
])("an implementation that %s is reported, and each instance is stopped once", async (_, own, verdict, text) => {
  const [started, stopped] = [[], []]
  const start = async () => started[started.push(await own.start()) - 1]
  const finding = await cover(
    counter(2),
    { ...own, start, stop: (it) => stopped.push(started.indexOf(it)) },
    { callTimeoutMs: 20 }
  )
  expect(finding.verdict).toBe(verdict)
  expect(textOf(finding)).toMatch(text)
  expect(stopped).toEqual([...started.keys()])
})

test("a stop that fails is undecided, but doesn't hide a violation", async () => {
  const stop = () => Promise.reject(new Error("busy"))
  expect(await cover(counter(2), { ...driver, stop })).toMatchObject({ verdict: "undecided", title: "stop throws" })
  expect((await cover(counter(2), { ...withUp(() => {}), stop })).verdict).toBe("violated")
})

test("the signal ends a call that hangs, and the instance is stopped", async () => {
  const controller = new AbortController()
  let stops = 0
  const hanging = withUp(() => never(controller.abort()))
  const finding = await cover(
    counter(2),
    { ...hanging, stop: () => stops++ },
    { signal: controller.signal, callTimeoutMs: Infinity }
  )
  expect([finding.limit, stops]).toEqual(["signal", 1])
})

test("shrinking keeps a forbidden call that the failure needs, and removes the other cycles", async () => {
  const Down = (it) => void (it.n > 0 ? it.n-- : it.isPoisoned = true)
  const Up = (it) => void (it.n += it.isPoisoned && it.n === 3 ? 2 : 1)
  const finding = await cover(counter(5), { ...driver, actions: { Up, Down } })
  expect(finding.behaviour.map(({ action }) => action)).toEqual(["Init", "Down", "Up", "Up", "Up"])
  expect(textOf(finding)).toContain("depends on its history")
  expect(finding.notes).toContain("the specification forbids the call of step 1, and the code showed no change")
})

test("the implementation may change its initial state and its arguments", async () => {
  const spec = fakeSpec({
    actions: ["Put"],
    init: [{ rows: [] }],
    steps: ({ rows }) => rows.length > 0 ? [] : [["Put", [[1]], { rows: [1] }]]
  })
  const Put = (it, items) => it.rows.push(items.pop())
  const driver = { start: (state) => state, actions: { Put }, observe: (it) => it, refuses: [] }
  expect((await cover(spec, driver)).verdict).toBe("holds")
})

test.each([
  [{ observe: () => ({}) }, "observes nothing"],
  [{ observe: () => {} }, "observes nothing"],
  [{ observe: () => ({ "n.x": undefined }) }, "observes nothing"],
  [{ observe: ({ n }) => ({ m: n }) }, 'observe: "m" is not a variable: expected n'],
  [{ actions: { Down: actions.Down } }, "the driver has no action Up"],
  [{ actions: { ...actions, Idle: () => {} } }, "Idle, which Fake never takes"],
  [{ refuses: ["Dwon"] }, 'refuses names "Dwon"'],
  [{ start: undefined }, "start is not a function"]
])("a faulty driver is bad input (%#)", async (fault, message) => {
  await expect(cover(counter(2), { ...driver, ...fault })).rejects.toThrow(message)
})
