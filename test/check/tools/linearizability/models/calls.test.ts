import { inspect } from "node:util"
import { expect, test } from "vitest"
import { canonical } from "../../../../../entries/linearizability.ts"
import { mayAnswer } from "../../../../../check/tools/linearizability/models/calls.ts"

test("two outputs are equal exactly if their canonical texts are, except that a reply of NaN is not null", () => {
  const scalars = [undefined, null, NaN, 0, -0, 1, "1", true, new Date(0).toJSON(), () => 1]
  const converted = [
    new Date(0),
    { toJSON: () => 1 },
    { toJSON: () => undefined },
    Object.assign([], { toJSON: () => 1 })
  ]
  const objects = [{}, [], new Map(), { 0: 1 }, { constructor: 1 }, Object.defineProperty({ b: 1 }, "a", { value: 1 })]
  const wrapped = (all) =>
    all.flatMap((value) => [value, [value], { a: value }, { a: 1, b: value }, { b: value, a: 1 }])
  const values = wrapped(wrapped([...scalars, ...converted, ...objects]))
  const texts = values.map(canonical)
  const hasNaN = values.map((value) => inspect(value).includes("NaN"))
  const areEqual = (i, k) => texts[i] === texts[k] && (!hasNaN[i] || hasNaN[k])
  const wrong = values.flatMap((output, i) =>
    values.filter((other, k) => mayAnswer({ return: 1, output }, other) !== areEqual(i, k))
      .map((other) => [output, other])
  )
  expect(wrong).toEqual([])
})
