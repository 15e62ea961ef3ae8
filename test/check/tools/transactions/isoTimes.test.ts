// Goal: ISO 8601 times keep their microseconds, and a time that lacks them causes no false violation.
import { expect, test } from "vitest"
import { verifyTransactions } from "../../../../entries/transactions.ts"

const iso = (options) => (microseconds) =>
  Temporal.Instant.from("2027-01-08T00:00Z").add({ microseconds }).toString(options)
const forms = {
  "numbers": Number,
  "six digits": iso({ fractionalSecondDigits: 6 }),
  "no trailing zeros": iso({}),
  "milliseconds": iso({ fractionalSecondDigits: 3 })
}

/** The writer commits at 3,200 microseconds, and client 3 overlaps both others. */
const verdictOn = (time, readAt, read, ofWriter = time) =>
  verifyTransactions([
    { client: 3, call: time(0), operations: [["append", "y", 1]], return: time(9000) },
    { client: 1, call: ofWriter(1100), operations: [["append", "x", 1]], return: ofWriter(3200) },
    { client: 2, call: time(readAt), operations: [["r", "x", read]], return: time(5600) },
    { client: 2, call: time(12000), operations: [["r", "x", [1]]], return: time(14000) }
  ], "strict-serializable").verdict

test.for(["numbers", "six digits", "no trailing zeros"])(
  "with %s, only a read after the commit must be fresh",
  (name) => {
    const time = forms[name]
    expect([verdictOn(time, 3500, []), verdictOn(time, 3500, [1]), verdictOn(time, 3100, [])]).toEqual([
      "illegal",
      "ok",
      "ok"
    ])
  }
)

test("a read overlaps a commit whose return has only milliseconds", () => {
  expect(verdictOn(forms["six digits"], 3100, [], forms.milliseconds)).toBe("ok")
})

test("a client may call in the millisecond of its last return, if only that return has microseconds", () => {
  const [call, end] = [forms.milliseconds, forms["six digits"]]
  const history = (read) => [
    { client: 1, call: call(1000), operations: [["append", "x", 1]], return: end(2300) },
    { client: 1, call: call(2400), operations: [["r", "x", read]], return: end(3100) },
    { client: 1, call: call(5000), operations: [["r", "x", [1]]], return: end(6100) }
  ]
  expect([[1], []].map((read) => verifyTransactions(history(read), "strict-serializable").verdict))
    .toEqual(["ok", "illegal"])
})
