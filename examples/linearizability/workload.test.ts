import { expect, test } from "vitest"
import { checkWorkload, gSet } from "lockstep/linearizability"

test("a final read that lacks an added element violates the grow-only set", () => {
  const { keys, verdict } = checkWorkload([
    { client: 1, op: "add", key: "s", value: 7, call: 0, return: 10, output: null },
    { client: 2, op: "read", key: "s", value: null, call: 900, return: 910, output: [], final: true }
  ], gSet)
  expect(verdict).toBe("illegal")
  expect(keys).toMatchObject([{ reason: "the read of row 1 is final and lacks 7, which the add of row 0 had added" }])
})
