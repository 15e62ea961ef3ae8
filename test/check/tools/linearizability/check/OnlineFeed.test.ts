// Goal: the feed checks every operation that it takes, or the checker has no verdict. Method: small histories with odd
// times, from programs that may ignore errors.
import { describe, expect, test } from "vitest"
import { kv, mutex, OnlineChecker, OnlineFeed } from "../../../../../entries/linearizability.ts"

const row = (client, op, key, value, call, end, output = null) => ({
  client,
  op,
  key,
  value,
  call,
  return: end,
  output
})
const reading = (output) => [row(1, "put", "x", "a", 0, 1), row(2, "get", "x", null, 2, 3, output)]
const timed = (operations, timeOf) => operations.map((x) => ({ ...x, call: timeOf(x.call), return: timeOf(x.return) }))

const feeding = (operations, model = kv) => {
  const checker = new OnlineChecker(model, { timeoutMs: Infinity })
  const feed = new OnlineFeed(checker)
  for (const x of operations) feed.add(x)
  return { checker, feed }
}

const verdictOn = (operations, { marks = [], model = kv } = {}) => {
  const { checker, feed } = feeding(operations, model)
  for (const time of marks) feed.watermark(time)
  feed.end()
  return checker.result().verdict
}

test.for([
  ["dates", (time) => new Date(time)],
  ["digits", (time) => String(time + 8)],
  ["ISO strings", (time) => new Date(time).toISOString()],
  ["ISO strings with microseconds", (time) => `2027-01-01T00:00:00.00000${time}+01:00`],
  ["bigints that a number would round", (time) => 2n ** 70n + BigInt(time)]
])("times may be %s", ([, timeOf]) => {
  for (const marks of [[], [timeOf(2), timeOf(4)]]) {
    expect(["a", null].map((output) => verdictOn(timed(reading(output), timeOf), { marks }))).toEqual(["ok", "illegal"])
  }
})

test.for([
  [{ call: undefined }, "call must be a time"],
  [{ call: "noon" }, "call must be a time"],
  [{ call: Infinity }, "call must be a time"],
  [{ call: Object.create(null) }, "Cannot convert object"],
  [{ return: 1 }, "return must be null or a time that is not before call"],
  [{ return: Number.NaN }, "return must be null or a time that is not before call"],
  [{ return: undefined }, "it has an output, but no return"]
])("an operation with %o is refused, and leaves no verdict", ([fields, reason]) => {
  const [put, get] = reading("z")
  const { checker, feed } = feeding([put])
  expect(() => feed.add({ ...get, ...fields })).toThrow(reason)
  expect(feed.end()).toEqual([])
  expect(() => checker.result()).toThrow(reason)
})

describe("an omitted return", () => {
  test("is refused if no operation has one", () => {
    const { checker, feed } = feeding(reading(null).map(({ return: ret, ...x }) => ({ ...x, ret })))
    expect(() => feed.end()).toThrow("put of client 1, called at 0: no operation has a return")
    expect(() => checker.result()).toThrow("no operation has a return")
  })

  test("marks a timeout, which need not take effect", () => {
    const timeout = { client: 2, op: "acquire", key: "l", value: null, call: 2 }
    const held = row(1, "acquire", "l", null, 0, 1, true)
    expect(verdictOn([held, timeout], { model: mutex })).toBe("ok")
    expect(verdictOn([held, { ...timeout, applied: true }], { model: mutex })).toBe("illegal")
    expect(verdictOn([...reading("a"), row(3, "put", "x", "b", 4, undefined)])).toBe("ok")
  })

  test("may be filled in later", () => {
    const get = { client: 2, op: "get", key: "x", value: null, call: 2 }
    const { feed } = feeding([reading()[0], get])
    feed.watermark(3)
    Object.assign(get, { return: 4, output: "z" })
    expect(feed.end()).toHaveLength(1)
  })

  test("is refused at the end if only the output was filled in", () => {
    const get = { client: 2, op: "get", key: "x", value: null, call: 2 }
    const { feed } = feeding([reading()[0], get])
    Object.assign(get, { output: "z" })
    expect(() => feed.end()).toThrow("it has an output, but no return")
  })
})

describe("a watermark", () => {
  test("that is no time is refused, and loses no operation", () => {
    const { feed } = feeding(reading("z"))
    expect(() => feed.watermark(undefined)).toThrow("the watermark must be a time, and is undefined")
    expect(feed.watermark(null)).toEqual([])
    expect(feed.end()).toHaveLength(1)
  })

  test("that meets an error checks its other events, and the next one returns their violations", () => {
    const { checker, feed } = feeding([...reading("z"), row(3, "put", "y", "b", 0, 0, "OK")])
    expect(() => feed.watermark(9)).toThrow("the output of put must")
    expect(checker.result().keys).toMatchObject([{ key: "x", verdict: "illegal" }])
    expect(feed.watermark(10)).toMatchObject([{ key: "x" }])
  })

  test("that came too early hides no stale read", () => {
    const [put, get] = reading(null)
    const { checker, feed } = feeding([get])
    feed.watermark(9)
    feed.add(put)
    expect(() => feed.end()).toThrow("it returned before a call that an earlier watermark has passed")
    expect(() => checker.result()).toThrow("put of client 1")
  })

  test("that came too early for another key does no harm", () => {
    const { checker, feed } = feeding([row(3, "get", "y", null, 7, 8)])
    feed.watermark(9)
    for (const x of reading("a")) feed.add(x)
    feed.end()
    expect(checker.result().verdict).toBe("ok")
  })
})

test("an operation that the partition refuses leaves no verdict", () => {
  const { checker, feed } = feeding(reading("a"), { ...kv, partition: ({ value }) => value.toString() })
  expect(() => feed.end()).toThrow("toString")
  expect(() => checker.result()).toThrow("toString")
})

describe("after a late or refused call", () => {
  /** Each step is an operation or a watermark. The program ignores errors, and gets these violations and this result. */
  const outcomeOf = (...steps) => {
    const { checker, feed } = feeding([])
    const violations = [...steps, undefined].flatMap((step) => {
      try {
        return step === undefined ? feed.end() : typeof step === "number" ? feed.watermark(step) : feed.add(step) ?? []
      } catch {
        return []
      }
    })
    try {
      return [violations.length, checker.result().verdict]
    } catch (error) {
      return [violations.length, error.message]
    }
  }
  const get = (output, call = 10, key = "x") => row(2, "get", key, null, call, call + 10, output)
  const slowPut = (key = "x") => row(1, "put", key, "a", 0, 50)
  const LATE = expect.stringContaining(
    "put of client 1, called at 0: it was added after a watermark had passed its call"
  )

  test("an error replaces the violation of a read that saw the late write", () => {
    expect(outcomeOf(get("a"), 30, slowPut(), get("a", 60))).toEqual([1, LATE])
  })

  test("an error replaces the violation of a late read, and no watermark returns that violation", () => {
    const [count, message] = outcomeOf(row(1, "put", "x", "a", 5, 15), 30, row(2, "get", "x", null, 0, 50, null))
    expect([count, message]).toEqual([0, expect.stringContaining("get of client 2, called at 0: it was added after")])
  })

  test("a late write that does no harm passes", () => {
    expect(outcomeOf(get(null), 30, slowPut(), get("a", 60))).toEqual([0, "ok"])
  })

  test("a violation of another key stays", () => {
    expect(outcomeOf(get("a"), 30, slowPut("y"), get("a", 60, "y"))).toEqual([1, "illegal"])
  })

  test.for([
    [{ call: undefined }, "call must be a time"],
    [{ op: "set" }, 'operation "set" is unknown'],
    [{ key: undefined }, "some operations have a key"],
    [{ key: 7 }, "have the same text"]
  ])("an error replaces the violation of a read that saw a write with %o", ([fields, reason]) => {
    const put = { ...row(1, "put", "7", "a", 20, 25), ...fields }
    expect(outcomeOf(get(null, 0, "7"), put, get("a", 30, "7"))).toEqual([0, expect.stringContaining(reason)])
  })

  test("a violation stays if only a write's output is refused", () => {
    expect(outcomeOf(row(1, "put", "x", "a", 0, 5, "OK"), get("z"))[1]).toBe("illegal")
  })

  test.for([{ op: "set" }, {}])("a violation stays if it precedes the call of a late write with %o", (fields) => {
    expect(outcomeOf(get("z"), get(null, 40), 60, { ...row(1, "put", "x", "a", 45, 70), ...fields })).toEqual([
      1,
      "illegal"
    ])
  })
})
