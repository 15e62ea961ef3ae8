// Goal: key patterns match as in Redis. Method: examples, and a comparison with regular expressions.
import * as fc from "fast-check"
import { expect, test } from "vitest"
import { fits } from "../../../../src/shell/resp/glob.ts"

test.each([
  ["*", ["", "a"], []],
  ["h?llo", ["hello", "h?llo"], ["hllo", "heello"]],
  ["h*llo", ["hllo", "heeello"], ["hllo!"]],
  ["h[ae]llo", ["hello", "hallo"], ["hillo"]],
  ["h[^e]llo", ["hallo"], ["hello", "hllo"]],
  ["h[a-b]llo", ["hallo", "hbllo"], ["hcllo"]],
  ["h[b-a\\]]llo", ["hallo", "h]llo"], ["h-llo"]],
  ["\\*\\", ["*\\"], ["**", "a\\"]],
  ["", [""], ["a"]]
])("the pattern '%s' matches as in Redis", (pattern, yes, no) => {
  expect([yes.map(fits(pattern)), no.map(fits(pattern))]).toEqual([yes.map(() => true), no.map(() => false)])
})

test("* and ? match as .* and . do in a regular expression", async () => {
  const pattern = fc.string({ unit: fc.constantFrom("a", "b", "*", "?"), maxLength: 8 })
  await fc.assert(
    fc.property(pattern, fc.string({ unit: fc.constantFrom("a", "b"), maxLength: 10 }), (pattern, key) => {
      const expression = new RegExp(`^${pattern.replaceAll("*", ".*").replaceAll("?", ".")}$`)
      expect(fits(pattern)(key)).toBe(expression.test(key))
    })
  )
})

test("a pattern with a thousand stars is matched without exponential backtracking", () => {
  expect(fits("a*".repeat(1000))("a".repeat(20_000) + "b")).toBe(true)
  expect(fits(`${"a*".repeat(1000)}c`)("a".repeat(20_000))).toBe(false)
})
