import { expect, test } from "vitest"
import { isSameResult, recordOf } from "../../../../src/replica/replay/results.ts"

const long = "x".repeat(300)

test.each<[earlier: unknown, later: unknown, inOneVersion: boolean, inALaterOne: boolean]>([
  [1, 2, false, false],
  ["{", "{a", false, false],
  [{ a: 1, b: 2 }, { b: 2, a: 1 }, true, true],
  [{ ok: true }, { ok: false }, false, false],
  [[{ ok: true }], [{ ok: true, fee: 0 }], false, true],
  [{ ok: true, fee: 0 }, { ok: true }, false, false],
  [long, `${long}y`, false, false],
  [{ a: long, b: 2 }, { b: 2, a: long }, true, true],
  [{ a: long }, { a: long, fee: 0 }, false, true],
  [{ a: 1 }, { a: 1, note: long }, false, true]
])("the results of case %# are the same only as far as a version allows", (earlier, later, ...expected) => {
  const [a, b] = [earlier, later].map((result) => recordOf(`1=${JSON.stringify(result)}`, 1))
  expect([false, true].map((mayGrow) => isSameResult(a!, b!, mayGrow))).toEqual(expected)
})

test("a throw counts, and its text does not", () => {
  expect(["1!one {", "1!other", "1="].map((response) => recordOf(response, 1))).toEqual(["!", "!", "="])
})
