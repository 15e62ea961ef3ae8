// Goal: a twin means what it means in plain Node, or is refused, in explore, equal and executions.
import * as fc from "fast-check"
import { enableMapSet, produce } from "immer"
import { describe, expect, test } from "vitest"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { executions, explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { ProtocolError, same } from "../../../../../check/tools/protocol/values/index.ts"
import { fakeSpec } from "../equal/fakeSpec.ts"

enableMapSet()

/** The verdict, or the message of a refusal. */
const outcomeOf = (finding: Promise<{ verdict: string }>): Promise<string> =>
  finding.then(({ verdict }) => verdict, (error) => {
    expect(error).toBeInstanceOf(ProtocolError)
    return error.message
  })
const explored = (protocol: any): Promise<string> => outcomeOf(explore(protocol))

test("the note on a protocol that clones its state claims no dependence on an order", async () => {
  const ids = ["a", "b", "c"]
  const added = (state: any, id: string, items: Iterable<string>): any => {
    const next = structuredClone(state)
    for (const item of items) next.replicas[id].items.add(item)
    return next
  }
  const { notes, verdict } = await explore({
    init: [{ replicas: Object.fromEntries(ids.map((id) => [id, { items: new Set() }])) }],
    actions: {
      Add: each(ids, (s, id) => added(s, id, [id])),
      Merge: each(ids, ids, (s, from, to) => added(s, to, s.replicas[from].items))
    },
    always: {
      HasAuthor: ({ replicas }) => ids.every((id) => [...replicas[id].items].every((x) => replicas[x].items.has(x)))
    }
  })
  expect(verdict).toBe("holds")
  expect(notes).toContainEqual(expect.stringMatching(/^action Add had another result on a copy .* may be unreachable/))
  expect(notes!.join()).not.toContain("sort")
})

/** A deep copy that keeps aliases, as lodash's `cloneDeep` does. */
const cloneDeep = (value: any, copies = new Map()): any => {
  if (typeof value !== "object" || value === null) return value
  if (copies.has(value)) return copies.get(value)
  const copy: any = Array.isArray(value) ? [] : {}
  copies.set(value, copy)
  for (const key of Object.keys(value)) copy[key] = cloneDeep(value[key], copies)
  return copy
}

const changedCopy = (copy: (s: any) => any) => (s: any, change: (draft: any) => void): any => {
  const next = copy(s)
  change(next)
  return next
}

describe.each<[string, (s: any, change: (draft: any) => void) => any]>([
  ["structuredClone of the state", changedCopy((s) => structuredClone(s))],
  ["structuredClone of a variable", changedCopy((s) => ({ queues: structuredClone(s.queues) }))],
  ["structuredClone of a wrapped state", changedCopy((s) => structuredClone({ s }).s)],
  ["a deep copy that keeps aliases", changedCopy((s) => cloneDeep(s))],
  ["Immer", (s, change) => produce(s, change)]
])("an update by %s", (_, update) => {
  const queues = (more: object = {}): any => ({
    init: [{ queues: { p: [], q: [] } }],
    actions: {
      Put: each(
        ["p", "q"],
        (s: any, name) =>
          update(s, (draft) => void (draft.queues[name].length < 2 && draft.queues[name].push({ size: 1 })))
      )
    },
    ...more
  })
  const Level = (s) => s.queues.p.length === s.queues.q.length

  test("changes one of two equal values", async () => {
    expect(await explore(queues({ always: { Level } }))).toMatchObject({ property: "Level", behaviour: { length: 2 } })
  })

  test("raises no false alarm", async () => {
    const OneItem = (a, b) => b.queues.p.length + b.queues.q.length === a.queues.p.length + a.queues.q.length + 1
    expect(await explore(queues({ everyStep: { OneItem } }))).toMatchObject({ verdict: "holds", counts: { states: 9 } })
  })

  test("has the same steps in equal and in executions", async () => {
    const put = ({ queues }, name) => queues[name].length < 2 ? [...queues[name], { size: 1 }] : queues[name]
    const next = (s) => ["p", "q"].map((name) => ["Put", name, { queues: { ...s.queues, [name]: put(s, name) } }])
    expect(await equal(fakeSpec({ init: queues().init, next }), queues())).toMatchObject({ verdict: "holds" })
    const [execution] = await fc.sample(executions(queues()), { seed: 1, numRuns: 1 })
    expect(execution!.map(({ state }) => Level(state)).slice(0, 2)).toEqual([true, false])
  })
})

test("a copy keeps an alias that init has", async () => {
  const shared: Array<number> = []
  const Put = (s) => s.p.length === 0 && changedCopy(structuredClone)(s, (draft) => draft.p.push(1))
  expect(
    await explored({ init: [{ p: shared, q: shared }], actions: { Put }, always: { Empty: (s) => s.q.length === 0 } })
  )
    .toBe("violated")
})

test("Immer may remove a record from a Set or an array", async () => {
  const Drop = each((s: any) => s.sent, (s: any, m) => produce(s, (draft: any) => void draft.sent.delete(m)))
  const Move = produce((draft: any) => void (draft.queue.length > 1 && draft.queue.shift()))
  const init = [{ sent: new Set([{ id: 1 }, { id: 2 }]), queue: [{ id: 1 }, { id: 2 }, { id: 1 }] }]
  const finding = await explore<any>({ init, actions: { Drop, Move } }, { deadlock: true })
  expect(finding).toMatchObject({ verdict: "holds", counts: { states: 12 } })
})

test("one recipe of Immer may add two equal records, with or without same", async () => {
  const sending = (make: (message: object) => object): object => ({
    init: [{ p: [], q: [] }],
    actions: {
      Send: (s) =>
        s.p.length === 0 && produce(s, (draft: any) => {
          for (const to of ["p", "q"]) draft[to].push(make({ id: 1 }))
        })
    },
    always: { Level: (s) => s.p.length === s.q.length }
  })
  const outcomes = [await explored(sending((message) => message)), await explored(sending(same))]
  expect(outcomes).toEqual(["holds", "holds"])
})

test("Immer may change a Set of records", async () => {
  const Add = each(
    [1, 2],
    (s: any, id) =>
      produce(s, (draft: any) => void ([...s.sent].some((m) => m.id === id) || draft.sent.add({ id, to: [] })))
  )
  const finding = await explore<any>({ init: [{ sent: new Set(), idle: [] }], actions: { Add } }, { deadlock: true })
  expect(finding).toMatchObject({ verdict: "holds", counts: { states: 4 } })
})

const idle = { kind: "idle" }
const pair = () => [{ id: 1 }, { id: 1 }]

/** Each expression is true in Node, and would be false if equal values were one sorted object. */
const differences: Array<[string, () => unknown, (x: any) => boolean]> = [
  ["!==", pair, (x) => x[0] !== x[1]],
  ["Object.is", pair, (x) => !Object.is(x[0], x[1])],
  ["filter", pair, (x) => x.filter((other) => other !== x[0]).length === 1],
  ["indexOf", pair, (x) => x.indexOf(x[1]) === 1],
  ["lastIndexOf", pair, (x) => x.lastIndexOf(x[0]) === 0],
  ["includes", pair, (x) => !x.slice(1).includes(x[0])],
  ["the size of a new Set", pair, (x) => new Set(x).size === 2],
  ["Set.delete", pair, (x) => !new Set([x[0]]).delete(x[1])],
  ["the keys of a new Map", pair, (x) => new Map(x.map((key, k) => [key, k])).get(x[0]) === 0],
  ["a WeakMap", pair, (x) => !new WeakMap([[x[0], 1]]).has(x[1])],
  ["a constant", () => idle, (x) => x === idle],
  ["switch", () => idle, (x) => {
    switch (x) {
      case idle:
        return true
      default:
        return false
    }
  }],
  ["equal records in a Set", () => new Set(pair()), (x) => x.size === 2],
  ["the order of a Set", () => new Set([2, 1]), (x) => [...x][0] === 2],
  ["the order of a Map", () => new Map([["b", 0], ["a", 0]]), (x) => [...x.keys()][0] === "b"],
  ["JSON.stringify", () => [{ a: 1, b: 1 }, { b: 1, a: 1 }], (x) => JSON.stringify(x[0]) !== JSON.stringify(x[1])],
  ["-0", () => -0, (x) => 1 / x < 0]
]

describe.each(differences)("a result that depends on %s is that of Node", (_, make, inNode) => {
  const made = (more: object): any => ({
    init: [{ at: 0, x: null }],
    actions: { Make: (s) => s.at === 0 && { at: 1, x: make() } },
    ...more
  })
  const seen = (s) => s.at === 1 && inNode(s.x)

  test("in a property", async () => {
    expect(await explored(made({ always: { Never: (s) => !seen(s) } }))).toBe("violated")
    expect(await explored(made({ always: { Always: (s) => s.at === 0 || seen(s) } }))).toBe("holds")
    expect(await explored(made({ sometimes: { Once: seen } }))).toBe("holds")
    expect(await explored(made({ everyStep: { Never: (_, s) => !seen(s) } }))).toBe("violated")
    expect(await explored(made({ leadsTo: { Never: [seen, () => false] } }))).toBe("violated")
  })

  test("in an action, a domain, within and toSpec", async () => {
    const always = { Early: (s) => s.at < 2 }
    const { Make } = made({}).actions
    expect(await explored(made({ actions: { Make, Go: (s) => seen(s) && { at: 2 } }, always }))).toBe("violated")
    const Go = each((s) => seen(s) ? [2] : [], (_, at) => ({ at }))
    expect(await explored(made({ actions: { Make, Go }, always }))).toBe("violated")
    const within = (s) => s.at === 0 || seen(s)
    expect(await explored(made({ actions: { Make, Go: (s) => s.at === 1 && { at: 2 } }, always, within }))).toBe(
      "violated"
    )
    const spec = fakeSpec({ init: [{ at: 0 }], next: ({ at }) => at === 0 ? [["Make", { at: 1 }]] : [] })
    expect(await outcomeOf(equal(spec, made({}), { toSpec: (s) => ({ at: seen(s) ? 2 : s.at }) }))).toBe("violated")
    expect(await outcomeOf(equal(spec, made({}), { toSpec: (s) => ({ at: Number(seen(s)) }) }))).toBe("holds")
    const [execution] = await fc.sample(executions<any>(made({ actions: { Make, Go } })), { seed: 1, numRuns: 1 })
    expect(execution!.at(-1)!.state.at).toBe(2)
  })
})

test("a step property sees the objects of its own step", async () => {
  const actions = { Keep: (s) => s.n === 0 && { n: 1 }, Copy: (s) => s.n === 0 && { n: 1, list: [...s.list] } }
  const finding = await explore<any>({
    init: [{ n: 0, list: [] }],
    actions,
    everyStep: { Kept: (a, b) => a.list === b.list }
  })
    .catch((error) => error)
  expect(finding).toMatchObject({ property: "Kept" })
})

test("fair gets the twin's own arguments", async () => {
  const [faulty, sound] = [{ name: "faulty" }, { name: "sound" }]
  const waitsFor = (wanted: object, domain: any): any => ({
    init: [{ done: false }],
    actions: { Answer: each(domain, (_, node) => (node as any).name === (wanted as any).name && { done: true }) },
    leadsTo: { Answered: [() => true, (s) => s.done] },
    fair: (_, node) => node !== faulty
  })
  for (const domain of [[faulty, sound], () => [faulty, sound]]) {
    expect([await explored(waitsFor(faulty, domain)), await explored(waitsFor(sound, domain))]).toEqual([
      "violated",
      "holds"
    ])
  }
})

describe("a function that differs between two paths to equal states", () => {
  const Add = each([1, 2], (s: any, k) => !s.x.has(k) && { x: new Set(s.x).add(k) })

  test.each<[string, unknown, object, (s: any) => boolean]>([
    ["order", new Set(), { Add }, ({ x }) => x.size < 2 || [...x][0] === 1],
    ["duplicates", new Set(), { Vote: (s) => ({ x: new Set([...s.x, { from: "p" }]) }) }, ({ x }) => x.size < 3],
    [
      "an alias",
      [],
      { Share: () => ({ x: Array(2).fill({ id: 1 }) }), Copy: () => ({ x: pair() }) },
      ({ x }) => x[0] === x[1]
    ],
    ["a constant", null, { Copy: () => ({ x: { ...idle } }), Share: () => ({ x: idle }) }, ({ x }) => x !== idle]
  ])("is explored on each path, and never passes with leadsTo: %s", async (cause, x, actions, Safe) => {
    expect(await explored({ init: [{ x }], actions, always: { Safe } })).toBe("violated")
    // Only a dependence on order starts the walks, which find the counterexample.
    expect(await explored({ init: [{ x }], actions, leadsTo: { Safe: [(s) => !Safe(s), () => false] } }))
      .toMatch(
        cause === "order" ? /^violated$/ : /^Safe has different results in equal states, for example after Init, /
      )
  })

  test("can still pass, with a note that equal states were counted separately", async () => {
    const actions = { Add, Take: (s) => s.x.size > 0 && { taken: [...s.x][0] }, Reorder: (s) => ({ x: new Set(s.x) }) }
    const everyStep = { Changes: (a, b) => a.x.size < b.x.size || a.taken !== b.taken }
    const { notes, verdict } = await explore<any>({ init: [{ x: new Set(), taken: 0 }], actions, everyStep })
    expect([verdict, notes]).toEqual(["holds", [
      "enabled, but never changes the state: Reorder",
      expect.stringMatching(/^equal states are counted apart .* action Take/)
    ]])
  })

  test("is refused if Node distinguishes infinitely many states", async () => {
    const actions = { Send: (s) => ({ x: new Set([...s.x, { id: 1 }]) }), Count: (s) => ({ many: s.x.size > 1 }) }
    expect(await explored({ init: [{ x: new Set(), many: false }], actions, always: { True: () => true } }))
      .toMatch(/^action Count has different results/)
  })
})

describe("a correct twin keeps its verdict, and needs no note", () => {
  const network = (Receive: unknown, message = (id: number): object => ({ id })): any => ({
    init: [{ sent: 0, net: new Set(), last: null }],
    actions: { Send: (s) => s.sent < 3 && { sent: s.sent + 1, net: new Set([...s.net, message(s.sent)]) }, Receive },
    sometimes: { Drained: (s) => s.sent === 3 && s.net.size === 0 }
  })
  const without = (set: Set<unknown>, element: unknown) => new Set([...set].filter((other) => other !== element))

  test.each<[string, any]>([
    ["a removal by !==", network(each((s: any) => s.net, (s: any, m) => ({ net: without(s.net, m) })))],
    [
      "a removal by difference",
      network(each((s: any) => s.net, (s: any, m) => ({ net: s.net.difference(new Set([m])) })))
    ],
    [
      "a removal of a record that the state holds twice",
      network(
        each(
          (s: any) => s.net,
          (s: any, m) => s.last === null ? { last: m } : { last: null, net: without(s.net, s.last) }
        )
      )
    ],
    [
      "same()",
      network(
        each([0, 1, 2], (s: any, id) => s.net.has(same({ id })) && { net: without(s.net, same({ id })) }),
        (id) => same({ id })
      )
    ]
  ])("%s", async (_, protocol) => {
    const { notes, verdict } = await explore(protocol)
    expect([verdict, notes]).toEqual(["holds", undefined])
  })
})

describe("a lookup by value in a collection of the state", () => {
  const charge = (Charge: (s: any) => unknown, Once = (s) => s.charges <= 1): any => ({
    init: [{ seen: new Set(), prices: new Map([[["tea", 1], 5]]), charges: 0 }],
    actions: { See: (s) => s.seen.size === 0 && { seen: new Set([{ order: 7 }]) }, Charge },
    always: { Once }
  })
  const unlessSeen = (s) =>
    !s.seen.has({ order: 7 }) && { seen: new Set([...s.seen, { order: 7 }]), charges: s.charges + 1 }

  test.each<[string, any]>([
    ["Set.has({order: 7})", charge(unlessSeen)],
    [`Map.get(["tea", 1])`, charge((s) => ({ charges: s.prices.get(["tea", 1]) === 5 ? 1 : 2 }))],
    [`Map.has(["tea", 1])`, charge(() => false, (s) => s.prices.has(["tea", 1]))],
    ["Set.difference({order: 7})", charge((s) => ({ charges: 2 * s.seen.difference(new Set([{ order: 7 }])).size }))]
  ])("is refused if Node has another result: %s", async (lookup, protocol) => {
    expect(await explored(protocol)).toContain(`in Node, ${lookup} compares by identity`)
  })

  test("is a stated assumption if an invariant is false only by value", async () => {
    expect(await explore(charge(() => false, (s) => !s.seen.has({ order: 7 }))))
      .toMatchObject({ property: "Once", notes: [expect.stringContaining("Set.has({order: 7}) in Once would miss")] })
  })

  test("is refused by equal and executions", async () => {
    const twin = { init: [{ seen: new Set(), charges: 0 }], actions: { Charge: unlessSeen } }
    const next = (s) => s.charges === 0 ? [["Charge", { seen: new Set([{ order: 7 }]), charges: 1 }]] : []
    expect(await outcomeOf(equal(fakeSpec({ init: twin.init, next }), twin))).toContain("compares by identity")
    await expect(fc.sample(executions<any>(twin), { seed: 1 })).rejects.toThrow("compares by identity")
  })

  test("may add a duplicate that a later result shows", async () => {
    const Vote = (s) => !s.seen.has({ order: 7 }) && { seen: new Set([...s.seen, { order: 7 }]) }
    expect(await explored(charge(Vote, (s) => s.seen.size < 2))).toBe("violated")
  })

  test.each([["holds", 1], ["violated", 2]])(
    "is a stated assumption if Node only lacks steps: %s",
    async (verdict, charges) => {
      expect(await explore(charge((s) => s.seen.has({ order: 7 }) && { charges }))).toMatchObject({
        verdict,
        notes: [
          expect.stringMatching(/^assumes .* by value: in plain Node, Set.has\({order: 7}\) in Charge would miss/)
        ]
      })
    }
  )
})

describe("in a graph that is too large for a comparison of all paths", () => {
  // The graph has 41³ states, and the mistake shows in one of them.
  const grid = (x: unknown, inNode: (x: any) => boolean): any => ({
    init: [{ a: 0, b: 0, c: 0, x }],
    actions: Object.fromEntries(["a", "b", "c"].map((name) => [name, (s) => s[name] < 40 && { [name]: s[name] + 1 }])),
    always: { Rare: (s) => !(s.a === 31 && s.b === 7 && s.c === 23 && inNode(s.x)) }
  })

  test("a note says what is assumed", async () => {
    const { notes, verdict } = await explore(grid(null, () => false))
    expect([verdict, notes]).toEqual(["holds", [
      expect.stringMatching(/^assumes that equal states .* a sample of [\d,]+ states/)
    ]])
  })

  test("a call of same() does not cause a full comparison", async () => {
    const always = { Known: (s) => s.x.has(same({ id: 1 })) }
    const { notes } = await explore({ ...grid(new Set([same({ id: 1 })]), () => false), always })
    expect(notes).toEqual([expect.stringMatching(/^assumes that equal states/)])
  })

  test("a note says why the comparison was a full one", async () => {
    const { notes } = await explore({ ...grid(idle, () => false), always: { Idle: (s) => s.x === idle } })
    expect(notes).toEqual([
      expect.stringMatching(/^equal states were compared on all paths, .* Idle had another result on a copy of a state/)
    ])
  })

  test("a lookup by value is noticed", async () => {
    const twin = grid(new Set([{ id: 1 }]), (x) => !x.has({ id: 1 }))
    const always = { Rare: (s) => twin.always.Rare({ ...s }) }
    await expect(explore({ ...twin, always })).rejects.toThrow("Set.has({id: 1}) compares by identity")
  })

  test("the order of a Set is found where a rare branch reads it", async () => {
    // Each state has many steps, which keeps the graph small.
    const Up = each([...Array(600).keys()], (s: any) => s.n < 45 && { n: s.n + 1 })
    const Add = each(["a", "b"], (s: any, name) => ({ x: new Set([...s.x, name]) }))
    const always = { Rare: (s) => !(s.n === 37 && s.x.size > 1 && [...s.x][0] === "b") }
    expect(await explored({ init: [{ n: 0, x: new Set() }], actions: { Up, Add }, always })).toBe("violated")
  })

  test("a comparison with a constant object has the result of Node", async () => {
    const always = { Rare: (s) => !(s.x === idle && s.a * 10_000 + s.b * 100 + s.c === 70_509) }
    expect(await explore({ ...grid(idle, () => false), always })).toMatchObject({ behaviour: { length: 22 } })
  })

  test("Object.is with a constant has the result of Node", async () => {
    await expect(explore(grid(idle, (x) => Object.is(x, idle)))).resolves.toMatchObject({ behaviour: { length: 62 } })
  })
})
