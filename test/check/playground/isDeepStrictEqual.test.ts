import { isDeepStrictEqual as inNode } from "node:util"
import { expect, it } from "vitest"
import { isDeepStrictEqual } from "../../../check/playground/page/engine/isDeepStrictEqual.ts"

const values = (): Array<unknown> => [
  0,
  -0,
  NaN,
  "0",
  null,
  undefined,
  [],
  {},
  [0],
  { 0: 0 },
  [[1], 2],
  [[2], 1],
  { a: undefined },
  { b: undefined },
  { a: 1, b: [2] },
  { b: [2], a: 1 },
  { a: 1, b: [3] },
  new Set([1, 2]),
  new Set([2, 1]),
  new Set([1]),
  new Map([["a", [1]]]),
  new Map([["a", [2]]])
]

it("the browser's isDeepStrictEqual agrees with Node's", () => {
  for (const a of values()) {
    for (const b of values()) expect([a, b, isDeepStrictEqual(a, b)]).toEqual([a, b, inNode(a, b)])
  }
})
