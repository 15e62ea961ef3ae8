import { expect, test } from "vitest"
import { setOf, tableOf } from "../../../../check/models/proof/concrete/index.ts"
import { differenceOf } from "../../../../check/runs/calls/difference.ts"

test.each([
  [{ a: setOf([1, 2]) }, tableOf({ a: setOf([2, 1]) }), undefined],
  [setOf([]), setOf([]), undefined],
  [{ a: [1, 2] }, { a: [1, 3] }, "result.a[2] is 2 in the code, and 3 in the specification"],
  [{ a: 1 }, { a: 1, b: null }, "result.b is absent in the code, and Nil in the specification"],
  [setOf([0, { n: 1 }]), setOf([{ n: 2 }, 0]), "result.n is 1 in the code, and 2 in the specification"],
  [setOf([null]), setOf([]), "result has an element only in the code: Nil"],
  [setOf([1]), setOf([1, 2]), "result has an element only in the specification: 2"],
  [[], setOf([]), "result is <<>> in the code, and {} in the specification"]
])("the first difference is named by its path, case %#", (code, spec, text) => {
  expect(differenceOf(code, spec)).toBe(text)
})
