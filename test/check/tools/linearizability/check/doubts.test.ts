// Goal: each doubt applies at exactly the entrances that its row names. Method: one history for each row, and its neighbours.
import * as fc from "fast-check"
import { describe, expect, test } from "vitest"
import { cas, counter, kv, lock, OnlineChecker, OnlineFeed, queue } from "../../../../../entries/linearizability.ts"
import { assertion, checker, feed, functions, modelFrom, serial, verify } from "../entrances.ts"

const strict = await modelFrom(`{
  name: "strict", init: 0,
  step: (s, x) => x.op === "add" ? (x.output === s + x.value ? s + x.value : undefined) : x.output === s ? s : undefined
}`)
const registerWith = (get) =>
  modelFrom(`{
    name: "mine", init: 0,
    step: (s, x) => x.op === "${get}" ? (x.return === null || x.output === s ? s : undefined) : x.op === "put" ? x.value : s
  }`)
const [mine, misspelt] = [await registerWith("get"), await registerWith("gte")]

const times = (count, rows) => serial(Array.from({ length: count }, (_, n) => rows(n)).flat())
const puts = (count) => times(count, (n) => [["put", `v${n}`]])
const lostWrites = (count) => times(count, (n) => [["put", n + 1], ["get", null, 0]])
const failedAdds = (count) => times(count, () => [["add", 1, "!"], ["read", null, 0]])
const timeouts = (count) => times(count, (n) => [["put", `v${n}`], ["get", null, "?"]])
const swaps = (count) => times(count, (n) => [["cas", [n || null, n + 1], true], ["read", null, "?"]])
const [lostReply, release] = serial([["tryacquire", null, "?"], ["release", null, true]])
const renumbered = [lostReply, { ...release, client: 2, firstClient: 1 }]
const tied = serial([["put", "a"], ["put", "b"], ["get", null, "a"]]).map((x) => ({ ...x, return: x.call + 10 }))
const lostElements = serial([...[0, 1, 2].map((n) => ["enq", n]), ["deq", null, 0], ["deq", null, "!"]])

/** The results in the order of `entrances`: a pass (p), a violation (v), undecided (u), a TypeError (t), or not tried (-). */
const rows = [
  ["a correct store", "ppppppp", kv, times(60, (n) => [["put", `v${n}`], ["get", null, `v${n}`]])],
  ["a stale read", "vvvvvvv", kv, serial([["put", "a"], ["put", "b"], ["get", null, "a"]])],
  ["a timeout that took effect", "ppppppp", kv, serial([["put", "a"], ["put", "b", "?"], ["get", null, "b"]])],
  [
    "a step forgets timeouts",
    "uuuuutt",
    strict,
    serial([["add", 1, 1], ["add", 1, "?"], ["get", null, 2]]),
    /unknown outcome/
  ],
  ["that step, and a lost add without a timeout", "vvvvvvv", strict, serial([["add", 1, 1], ["add", 1, 1]])],
  // Only a Recorder tells a checker of new numbers (testing/renumbering.test.ts).
  ["a recorder's new number", "uuuuuuv", lock, renumbered, /new number/],
  ["a queue's hidden loss", "uuuuuup", queue, lostElements, /never returned/],
  ["ten reads without a reply", "uuuuuuu", kv, timeouts(10), /no (read|get) was answered/],
  ["nine reads without a reply", "uuppppp", kv, timeouts(9), /no read was answered/],
  // Sequential consistency has no times, and a checker takes the order of its events.
  ["a stale read in a tie", "uuuu-u-", kv, tied, /finer clock/],
  ["100 timeouts, and no reply", "uuuuuuu", kv, times(100, () => [["get", null, "?"]]), /was answered/],
  ["100 puts, and no read", "uuuuuup", kv, puts(100), /no read was answered/],
  ["99 puts, and no read", "uuppppp", kv, puts(99), /no read was answered/],
  [
    "99 puts, and a custom read without a reply",
    "uuuuuup",
    mine,
    serial([...puts(99).map(() => ["put", 1]), ["get", null, "?"]]),
    /no get/
  ],
  ["100 calls, and no add succeeded", "uuuuuup", counter, failedAdds(50), /no update succeeded/],
  ["98 calls, and no add succeeded", "uuppppp", counter, failedAdds(49), /no update succeeded/],
  ["100 calls, and a step that allows everything", "uuuuuup", misspelt, lostWrites(50), /allows whatever is answered/],
  ["98 calls, and a step that allows everything", "uuppppp", misspelt, lostWrites(49), /allows whatever is answered/],
  ["only answered reads", "uuppppp", kv, times(150, () => [["get", null, null]]), /no update succeeded/],
  ["no read has a reply, beside compare-and-sets", "puppppp", cas, swaps(60), /read never returned/]
]

const entrances = Object.entries({ verify, assertion, ...functions, feed, checker })
const verdicts = { p: "ok", v: "illegal", u: "unknown" }

describe.for(rows)("%s", ([, results, model, operations, reason]) => {
  const cases = entrances.map(([name, check], n) => [name, results[n], check]).filter(([, result]) => result !== "-")
  test.for(cases)("%s: %s", async ([, result, check]) => {
    const found = Promise.try(check, operations, model)
    if (result === "t") await expect(found).rejects.toThrow(reason)
    else
      expect(await found).toMatchObject({
        verdict: verdicts[result],
        ...result === "u" && { reason: expect.stringMatching(reason) }
      })
  })
})

describe("A feed", () => {
  test("doubts at most 1,000 operations", () => {
    expect([feed(puts(1000), kv).verdict, feed(puts(1001), kv).verdict]).toEqual(["unknown", "ok"])
    const others = (count) =>
      times(count, () => [["release", null, false]]).map((x) => ({ ...x, client: 9, key: "other" }))
    expect([998, 999].map((count) => feed([...renumbered, ...others(count)], lock).verdict)).toEqual([
      "unknown",
      "illegal"
    ])
  })

  test.for([(time) => new Date(time).toISOString(), (time) => 2n ** 60n + BigInt(time)])(
    "doubts times of any form (%#)",
    (timeOf) => {
      expect(feed(puts(100).map((x) => ({ ...x, call: timeOf(x.call), return: timeOf(x.return) })), kv).verdict).toBe(
        "unknown"
      )
    }
  )

  test("doubts a pass only at its end, and only while it has made all calls of its checker", () => {
    const online = new OnlineChecker(kv)
    const fed = new OnlineFeed(online)
    for (const x of puts(100)) fed.add(x)
    fed.watermark(2000)
    expect(online.result().verdict).toBe("ok")
    fed.end()
    expect(online.result().verdict).toBe("unknown")
    online.complete(online.invoke({ client: 1, op: "get", key: "k", value: null }, 3000), 3001, "v99")
    fed.end()
    expect(online.result().verdict).toBe("ok")
  })

  test("judges new numbers without the calls that no watermark has passed", () => {
    const online = new OnlineChecker(lock)
    const fed = new OnlineFeed(online)
    const early = { ...release, client: 3, call: 200, return: 205 }
    for (const x of [...renumbered, early]) fed.add(x)
    expect(fed.watermark(100)).toEqual([])
    expect(online.result()).toMatchObject({ verdict: "unknown", keys: [{ reason: "clients" }] })
  })
})

test.for([[1, 1, 10], [4, 1, 30], [9, 1, 100], [1, 19, 200]])(
  "a correct store passes if fast-check draws %i puts to %i gets, and up to %i calls",
  async ([puts, gets, maxLength]) => {
    const op = fc.oneof(
      { weight: puts, arbitrary: fc.constant("put") },
      { weight: gets, arbitrary: fc.constant("get") }
    )
    const property = fc.asyncProperty(fc.array(op, { maxLength, size: "max" }), async (ops) => {
      let value = null
      const operations = serial(ops.map((op, n) => op === "put" ? [op, value = `v${n}`] : [op, null, value]))
      expect(functions.checkLinearizable(operations, kv).verdict).toBe("ok")
    })
    await fc.assert(property, { seed: 1, numRuns: 200 })
  }
)
