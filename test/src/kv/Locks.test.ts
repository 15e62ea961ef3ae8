// Goal: a lock has one holder, and its tokens fence earlier holders. Method: the operations, run on a store.
import { expect, test } from "vitest"
import {
  fenceKey,
  Guarded,
  Hold,
  isTicket,
  isToken,
  isValid,
  Keep,
  needsTicket,
  Owned,
  Release,
  Renew,
  Take,
  ticketOf,
  tokenFor
} from "../../../src/kv/Locks.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { storeAfter } from "./states.ts"

const responses = (...operations: ReadonlyArray<Operation>) =>
  Table.entries(Table.get(storeAfter(...operations).sessions, 1)!.replies).map(([, response]) => response)
const write = { op: "swap", from: [], to: [["k", "x"]] } as const

const take = (greatest, token, held = null) => Take("job", held, greatest, token, "job:token", 9)

test("a lock is acquired only if it is free and its greatest token is known, and released only with its token", () => {
  expect(responses(take(null, 1), take("1", 2), Release("job", 2), Release("job", 1), take(null, 3), take("1", 3)))
    .toEqual([true, false, false, true, false, true])
})

test("a lease is renewed only with the holder's token", () => {
  const expiry = (token: number) => Table.get(storeAfter(take(null, 1), Renew("job", token, 20)).ends!, "job")
  expect([expiry(1), expiry(2)]).toEqual([20, 9])
})

test("an owner that retries keeps its lock, and another owner does not get it", () => {
  expect(responses(Owned("job", "me", 1, take(null, 1)), Keep("job", "other", "1", 20), Keep("job", "me", "1", 20)))
    .toEqual([true, false, true])
})

test("an ordinary token is valid until the next acquisition, and an ephemeral one until the release", () => {
  const guarded = Guarded("job:token", 1, write)
  expect(responses(take(null, 1), Release("job", 1), guarded, take("1", 2), guarded))
    .toEqual([true, true, true, true, false])
  const fence = fenceKey("job", true, null)
  const steps = [
    Take("job", null, null, 1, fence, 9),
    Guarded(fence, 1, write),
    Release("job", 1),
    Guarded(fence, 1, write)
  ]
  expect(responses(...steps)).toEqual([true, true, true, false])
  expect(Table.keys(storeAfter(...steps).data)).toEqual(["k"])
  expect([fenceKey("job", true, "1"), fenceKey("job", false, null)]).toEqual(["job:token", "job:token"])
})

test("a ticket excludes others, and becomes a token only while the lock has it", () => {
  const [own, other] = [ticketOf(7), ticketOf(8)]
  expect(responses(Hold("job", own, 9), Hold("job", other, 9), take(null, 1), take(null, 1, other), take(null, 1, own)))
    .toEqual([true, false, false, false, true])
  expect([needsTicket(null, null), needsTicket(own, null), needsTicket(null, "1")]).toEqual([true, false, false])
  expect([isTicket(own), isToken(own), isValid("job", own, true, null)]).toEqual([true, false, false])
})

test("a token is the drawn number, unless the stored token is ahead", () => {
  expect([tokenFor(5, null), tokenFor(5, "3"), tokenFor(5, "5")]).toEqual([5, 5, 6])
})

test("a token has up to 15 digits, and no leading zero", () => {
  expect([null, "1", "9".repeat(15), "9".repeat(16), "01", "-1", "x"].map(isToken))
    .toEqual([true, true, true, false, false, false, false])
})
