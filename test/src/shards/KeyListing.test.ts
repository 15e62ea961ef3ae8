// Goal: a listing of a shard includes the keys of acknowledged transactions, and no lock or record. Method: a shard's
// store in each state of a transaction.
import { describe, expect, test } from "vitest"
import { execute } from "../../../src/kv/Map.ts"
import type { Data, Operation, Swap } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { cachedScan } from "../../../src/shards/cachedScan.ts"
import { partIn, partName, partValues } from "../../../src/shards/KeyListing.ts"
import { Finish, lockOf, recordOf } from "../../../src/shards/LegacyLocks.ts"
import { Commit, LockKeys } from "./lockProtocol.ts"

const after = (data: Data, ...operations: ReadonlyArray<Operation>): Data =>
  operations.reduce((before, operation) => {
    const { data: next, response } = execute(before, operation)
    expect(response).not.toBe(false)
    return next
  }, data)

const named = Table.tableOf(["one", "two", "three"].map((key) => [key, "v"] as const))
/** Of another shard, as a home. */
const home = "home"
const locked = (swap: Swap): Data => after(named, LockKeys("1.0.x", home, swap))

const part = (data: Data, from = 0, count = 100) => {
  const { locked: waitsFor, values } = partValues(data, partName(1, from, count))
  return { ...partIn(values), waitsFor }
}

describe("the listing of a shard", () => {
  test("has all keys and their number, if no transaction is pending", () => {
    expect(part(named)).toEqual({ next: null, size: 3, keys: [...Table.walk(named)].map(([key]) => key), waitsFor: [] })
    expect(part(named, 0, 0)).toMatchObject({ size: 3, keys: [], waitsFor: [] })
  })

  test("omits locks and transaction records", () => {
    const data = after(locked({ op: "swap", from: [], to: [["one", "w"]] }), {
      op: "put",
      key: recordOf("1.0.y"),
      value: "[]"
    })
    expect(data.size).toBe(5)
    expect(part(data)).toMatchObject({ size: 3, waitsFor: [] })
    expect(part(data).keys.toSorted()).toEqual(["one", "three", "two"])
  })

  test("waits for a key that a pending transaction creates or deletes", () => {
    const comes = locked({ op: "swap", from: [], to: [["four", "w"], ["one", "w"]] })
    const goes = locked({ op: "swap", from: [], to: [["two", null], ["five", null]] })
    for (const count of [0, 100])
      expect([part(comes, 0, count).waitsFor, part(goes, 0, count).waitsFor]).toEqual([["four"], ["two"]])
    expect(part(after(comes, Finish("four", null, Table.get(comes, lockOf("four"))!, true)))).toMatchObject({
      size: 4,
      waitsFor: []
    })
  })

  test("waits for such a key in the key's own page, wherever its lock is", () => {
    const data = locked({ op: "swap", from: [], to: [["four", "w"]] })
    const parts: Array<ReturnType<typeof part>> = []
    for (let from: number | null = 0; from !== null; from = parts.at(-1)!.next) parts.push(part(data, from, 1))
    const place = Table.placeOfKey("four")
    const ends = parts.map(({ next }) => next ?? Infinity)
    expect(parts.length).toBe(4)
    expect(parts.findIndex(({ waitsFor }) => waitsFor.length > 0)).toBe(ends.findIndex((end) => place < end))
    expect(parts.flatMap(({ waitsFor }) => waitsFor)).toEqual(["four"])
  })

  test("counts a new key in the transaction's primary shard as soon as it commits", () => {
    const swap: Swap = { op: "swap", from: [], to: [["four", "w"]] }
    const begun = after(named, LockKeys("1.0.x", "four", swap))
    expect(part(after(begun, Commit("1.0.x", "four", swap, ["four"])))).toMatchObject({ size: 4, waitsFor: [] })
  })
})

test("a cached scan visits only the changed parts of a table", () => {
  const looked: Array<string> = []
  const find = cachedScan((key) => {
    looked.push(key)
    return key.startsWith("x")
  })
  const many = Table.tableOf([...Array(5000).keys()].map((n) => [`k${n}`, ""] as const))
  expect([find(many), looked.length]).toEqual([[], 5000])
  const more = Table.set(many, "x", "")
  looked.length = 0
  expect([find(more), find(Table.remove(more, "x"))]).toEqual([["x"], []])
  expect(looked.length).toBeGreaterThan(0)
  expect(looked.length).toBeLessThan(1000)
})
