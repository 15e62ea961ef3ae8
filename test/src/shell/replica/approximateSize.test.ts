import { expect, test } from "vitest"
import { approximateSize } from "../../../../src/shell/replica/Requests.ts"

const put = (value: string) => ({ type: "command", session: 7, seq: 12, operation: { op: "put", key: "key", value } })

test.each([
  ["a small request", put("v")],
  ["a large value", put("v".repeat(100_000))],
  ["many operations", { operations: Array.from({ length: 1000 }, (_, n) => put(String(n))), condition: null }]
])("the estimate for %s is within a factor of 2 of its JSON", (_, request) => {
  expect(Math.abs(Math.log2(approximateSize(request) / JSON.stringify(request).length))).toBeLessThan(1)
})
