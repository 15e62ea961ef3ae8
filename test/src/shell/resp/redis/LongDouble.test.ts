// Goal: numbers are parsed, added and printed as by Redis. Method: replies of Redis 8.8 on x86-64 to edge cases.
import { expect, test } from "vitest"
import { lockstep } from "./compare.ts"

const notFloat = "-ERR value is not a valid float"
const notFinite = "-ERR increment would produce NaN or Infinity"

test.each([
  ["0", "1e30", "1000000000000000000024696061952"],
  ["1700000000123456", "1", "1700000000123457"],
  ["9223372036854775807", "1", "9223372036854775808"],
  ["18446744073709551616", "1", "18446744073709551616"],
  ["18446744073709551618", "1", "18446744073709551620"],
  ["0.1", "0.2", "0.3"],
  ["1000", "0.1", "1000.09999999999999998"],
  ["0", "-1e-18", "0"],
  ["0", "0.000003814697265625", "0.00000381469726562"],
  ["-0x1.8p1", "+.5E1", "2"],
  ["1", "0e999999999999", "1"],
  ["1", "1e-4950", "1"],
  ["1", "1e-4952", notFloat],
  ["1", "1e4933", notFloat],
  ["1", "1e999999999999", notFloat],
  ["1", "nan", notFloat],
  ["1", " 1", notFloat],
  ["1", "1e", notFloat],
  ["1", ".", notFloat],
  ["1", "0".repeat(5120), notFloat],
  ["1e4932", "1e4932", notFinite],
  ["1", "-Infinity", notFinite],
  ["inf", "-inf", notFinite]
].map(([before, by, reply]) => ({ before: before!, by: by!, reply: reply! })))(
  "INCRBYFLOAT on $before by $by",
  async ({ before, by, reply }) => {
    const ask = lockstep()
    const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`
    await ask(["SET", "k", before])
    const expected = reply.startsWith("-ERR") ? [`${reply}\r\n`, bulk(before)] : [bulk(reply), bulk(reply)]
    expect([await ask(["INCRBYFLOAT", "k", by]), await ask(["GET", "k"])]).toEqual(expected)
  }
)

test("offsets beyond 2^53 are compared exactly", async () => {
  const ask = lockstep()
  const range = ["-9223372036854775807", "-9223372036854775808"]
  await ask(["SET", "k", "abc"])
  expect(await ask(["GETRANGE", "k", ...range]) + await ask(["BITCOUNT", "k", ...range])).toBe("$0\r\n\r\n:0\r\n")
})
