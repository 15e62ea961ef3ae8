// Goal: a lock has one holder, and its token fences earlier holders. Method: the operations, run on a store.
import { expect, test } from "vitest"
import { Guarded, Release, Renew } from "../../../src/kv/Locks.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import { apply } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { commandOf, entryOf, storeAfter } from "./states.ts"

const responses = (...operations: ReadonlyArray<Operation>) =>
  Table.entries(Table.get(storeAfter(...operations).sessions, 1)!.replies).map(([, response]) => response)

const lock = { op: "lock", key: "job", lease: 9 } as const
const write = { op: "swap", from: [], to: [["k", "x"]] } as const

/** The token of the first operation, which has index 2. */
const first = "400000000000002"
const other = "400000000000001"

test("a token grows with the entry's index, also after a delete or a flush", () => {
  expect(responses(lock, { op: "delete", key: "job" }, lock, { op: "clear" }, lock))
    .toEqual([first, true, "400000000000004", null, "400000000000006"])
})

test("a request cannot choose its token", () => {
  expect(apply(storeAfter(), 2, { time: 0, request: commandOf({ ...lock, token: "7" }) }).reply)
    .toMatchObject({ response: first })
})

test("a lock is released only with its token, and leaves no key", () => {
  expect(responses(lock, Release("job", other), lock, Release("job", first))).toEqual([first, false, null, true])
  expect(Table.keys(storeAfter(lock, Release("job", first)).data)).toEqual([])
})

test("a lease is renewed only with the holder's token, and only while the lock is held", () => {
  const expiry = (token: string) => Table.get(storeAfter(lock, Renew("job", token, 20)).ends!, "job")
  expect([expiry(first), expiry(other)]).toEqual([20, 9])
  expect(responses(lock, Release("job", first), Renew("job", first, 20)).at(-1)).toBe(false)
})

test("a fenced write succeeds only while the lock has its token", () => {
  const fenced = Guarded("job", first, write)
  expect(responses(lock, fenced, Guarded("job", other, write), Release("job", first), fenced))
    .toEqual([first, true, false, true, false])
  const at = (time: number) => mapMachine.apply(storeAfter(lock), 3, entryOf(commandOf(fenced, 2), time)).reply
  expect([at(9), at(10)]).toMatchObject([{ response: true }, { response: false }])
})

test("a retried lock gets its first response and changes no key, also after a delete", () => {
  const { reply, state } = mapMachine.apply(storeAfter(lock, { op: "delete", key: "job" }), 4, entryOf(commandOf(lock)))
  expect(reply).toMatchObject({ response: first })
  expect(Table.keys(state.data)).toEqual([])
})

test("a lock touches no key but its own", () => {
  const { data } = storeAfter({ ...lock, key: "job:token" }, lock)
  expect(Table.entries(data)).toEqual([["job", "400000000000003"], ["job:token", first]])
})
