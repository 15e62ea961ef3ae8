// Goal: the key from which clients read the epoch hides no stored value. Method: reads of a restored state.
import { expect, test } from "vitest"
import { BeginEpoch, epochKey } from "../../../src/kv/Epochs.ts"
import { valuesAt } from "../../../src/kv/Reads.ts"
import { InitKV } from "../../../src/kv/Sessions.ts"
import * as Table from "../../../src/kv/Table.ts"

test("a stored key with the epoch's prefix reads as its value, before and after a restore", () => {
  const kv = { ...InitKV, data: Table.tableOf([["\0epochs", "mine"]]) }
  const keys = ["\0epochs", epochKey("job")]
  expect(valuesAt(kv, 0, keys, "values")).toEqual(["mine", null])
  expect(valuesAt(BeginEpoch(kv, 1, 500), 0, keys, "values")).toEqual(["mine", "500"])
})
