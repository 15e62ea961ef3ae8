import { inspect } from "node:util"
import { expect, test } from "vitest"
import { canonical } from "../../../../../entries/linearizability.ts"
import { mayAnswer } from "../../../../../check/tools/linearizability/models/calls.ts"

test("two outputs are equal exactly if their canonical texts are, except that NaN is not null, and is refused from a model", () => {
  const scalars = [undefined, null, NaN, 0, -0, 1, "1", true, new Date(0).toJSON(), () => 1]
  const converted = [
    new Date(0),
    { toJSON: () => 1 },
    { toJSON: () => undefined },
    Object.assign([], { toJSON: () => 1 })
  ]
  const objects = [{}, [], { 0: 1 }, { constructor: 1 }, Object.defineProperty({ b: 1 }, "a", { value: 1 })]
  const wrapped = (all) =>
    all.flatMap((value) => [value, [value], { a: value }, { a: 1, b: value }, { b: value, a: 1 }])
  const values = wrapped(wrapped([...scalars, ...converted, ...objects]))
  const texts = values.map(canonical)
  const hasNaN = values.map((value) => inspect(value).includes("NaN"))
  const expected = (i, k) => texts[i] === texts[k] && (hasNaN[i] ? hasNaN[k] : hasNaN[k] ? "refused" : true)
  const found = (reply, output) => {
    try {
      return mayAnswer({ return: 1, output: reply }, output)
    } catch {
      return "refused"
    }
  }
  const wrong = values.flatMap((output, i) =>
    values.filter((other, k) => found(output, other) !== expected(i, k))
      .map((other) => [output, other])
  )
  expect(wrong).toEqual([])
})
