// Goal: a lock has one holder, and its tokens fence earlier holders. Method: the operations, run on a store.
import { expect, test } from "vitest"
import {
  Confirm,
  counterFloor,
  counterKey,
  countOf,
  Draw,
  ephemeralToken,
  Guarded,
  isCount,
  isEphemeral,
  isToken,
  Keep,
  Release,
  Renew,
  Reserve,
  Take,
  TakeEphemeral,
  TakeFor,
  tokenRange
} from "../../../src/kv/Locks.ts"
import type { Operation } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"
import { storeAfter } from "./states.ts"

const responses = (...operations: ReadonlyArray<Operation>) =>
  Table.entries(Table.get(storeAfter(...operations).sessions, 1)!.replies).map(([, response]) => response)
const write = { op: "swap", from: [], to: [["k", "x"]] } as const

test("a lock is acquired only if it is free and its greatest token is known, and released only with its token", () => {
  expect(
    responses(
      Take("job", null, 9),
      Take("job", "1", 9),
      Release("job", 2),
      Release("job", 1),
      Take("job", null, 9),
      Take("job", "1", 9)
    )
  )
    .toEqual([true, false, false, true, false, true])
})

test("only the holder's token renews the lease", () => {
  const expiry = (token: number) => Table.get(storeAfter(Take("job", null, 9), Renew("job", token, 20)).ends!, "job")
  expect([1, 2].map(expiry)).toEqual([20, 9])
})

test("only the recorded owner keeps a lock, and the record expires with the lock", () => {
  const take = TakeFor("job", "me", null, 9)
  expect(responses(take, Keep("job", "other", "1", 20), Keep("job", "me", "1", 20))).toEqual([true, false, true])
  expect(Table.entries(storeAfter(take).ends!)).toEqual([["\0ownerjob", 9], ["job", 9]])
})

test("a guarded write succeeds until a later token is issued", () => {
  const guarded = Guarded("job", 1, write)
  expect(responses(Take("job", null, 9), Release("job", 1), guarded, Take("job", "1", 9), guarded)).toEqual([
    true,
    true,
    true,
    true,
    false
  ])
})

test("an ephemeral lock guards writes only while it is held, and leaves only its counter behind", () => {
  const token = ephemeralToken(1, 0)
  const [take, release, guarded] = [
    TakeEphemeral("job", null, token, 9, "counter"),
    Release("job", token),
    Guarded("job", token, write)
  ]
  expect(responses(take, guarded, release, guarded)).toEqual([true, true, true, false])
  expect(Table.entries(storeAfter(take, release).data)).toEqual([["counter", "1"]])
})

test("a reservation excludes others, and only its ticket is replaced by a token", () => {
  expect(
    responses(
      Reserve("job", 7, 9),
      Reserve("job", 8, 9),
      Draw("counter"),
      Confirm("job", 8, -5, 9),
      Confirm("job", 7, -5, 9),
      Release("job", -5)
    )
  )
    .toEqual([true, false, "1", false, true, true])
})

test("an ephemeral token is below the first ordinary token, with or without an epoch", () => {
  for (const epoch of [0, 17 * 10 ** 13]) {
    const count = counterFloor(epoch) + 1
    const token = ephemeralToken(count, epoch)
    expect(token).toBeLessThan(epoch + 1)
    expect([isEphemeral(token), isEphemeral(epoch + 1), countOf(token)]).toEqual([true, false, count])
  }
})

test("a token has at most 15 digits, and a counter must have room for another token of 14", () => {
  expect([null, "9".repeat(15), "9".repeat(16), "0", "x"].map(isToken)).toEqual([true, true, false, false, false])
  expect([null, `${tokenRange - 2}`, `${tokenRange - 1}`, "x"].map(isCount)).toEqual([true, true, false, false])
})

test("a name has a fixed counter, on which all clients agree", () => {
  expect(["a", "ab"].map(counterKey)).toEqual(["lockstep:counter:33", "lockstep:counter:5"])
})
