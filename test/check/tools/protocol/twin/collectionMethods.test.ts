// Goal: no method of Map or Set escapes the guards. A method that a later Node adds fails here until it is classified.
import { describe, expect, test } from "vitest"
import { explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { watchedLookups } from "../../../../../check/tools/protocol/twin/lookups.ts"
import { same } from "../../../../../check/tools/protocol/values/index.ts"
import { freeze } from "../../../../../src/replica/state/freeze.ts"

/** Whether a method may change its collection, and whether it looks a key up. The audit of sizes covers `add` and `set`. */
const [reads, looksUp, writes, looksUpAndWrites] = [[false, false], [false, true], [true, false], [true, true]]

const ofBoth = {
  constructor: reads,
  entries: reads,
  forEach: reads,
  keys: reads,
  size: reads,
  values: reads,
  [Symbol.iterator]: reads,
  [Symbol.toStringTag]: reads,
  has: looksUp,
  clear: writes,
  delete: looksUpAndWrites
}
const ofMap = {
  ...ofBoth,
  get: looksUp,
  set: writes,
  getOrInsert: looksUpAndWrites,
  getOrInsertComputed: looksUpAndWrites
}
const ofSet = {
  ...ofBoth,
  add: writes,
  difference: looksUp,
  intersection: looksUp,
  isDisjointFrom: looksUp,
  isSubsetOf: looksUp,
  isSupersetOf: looksUp,
  symmetricDifference: looksUp,
  union: looksUp
}
const ofConstructor = { length: reads, name: reads, prototype: reads, [Symbol.species]: reads }

describe.each<[string, object, object, (() => object)?]>([
  ["Map.prototype", Map.prototype, ofMap, () => new Map([[1, 2]])],
  ["Set.prototype", Set.prototype, ofSet, () => new Set([1])],
  ["Map", Map, { ...ofConstructor, groupBy: looksUp }],
  ["Set", Set, ofConstructor]
])("%s", (_, owner, classes, instance) => {
  test.each(Reflect.ownKeys(owner))("%s is classified, and guarded as its class requires", (name) => {
    expect(Reflect.ownKeys(classes)).toContain(name)
    const [isWriter, isLookup] = classes[name]
    expect(watchedLookups.some((watched) => watched.owner === owner && watched.name === name)).toBe(isLookup)
    if (instance === undefined || name === "constructor" || typeof instance()[name] !== "function") return
    // A replicated machine's state is frozen by its own list of methods.
    for (const frozen of [same(instance()), freeze(instance())]) {
      const call = () => frozen[name](name === "forEach" ? () => {} : new Set([3]), () => 4)
      if (isWriter) expect(call).toThrow(/changed in place|frozen/)
      else expect(call).not.toThrow()
      expect([...frozen as Iterable<unknown>]).toEqual([...instance() as Iterable<unknown>])
    }
  })
})

describe("a voter that keeps its first vote", () => {
  const voting = (voted: Map<number, string>, remember): any => ({
    init: [{ voted, leader: null }],
    actions: {
      Vote: each(["a", "b"], (s: any, leader) => {
        const next = remember(s.voted, leader)
        return next.get(1) === leader && { voted: next, leader }
      })
    },
    always: { NeverB: (s) => s.leader !== "b" }
  })

  test.each([
    ["set", (map, vote) => map.has(1) ? map : map.set(1, vote)],
    ["getOrInsert", (map, vote) => (map.getOrInsert(1, vote), map)],
    ["getOrInsertComputed", (map, vote) => (map.getOrInsertComputed(1, () => vote), map)]
  ])("by %s is refused unless it copies the Map, and later searches are right", async (name, remember) => {
    const first = () => new Map([[0, name]])
    for (const voted of [first(), same(first())]) {
      await expect(explore(voting(voted, remember))).rejects.toThrow("changed in place")
    }
    for (const voted of [first(), same(first())]) {
      const finding = await explore(voting(voted, (map, vote) => remember(new Map(map), vote)))
      expect(finding).toMatchObject({ verdict: "violated", property: "NeverB" })
    }
  })
})

describe("a count of votes by ballot", () => {
  const counting = (NoQuorum: (votes: Array<object>) => boolean): any => ({
    init: [{ votes: [] }],
    actions: { Vote: each([1, 2], (s: any, node) => s.votes.length < 2 && { votes: [...s.votes, { term: 1, node }] }) },
    always: { NoQuorum: (s) => NoQuorum(s.votes) }
  })
  const filled = (add) => (votes, keyOf) => {
    const groups = new Map()
    for (const vote of votes) add(groups, keyOf(vote), vote)
    return groups
  }

  describe.each([
    ["get", filled((groups, key, vote) => groups.set(key, [...groups.get(key) ?? [], vote]))],
    ["getOrInsert", filled((groups, key, vote) => groups.getOrInsert(key, []).push(vote))],
    ["getOrInsertComputed", filled((groups, key, vote) => groups.getOrInsertComputed(key, () => []).push(vote))],
    ["groupBy", (votes, keyOf) => Map.groupBy(votes, keyOf)]
  ])("with %s", (name, grouped) => {
    const by = (keyOf) => counting((votes) => grouped(votes, keyOf).values().every((group) => group.length < 2))

    test("is refused if equal keys are different objects", async () => {
      const message = new RegExp(`Map.${name}\\(.*\\) compares by identity and misses an equal value`)
      await expect(explore(by((vote) => ({ ...vote })))).rejects.toThrow(message)
      const bySize = counting((votes) => grouped(votes, ({ node, term }) => [term, node]).size === votes.length)
      await expect(explore(bySize)).rejects.toThrow(message)
    })

    test.each([["same()", same], ["strings", JSON.stringify]])("finds the quorum with %s as keys", async (_, keyOf) => {
      expect(await explore(by((vote) => keyOf(vote)))).toMatchObject({ verdict: "violated", property: "NoQuorum" })
    })

    test("may use different records, and one object twice", async () => {
      const key = { term: 1 }
      const sizes = () => [(n) => ({ n }), () => key].map((keyOf) => grouped([1, 2], keyOf).size).join()
      expect(await explore(counting(() => sizes() === "2,1"))).toMatchObject({ verdict: "holds" })
    })
  })

  test.each<[string, () => boolean]>([
    ["the index in groupBy", () => Map.groupBy("abc", (_, index) => index % 2).get(0)!.join() === "a,c"],
    ["a present key of same()", () => same(new Map([["limit", 2]])).getOrInsert("limit", 0) === 2],
    ...[WeakMap, class Subclass extends Map {}].map((Kind): [string, () => boolean] => [
      `the identity of keys in a ${Kind.name}`,
      () => {
        const cache = new Kind()
        return cache.getOrInsert({ id: 1 }, 1) === 1 && cache.getOrInsertComputed({ id: 1 }, () => 2) === 2
      }
    ])
  ])("may rely on %s", async (_, holds) => {
    expect(await explore(counting(holds))).toMatchObject({ verdict: "holds" })
  })
})
