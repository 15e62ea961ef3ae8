// Goal: the online checker passes no history that any service would pass because its calls threw. Method: rounds of a put
// and a get, each of which ends in a given way.
import { expect, test } from "vitest"
import { kv, OnlineChecker } from "../../../../../entries/linearizability.ts"

const endings = {
  returns: (checker, ticket, output) => checker.complete(ticket, 1, output),
  throws: (checker, ticket) => checker.unknown(ticket),
  fails: (checker, ticket) => checker.fail(ticket),
  "has no output": (checker, ticket) => checker.complete(ticket, 1)
}

const afterRounds = (rounds, put, get) => {
  const checker = new OnlineChecker(kv, { timeoutMs: Infinity })
  for (let n = 0; n < rounds; n++) {
    endings[put](checker, checker.invoke({ client: 1, op: "put", key: "k", value: "1" }, 0), null)
    endings[get](checker, checker.invoke({ client: 1, op: "get", key: "k", value: null }, 0), "1")
  }
  return checker
}

test.for([
  [5, "throws", "throws", "no put or get was answered"],
  [5, "fails", "fails", "no put or get was answered"],
  [10, "returns", "throws", "no get was answered"],
  [10, "has no output", "has no output", "no get was answered"]
])("%d rounds in which the put %s and the get %s are undecided", ([rounds, put, get, reason]) => {
  expect(afterRounds(rounds, put, get).result()).toMatchObject({
    verdict: "unknown",
    reason: expect.stringContaining(reason)
  })
})

test.for([
  [0, "throws", "throws"],
  [4, "throws", "throws"],
  [20, "throws", "returns"]
])("%d rounds in which the put %s and the get %s pass", ([rounds, put, get]) => {
  expect(afterRounds(rounds, put, get).result().verdict).toBe("ok")
})

test.for([["1", "ok"], ["2", "illegal"]])("a read of %s after an outage is %s", ([output, verdict]) => {
  const checker = afterRounds(10, "throws", "throws")
  checker.complete(checker.invoke({ client: 1, op: "get", key: "k", value: null }, 2), 3, output)
  expect(checker.result().verdict).toBe(verdict)
})
