// Goal: online, `fenced-lock` gives no wrong verdict after an acquire whose token is lost.
import { expect, test } from "vitest"
import { fencedLock, OnlineChecker } from "../../../../../entries/linearizability.ts"
import { feed, serial } from "../entrances.ts"

/** A call is [client, op, value, ...output]. The output "?" ends it with `unknown`. */
const verdictOn = (...calls) => {
  const checker = new OnlineChecker(fencedLock)
  for (const [client, op, value, ...output] of calls) {
    const ticket = checker.invoke({ client, op, key: "k", value }, 0)
    if (output[0] === "?") checker.unknown(ticket)
    else checker.complete(ticket, 0, ...output)
  }
  return checker.result().verdict
}

test("complete refuses an acquire without its token, and names unknown", () => {
  expect(() => verdictOn([1, "acquire", null])).toThrow(/completes with its token: .* end the call with unknown/)
})

test("an unknown acquire, and a release without an output, are checked", () => {
  expect(verdictOn([1, "acquire", null, "?"], [2, "release", 5], [1, "release", null, true])).toBe("ok")
  expect(verdictOn([1, "acquire", null, 5], [1, "release", 5], [2, "acquire", null, 6])).toBe("ok")
  expect(verdictOn([1, "acquire", null, 5], [2, "acquire", null, 6])).toBe("illegal")
})

test("a feed takes an acquire that was applied at an unknown time", () => {
  const [acquire, release] = serial([["acquire", null, "?"], ["release", null, true]])
  expect(feed([{ ...acquire, applied: true }, release], fencedLock).verdict).toBe("ok")
})
