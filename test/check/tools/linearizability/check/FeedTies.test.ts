// Goal: a coarse clock hides no stale read from a feed, and costs no correct store its pass. Method: small histories
// with equal times, compared with the offline rule, and a simulated register with busy clients.
import { expect, test } from "vitest"
import { checkLinearizable, kv, OnlineChecker, OnlineFeed } from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { long } from "../../../../support/long.ts"
import { seed } from "../../../../support/seed.ts"

const put = (client, call, end, value = "a") => ({
  client,
  op: "put",
  key: "x",
  value,
  call,
  return: end,
  output: null
})
const get = (client, call, end, output = null) => ({
  client,
  op: "get",
  key: "x",
  value: null,
  call,
  return: end,
  output
})
const busy = { ...put(9, 0, 100), key: "y" }

const resultOf = (operations) => {
  const checker = new OnlineChecker(kv, { timeoutMs: Infinity })
  const feed = new OnlineFeed(checker)
  for (const x of operations) {
    feed.watermark(x.call)
    feed.add(x)
  }
  feed.end()
  return checker.result()
}

test.for([
  ["a client misses its write", [put(1, 1, 5), get(1, 5, 6)], "unknown"],
  ["it does so within one tick", [put(1, 5, 5), get(1, 5, 5)], "unknown"],
  ["it does so beside a busy client", [busy, put(1, 1, 5), get(1, 5, 6)], "unknown"],
  ["it does so after a timeout", [put(1, 0, null, "z"), put(1, 1, 5), get(1, 5, 6)], "unknown"],
  ["its writes are reversed", [put(1, 1, 5), put(1, 5, 6, "b"), get(1, 9, 9, "a")], "unknown"],
  ["clients take turns", [put(1, 1, 5), get(2, 5, 6)], "unknown"],
  ["a client sees its write", [put(1, 1, 5), get(1, 5, 6, "a")], "ok"],
  ["busy clients have a tie", [busy, put(1, 1, 5), get(2, 5, 6)], "ok"],
  ["the calls of a client overlap later", [put(1, 1, 5), get(1, 5, 6), put(1, 7, 9), put(1, 8, 9)], "ok"],
  ["a read is stale by a tick", [put(1, 1, 5), get(1, 5, 5), get(1, 6, 6)], "illegal"]
])("%s: the feed agrees with the offline check", ([, operations, verdict]) => {
  const [online, offline] = [resultOf(operations), checkLinearizable(operations, kv)]
  expect([online.verdict, offline.verdict, online.reason]).toEqual([verdict, verdict, offline.reason])
})

/** Three clients call a correct register without pause, on a clock with eight events in each tick. */
const busyHistory = (length) => {
  const [random, operations, open] = [new Random(seed), [], new Map()]
  let value = null
  for (let step = 0; operations.length < length; step++) {
    const [client, time] = [random.below(3), step >> 3]
    const x = open.get(client)
    if (x === undefined) {
      operations.push(random.percent(50) ? put(client, time, null, String(step)) : get(client, time, null))
      open.set(client, operations.at(-1))
      continue
    }
    Object.assign(x, { return: time }, x.op === "get" && { output: value })
    if (x.op === "put") value = x.value
    open.delete(client)
  }
  return operations
}

test("busy clients of a correct store pass, and a late stale read is noticed", long, () => {
  const operations = busyHistory(1500)
  expect(resultOf(operations).verdict).toBe("ok")
  const last = [put(0, 9000, 9001), put(0, 9002, 9003, "b"), get(0, 9003, 9004, "a")]
  expect(resultOf([...operations, ...last])).toMatchObject({ verdict: "unknown", keys: [{ verdict: "ok" }] })
})

test.for([null, undefined])("a timeout whose return is %s leaves its client's later calls in sequence", (end) => {
  const verdictOn = (read) =>
    resultOf([{ ...put(1, 0, end), key: "y" }, put(1, 1, 2, "a"), put(1, 2, 3, "b"), get(1, 3, 4, read)]).verdict
  expect([verdictOn("a"), verdictOn("b")]).toEqual(["unknown", "ok"])
})
