// Goal: session ids and tokens continue above the epoch, whose key hides no stored value. Method: restored states.
import { expect, test } from "vitest"
import {
  BeginEpoch,
  drawnFrom,
  epochAt,
  epochFrom,
  epochKey,
  epochOf,
  isCurrent,
  isForeign,
  readValue,
  restoredEntry,
  sessionIdAt
} from "../../../src/kv/Epochs.ts"
import { valuesAt } from "../../../src/kv/Reads.ts"
import { Execute, InitKV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import { commandOf, entryOf, opening, withTtls } from "./states.ts"

test("a stored key with the epoch's prefix reads as its value, before and after a restore", () => {
  const kv = { ...InitKV, data: Table.tableOf([["\0epochs", "mine"]]) }
  const keys = ["\0epochs", epochKey("job")]
  expect(valuesAt(kv, 0, keys, "values")).toEqual(["mine", null])
  expect(valuesAt(BeginEpoch(kv, 1, 500), 0, keys, "values")).toEqual(["mine", "500"])
})

test("an epoch has 100 numbers for each whole millisecond, and a state without one has epoch 0", () => {
  expect([epochAt(12.9), epochOf(InitKV)]).toEqual([1200, 0])
})

test("session ids continue above the epoch, also after a restore with a clock that is behind", () => {
  const kv = mapMachine.apply(mapMachine.init, 3, { type: "command", term: 1, value: restoredEntry(500) }).state
  expect(mapMachine.apply(kv, 4, entryOf(opening)).reply).toEqual({ status: "OPENED", session: 501 })
  expect(sessionIdAt(BeginEpoch(kv, 10, 100), 11)).toBe(508)
})

test("a get in the log reads the epoch from the epoch's key, and any other key from the store", () => {
  const kv = BeginEpoch(withTtls(), 3, 500)
  expect(Execute(kv, commandOf({ op: "get", key: epochKey("job") }, 2)).reply).toMatchObject({ response: "500" })
  expect(readValue(kv, "d")).toBe("x y")
})

test("a client takes an absent or malformed epoch for 0", () => {
  expect(["500", null, "x"].map(epochFrom)).toEqual([500, 0, 0])
})

const epoch = epochAt(Date.UTC(2026, 0, 1))

test("a token is current in the epoch of its draw only, also one that 0.10.0 has stored", () => {
  for (const token of [drawnFrom(epoch + 1), epoch + 1, epoch / 10 + 1])
    expect([isCurrent(token, epoch), isCurrent(token, epoch + 100)]).toEqual([true, false])
  expect([isCurrent(-7, 0), isCurrent(7, 0), isCurrent(7, epoch), isCurrent(drawnFrom(epoch), epoch)])
    .toEqual([true, true, false, false])
})

test("a stored number is the user's if it is too short for the epoch, or far ahead of the counter", () => {
  const own = [null, epoch + 1, epoch + 10 ** 9, drawnFrom(7), drawnFrom(epoch + 5), drawnFrom(epoch + 10 ** 9)]
  const foreign = [482_913, epoch + 10 ** 11, drawnFrom(epoch + 10 ** 11), 10 ** 15 - 1]
  expect([...own, ...foreign].filter((n) => isForeign(n && `${n}`, epoch + 6))).toEqual(foreign)
  expect([isForeign("482913", 6), isForeign(`${epoch}`, 6)]).toEqual([false, true])
})
