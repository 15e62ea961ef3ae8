// Goal: session ids and tokens continue above the epoch, whose key hides no stored value. Method: restored states.
import { expect, test } from "vitest"
import { BeginEpoch, epochAt, epochOf, readValue, restoredEntry, sessionIdAt } from "../../../src/kv/Epochs.ts"
import { valuesAt } from "../../../src/kv/Reads.ts"
import { Execute, InitKV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"
import { mapMachine } from "../../../src/kv/Machine.ts"
import { commandOf, entryOf, opening, withTtls } from "./states.ts"

test("a read outside the log treats a key with the epoch's prefix as any other, before and after a restore", () => {
  const kv = { ...InitKV, data: Table.tableOf([["\0epochs", "mine"]]) }
  const keys = ["\0epochs", "\0epochjob"]
  expect(valuesAt(kv, 0, keys, "values")).toEqual(["mine", null])
  expect(valuesAt(BeginEpoch(kv, 1, 500), 0, keys, "values")).toEqual(["mine", null])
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
  expect(Execute(kv, commandOf({ op: "get", key: "\0epochjob" }, 2)).reply).toMatchObject({ response: "500" })
  expect(readValue(kv, "d")).toBe("x y")
})

test("tokens continue above the epoch", () => {
  const lock = entryOf(commandOf({ op: "lock", key: "job", lease: 9 }, 2))
  const kv = { ...withTtls(), ...BeginEpoch(withTtls(), 3, epochAt(1_800_000_000_000)) }
  expect(mapMachine.apply(kv, 4, lock).reply).toMatchObject({ response: "580000000000001" })
})
