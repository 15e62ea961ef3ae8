// Goal: a sampled audit says so, each level finds what the one below misses, and late calls keep their guards.
import { produce } from "immer"
import { describe, expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"

test("a rare comparison of two equal records has the result of Node, even with the quick audit", async () => {
  const leaves: any = {
    init: [{ n: 0, pair: [{ id: 1 }, { id: 1 }] }],
    actions: {
      Fan: each([...Array(3000).keys()], (s: any, n) => s.n === 0 && { n }),
      Stay: each([...Array(40).keys()], () => ({}))
    },
    always: { Rare: (s) => [s.n !== 2001, s.pair[0] === s.pair[1]].includes(true) }
  }
  expect(await explore(leaves, { audit: "quick" })).toMatchObject({ verdict: "violated", property: "Rare" })
})

test.each([["quick", 0, 0], ["standard", 1, 7], ["full", 8, 8]] as const)(
  "of eight late asymmetries, the %s audit finds %i to %i",
  async (audit, least, most) => {
    let found = 0
    for (let rare = 10_001; rare <= 10_008; rare++) {
      const twin: any = {
        init: [{ n: 0, owner: "a" }],
        actions: { Up: (s) => s.n < 10_010 && { n: s.n + 1 } },
        always: { Rare: (s) => s.n !== rare || s.owner === "a" },
        symmetry: [["a", "b"]]
      }
      const outcome = await explore(twin, { audit }).then(({ notes }) => notes!.join(), String)
      if (outcome.includes("Rare is not symmetric")) found++
      else expect(outcome).toMatch(/^assumes .* only a sample/)
    }
    expect(found).toBeGreaterThanOrEqual(least)
    expect(found).toBeLessThanOrEqual(most)
  }
)

test.each(["a", "b"])("a late step that only %s has is an asymmetry", async (owner) => {
  const twin: any = {
    init: [{ n: 0, owner: "a" }],
    actions: { Up: (s) => s.n < 10_020 && { n: s.n + 1 }, Reset: (s) => s.n > 10_005 && s.owner === owner && { n: 0 } },
    symmetry: [["a", "b"]]
  }
  await expect(explore(twin)).rejects.toThrow("Reset is not symmetric")
})

test("an unknown level is refused", async () => {
  const finding = explore({ init: [{ n: 0 }], actions: {} }, { audit: "none" as any })
  await expect(finding).rejects.toThrow("one of quick, standard, full")
})

test("a level is refused with walks", async () => {
  const finding = explore({ init: [{ n: 0 }], actions: {} }, { audit: "full", walks: 1 })
  await expect(finding).rejects.toThrow("audit applies to a search")
})

describe("with the quick audit, in a late call of a function that reads many times", () => {
  const late = (rare: (s: any) => any) =>
    explore<any>(
      {
        init: [{ n: 0, flag: false }],
        actions: { Up: each([...Array(20).keys()], (s: any) => s.n === 300 ? rare(s) : s.n < 300 && { n: s.n + 1 }) },
        always: { Down: (s) => !s.flag }
      },
      { audit: "quick" }
    )

  test.each<[string, (s: any) => unknown]>([
    [`"flg" is not a variable`, (s) => s.flg],
    ["flag is changed in place", (s) => (s.flag = true, false)],
    ["added is changed in place", (s) => (s.added = true, false)],
    ["flag is changed in place", (s) => !delete s.flag]
  ])("a mistake is refused: %s", async (message, rare) => {
    await expect(late(rare)).rejects.toThrow(message)
  })

  test.each<[string, (s: any) => unknown]>([
    ["a spread", (s) => ({ ...s, flag: true })],
    ["structuredClone", (s) => Object.assign(structuredClone(s), { flag: true })],
    ["Immer", (s) => produce(s, (draft: any) => void (draft.flag = true))]
  ])("the state may be copied by %s", async (_, rare) => {
    expect(await late(rare)).toMatchObject({ property: "Down", behaviour: { length: 302 } })
  })
})

test.each<[string, (s: any) => number]>([
  ["a clone", (s) => structuredClone(s).set.add({ id: 1 }).size],
  ["a union", (s) => s.set.union(new Set([2])).add({ id: 1 }).size],
  ["a difference", (s) => s.set.difference(new Set([2])).add({ id: 1 }).size]
])("a size that counts a record twice is refused in %s", async (_, size) => {
  const twin = { init: [{ set: new Set([{ id: 1 }]) }], actions: {}, always: { Small: (s) => size(s) < 9 } }
  await expect(explore(twin)).rejects.toThrow("Set.size counts {id: 1} twice")
})

describe("a dependence on a Set's order in one late state", () => {
  const queue = (first: (waiting: Set<string>) => unknown): any => ({
    init: [{ n: 0, waiting: new Set() }],
    actions: {
      Up: each([...Array(30).keys()], (s: any) => s.n < 1000 && { n: s.n + 1 }),
      Wait: each(["a", "b"], (s: any, id) => s.n === 0 && { waiting: new Set([...s.waiting, id]) })
    },
    always: { Fair: (s) => s.n !== 901 || s.waiting.size < 2 || first(s.waiting) === "a" }
  })
  const byIndex = (waiting) => [...waiting][0]
  const byFold = (waiting) => [...waiting].reduce((kept) => kept)
  const assumed = { verdict: "holds", notes: [expect.stringMatching(/^assumes that equal states behave alike/)] }

  test.each([
    [{ audit: "quick" }, byIndex, assumed],
    [{}, byIndex, { property: "Fair" }],
    [{ fingerprints: true }, byIndex, { property: "Fair" }],
    [{}, byFold, { property: "Fair" }],
    [{ audit: "full" }, byFold, { property: "Fair" }]
  ])(
    "is found, or noted as an assumption, with %o and %o",
    async (options, first, expected) => expect(await explore(queue(first), options)).toMatchObject(expected)
  )
})
