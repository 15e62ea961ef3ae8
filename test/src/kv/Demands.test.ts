// Goal: admission control knows what a request needs, and what a state has gained. Method: by example.
import { expect, test } from "vitest"
import {
  cachedBytes,
  demandOf,
  heapOf,
  heapPerByte,
  heapPerEntry,
  storeGrowth,
  takesEffect,
  writes
} from "../../../src/kv/Demands.ts"
import { Execute, InitKV } from "../../../src/kv/Sessions.ts"
import { commandOf, opening, storeAfter, withTtls } from "./states.ts"

const setKey = { op: "put", key: "k", value: "abc" } as const
const getKey = { op: "get", key: "k" } as const
const swap = { op: "swap", from: [], to: [] } as const
const kv = storeAfter(setKey, getKey)

test("an operation is a write only if it may store a value", () => {
  const storing = [
    setKey,
    { ...setKey, op: "append" },
    { ...setKey, op: "add" },
    { op: "cas", key: "k", from: null, to: "x" },
    { ...swap, to: [["k", null], ["l", "x"]] }
  ]
  const others = [
    getKey,
    { op: "delete", key: "k" },
    { op: "cas", key: "k", from: "x", to: null },
    { ...swap, to: [["k", null]] }
  ]
  expect([...storing, ...others].filter(writes)).toEqual(storing)
})

test("a lock is a write with a TTL, and a swap that only repeats a checked value may use the reserve", () => {
  expect(demandOf(kv, commandOf({ op: "lock", key: "k", lease: 5 }))).toMatchObject({
    kind: "write",
    heap: heapOf(2, 1)
  })
  const renewal = { op: "swap", from: [["k", "7"]], to: [["k", "7"]], lives: [["k", 5]] } as const
  const variants = [[["k", "7"]], [["k", "8"]], [["l", "7"]], [["k", "7"], ["l", "x"]]]
  expect(variants.map((to) => demandOf(kv, commandOf({ ...renewal, to })).kind))
    .toEqual(["reserve", "write", "write", "write"])
})

test("a write demands heap for its entry and bytes, and an append reports the value's new length", () => {
  const heap = heapPerEntry + 4 * heapPerByte
  expect(demandOf(kv, commandOf(setKey))).toEqual({ kind: "write", heap, isUnreadable: false })
  const append = commandOf({ ...setKey, op: "append" })
  expect([kv, InitKV, undefined].map((state) => demandOf(state, append))).toEqual(
    [6, 3, Infinity].map((value) => ({ kind: "write", heap, value }))
  )
})

test("a get demands heap for its cached reply, and reports its size if earlier replies are pending", () => {
  expect(demandOf(kv, commandOf(getKey))).toEqual({ kind: "session", heap: heapOf(1, 3) })
  expect(demandOf(kv, commandOf(getKey, 2))).toEqual({ kind: "session", heap: heapOf(1, 3), reply: 3 })
  expect(demandOf(undefined, commandOf(getKey, 2))).toEqual({ kind: "session", heap: heapOf(1, 0), reply: Infinity })
})

test("a delete demands no heap unless its client lags by 1024 replies, and a TTL uses the reserve", () => {
  const demands = [1024, 1025].map((seq) => demandOf(kv, commandOf({ op: "delete", key: "k" }, seq)))
  expect(demands).toMatchObject([{ kind: "release", heap: 0 }, { kind: "reserve", heap: heapOf(1, 1) }])
  expect(demandOf(kv, commandOf({ ...swap, lives: [["k", 5]] }))).toMatchObject({ kind: "reserve", heap: heapOf(1, 1) })
})

test("a request is unreadable if it has a number that no log entry can hold", () => {
  for (const [n, isUnreadable] of [[5, false], [2 ** 53, true], [-1, true]] as const) {
    const requests = [
      { type: "open", timeout: n },
      commandOf({ op: "lock", key: "k", lease: n }),
      commandOf({ ...swap, lives: [["k", n]] }),
      commandOf({ ...swap, until: [["l", null], ["k", n]] })
    ]
    for (const request of requests) expect(demandOf(kv, request)).toMatchObject({ isUnreadable })
  }
})

test("only a new session or a new command of a live session takes effect", () => {
  expect([opening, commandOf(setKey, 3), commandOf(setKey, 2)].map((request) => takesEffect(kv, request))).toEqual([
    true,
    true,
    false
  ])
  expect(takesEffect(InitKV, commandOf(setKey))).toBe(false)
  expect(takesEffect(Execute(kv, commandOf(getKey, 3, 3)).kv, commandOf(setKey))).toBe(false)
})

test("the cached bytes are those of the replies that the request does not acknowledge", () => {
  expect([commandOf(getKey, 3, 2), commandOf(getKey, 3, 3), opening].map((request) => cachedBytes(kv, request)))
    .toEqual([3, 0, 0])
  expect(cachedBytes(InitKV, commandOf(getKey))).toBe(0)
})

test("growth counts keys, TTLs, sessions and cached replies, and is negative when they go", () => {
  const session = demandOf(InitKV, opening).heap
  expect(storeGrowth(InitKV, kv)).toEqual({ keys: heapOf(1, 0), sessions: session + heapOf(2, 3) })
  expect(storeGrowth(withTtls(), undefined)).toEqual({ keys: -heapOf(7, 3), sessions: -session - heapOf(1, 0) })
})
