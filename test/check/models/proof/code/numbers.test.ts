// Goal: a number in a trusted function is found, however it is written.
import { expect, it } from "vitest"
import { numbersIn, trustedFunctions } from "../../../../../check/models/proof/code/index.ts"
import { edited } from "../edited.ts"

const numbersWith = (code: string) =>
  numbersIn(
    edited(["src/raft/Pages.ts", "const { length } = pages", `${code}\nconst { length } = pages`]),
    trustedFunctions.find(({ name }) => name === "lastIndex")
  )

it.each([
  ["// 999", 128],
  ["base > 1_000", 1000],
  ["base < -0x400", 1024],
  ['base > +"900"', 900],
  ["base > 10 ** 3 + 1", 1001],
  ["base > 1 << 10", 1024],
  ["base >> 10", 1024],
  ["base * 0.001", 1000],
  ["base > 8 * pageLength", 1024],
  ["const side = 30; base > side * side", 900]
])("the largest number with %s is %i", (code, largest) => {
  expect(numbersWith(code).at(-1)).toBe(largest)
})

it.each(["base > 2049", "base > pageLength * pageLength", "base > 1e999"])("refuses %s", (code) => {
  expect(() => numbersWith(code)).toThrow(/^src\/raft\/Pages.ts:\d+: a trusted function cannot be tested beyond/)
})
