// The bounds that `checkBoundedStaleness` takes. staleness.slow.test.ts compares its verdicts with the definition.
import { expect, test } from "vitest"
import { checkBoundedStaleness, kv } from "../../../../../entries/linearizability.ts"

const put = { client: 1, op: "put", key: "x", value: "a", call: 0, return: 1, output: null }
const get = { client: 2, op: "get", key: "x", value: null, call: 100, return: 101, output: null }
const verdictAt = (bound, read = { ...get, stale: true }) =>
  checkBoundedStaleness([put, read], kv, bound, { timeoutMs: Infinity }).verdict

test.for([undefined, Number.NaN, -1])("the bound %s is refused", (bound) => {
  expect(() => verdictAt(bound)).toThrow(`the bound of staleness must be at least 0, or Infinity, and is ${bound}`)
})

test("a bound may be Infinity, 0 or digits, and means nothing without marks", () => {
  expect([Infinity, 0, "200"].map((bound) => verdictAt(bound))).toEqual(["ok", "illegal", "ok"])
  expect(verdictAt(undefined, { ...get, output: "a" })).toBe("ok")
})
