// Goal: a table does what a Map does, gives back what it was given untouched, and looks the same however it came about.
// Method: random changes, beside a Map; of keys with many hashes, and of keys with few.
import * as fc from "fast-check"
import { isDeepStrictEqual as equal } from "node:util"
import { describe, expect, it } from "vitest"
import * as Table from "../../../src/kv/Table.ts"
import { canonical } from "../../../check/tools/explorer/Intern.ts"
import { text } from "./arbitraries.ts"

type Change<K extends Table.Key> =
  | { readonly type: "set"; readonly key: K; readonly value: number }
  | { readonly type: "remove"; readonly key: K }
  | { readonly type: "removeBelow"; readonly bound: number }

const changes = <K extends Table.Key>(key: fc.Arbitrary<K>): fc.Arbitrary<ReadonlyArray<Change<K>>> =>
  fc.array(
    fc.oneof(
      { weight: 8, arbitrary: fc.record({ type: fc.constant("set" as const), key, value: fc.integer({ min: -4, max: 20 }) }) },
      { weight: 4, arbitrary: fc.record({ type: fc.constant("remove" as const), key }) },
      { weight: 1, arbitrary: fc.record({ type: fc.constant("removeBelow" as const), bound: fc.integer({ min: -4, max: 8 }) }) }
    ),
    { size: "+1" }
  )

/** In pairs and, as numbers, in fives of the same hash (FNV-1a of 32 bits). */
const colliding = fc.constantFrom("costarring", "liquid", "declinate", "macallums", "altarages", "zinkes")
const folded = fc.tuple(fc.nat({ max: 2 }), fc.nat({ max: 4 })).map(([low, high]) => low + 2 ** 32 * high)

const kinds: ReadonlyArray<readonly [string, fc.Arbitrary<Table.Key>]> = [
  ["any strings", text],
  ["strings of few hashes", colliding],
  ["small numbers", fc.nat({ max: 2000 })],
  ["small numbers of either sign", fc.integer({ min: -40, max: 40 })],
  ["any numbers", fc.maxSafeInteger()],
  ["numbers of few hashes", folded]
]

/** Everything is measured by its value. */
const change = <K extends Table.Key>(table: Table.Table<K, number>, c: Change<K>): Table.Table<K, number> => {
  switch (c.type) {
    case "set":
      return Table.set(table, c.key, c.value, c.value)
    case "remove":
      return Table.remove(table, c.key)
    case "removeBelow":
      return Table.removeBelow(table, c.bound)
  }
}

const after = (all: ReadonlyArray<Change<Table.Key>>): Table.Table<Table.Key, number> =>
  all.reduce<Table.Table<Table.Key, number>>(change, Table.empty)

const changeMap = <K extends Table.Key>(map: Map<K, number>, c: Change<K>): void => {
  if (c.type === "set") map.set(c.key, c.value)
  else if (c.type === "remove") map.delete(c.key)
  else for (const [key, value] of map) if (value < c.bound) map.delete(key)
}

const inOrder = <K extends Table.Key>(map: ReadonlyMap<K, number>): ReadonlyArray<readonly [K, number]> =>
  [...map].sort(([a], [b]) => a < b ? -1 : 1)

const frozen = <A>(value: A): A => {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value)) Object.values(Object.freeze(value)).forEach(frozen)
  return value
}

describe.each(kinds)("with %s", (_, key) => {
  it("a table has what a Map has after the same changes, and no table changes", async () => {
    await fc.assert(fc.property(changes(key), key, (all, other) => {
      const map = new Map<Table.Key, number>()
      let table: Table.Table<Table.Key, number> = Table.empty
      for (const c of all) {
        table = frozen(change(table, c))
        changeMap(map, c)
        expect(table.size).toBe(map.size)
        for (const k of [other, ...map.keys(), ..."key" in c ? [c.key] : []]) expect(Table.get(table, k)).toBe(map.get(k))
      }
      expect(Table.entries(table)).toEqual(inOrder(map))
      expect(Table.keys(table)).toEqual(inOrder(map).map(([k]) => k))
    }))
  })

  it("tables with the same entries are equal all through, whatever has happened; others aren't", async () => {
    await fc.assert(fc.property(changes(key), changes(key), (all, others) => {
      const [table, other] = [after(all), after(others)]
      const again = Table.tableOf(Table.entries(table).toReversed(), (value) => value)
      expect(again).toStrictEqual(table)
      expect(canonical(again)).toBe(canonical(table))
      expect(equal(table, other)).toBe(equal(Table.entries(table), Table.entries(other)))
    }))
  })

  it("from any place on, a walk has what the whole one has from there on", async () => {
    await fc.assert(fc.property(changes(key), fc.oneof(fc.nat({ max: 2 ** 32 - 1 }), key.map(Table.placeOfKey)), (all, place) => {
      const whole = [...Table.walk(after(all))]
      const places = whole.map(([k]) => Table.placeOfKey(k))
      expect(places).toEqual(places.toSorted((a, b) => a - b))
      expect([...Table.walkFrom(after(all), place)]).toEqual(whole.filter((_, n) => places[n]! >= place))
    }))
  })

  it("changes say what makes one table another, each once, and nothing that both have", async () => {
    await fc.assert(fc.property(changes(key), changes(key), fc.boolean(), (all, more, isNext) => {
      const from = after(all)
      const to = isNext ? after([...all, ...more]) : after(more)
      const found = [...Table.changes(from, to)]
      expect(new Set(found.map(([k]) => k)).size).toBe(found.length)
      for (const [k, value] of found) {
        expect(Table.get(to, k)).toBe(value)
        expect(Table.get(from, k)).not.toBe(value)
      }
      const made = found.reduce((table, [k, value]) => value === undefined ? Table.remove(table, k) : Table.set(table, k, value, value), from)
      expect(made).toStrictEqual(to)
    }))
  })

  it("removeAll equals one remove after the other, and gives the table itself if no key is there", async () => {
    await fc.assert(fc.property(changes(key), fc.array(key), fc.array(fc.nat()), (all, others, places) => {
      const table = frozen(after(all))
      const present = Table.keys(table)
      const keys = [...others, ...places.flatMap((n) => present[n % present.length] ?? [])]
      const expected = keys.reduce((rest, k) => Table.remove(rest, k), table)
      expect(Table.removeAll(table, keys)).toStrictEqual(expected)
      expect(Table.removeAll(expected, keys)).toBe(expected)
      expect(Table.removeAll(table, present)).toStrictEqual(Table.empty)
    }))
  })

  it("a change that changes nothing gives the table itself", async () => {
    await fc.assert(fc.property(changes(key), key, (all, other) => {
      const table = after(all)
      for (const [k, value] of Table.entries(table)) expect(Table.set(table, k, value, value)).toBe(table)
      if (Table.get(table, other) === undefined) expect(Table.remove(table, other)).toBe(table)
      const least = Math.min(...Table.entries(table).map(([, value]) => value))
      expect(Table.removeBelow(table, least)).toBe(table)
      expect(Table.removeBelow(table, least + 1) === table).toBe(table.size === 0)
    }))
  })
})

describe("a table of many entries", () => {
  const many = Array.from({ length: 5000 }, (_, n) => [`key ${n}`, n] as const)

  /** How many objects of `table` the other lacks. */
  const own = (table: object, other: object): number => {
    const parts = (of: unknown): ReadonlyArray<unknown> =>
      typeof of === "object" && of !== null ? [of, ...Object.values(of).flatMap(parts)] : []
    const known = new Set(parts(other))
    return parts(table).filter((part) => !known.has(part)).length
  }

  it("shares all but the way to a change", () => {
    const table = Table.tableOf(many, (value) => value)
    expect(own(table, Table.empty)).toBeGreaterThan(5000)
    // On each level of the way a branch and its array; and the entry.
    for (const [k] of many.slice(0, 50)) expect(own(Table.set(table, k, -1), table)).toBeLessThanOrEqual(2 * 5 + 1)
    for (const [k] of many.slice(0, 50)) expect(own(Table.remove(table, k), table)).toBeLessThanOrEqual(2 * 5)
  })

  it("looks for what is below a bound only where it is", () => {
    let looks = 0
    const watched = <A extends object>(node: A): A =>
      new Proxy(node, {
        get: (of, name) => {
          if (name === "least") looks++
          const part: unknown = Reflect.get(of, name)
          return typeof part === "object" && part !== null ? watched(part) : part
        }
      })
    const table = Table.tableOf(many, (value) => value)
    Table.removeBelow(watched(table), 0)
    expect(looks).toBe(1)
    expect(Table.removeBelow(watched(table), 1).size).toBe(4999)
    expect(looks).toBeLessThan(1000)
  })

  it("is shallow: keys that are alike part in the first few levels", () => {
    const depth = (node: object): number => "nodes" in node ? 1 + Math.max(...(node.nodes as ReadonlyArray<object>).map(depth)) : 0
    expect(depth(Table.tableOf(many))).toBeLessThanOrEqual(5)
    expect(depth(Table.tableOf(many.map(([, n]) => [n * 2 ** 16, n])))).toBeLessThanOrEqual(5)
  })
})

describe("parts of a table", () => {
  // The first two keys have one hash.
  const all = ["costarring", "liquid", ...Array.from({ length: 60 }, (_, n) => `k${n}`)].map((key, n) =>
    [key, n] as const
  )
  const measured = (entries: typeof all) => Table.tableOf(entries, (n) => n)
  const table = measured(all)

  it("splitBelow takes at most `limit` entries below the bound, and leaves all others", () => {
    for (const [bound, limit] of [[0, 5], [1, 5], [30, 0], [30, 5], [30, 99], [99, 99]]) {
      const [below, rest] = Table.splitBelow(table, bound, limit)
      const isTaken = ([key]: typeof all[0]) => Table.get(below, key) !== undefined
      expect(below.size).toBe(Math.min(bound, limit, all.length))
      expect(below).toEqual(measured(all.slice(0, bound).filter(isTaken)))
      expect(rest).toEqual(measured(all.filter((entry) => !isTaken(entry))))
    }
  })

  it("difference removes the keys of the other table, and reports each removed entry once", () => {
    const parts = [[], all.slice(0, 1), all.slice(1, 2), all.slice(0, 2), all.slice(1, 30), all]
    for (const own of parts) {
      for (const other of parts) {
        const removed: typeof all = []
        const rest = Table.difference(measured(own), measured(other), (key, n) => removed.push([key, n]))
        expect(rest).toEqual(measured(own.filter((entry) => !other.includes(entry))))
        expect(removed.toSorted((a, b) => a[1] - b[1])).toEqual(own.filter((entry) => other.includes(entry)))
      }
    }
  })

  it("keysFrom lists each key once over its pages, with the keys of one hash on one page", () => {
    const pages: Array<ReadonlyArray<string>> = []
    for (let place: number | null = 0; place !== null && pages.length <= all.length;) {
      const page = Table.keysFrom(table, place, 1)
      pages.push(page.keys)
      place = page.next
    }
    expect(pages.flat().toSorted()).toEqual(Table.keys(table))
    expect(pages.filter(({ length }) => length !== 1)).toEqual([["costarring", "liquid"]])
  })
})
