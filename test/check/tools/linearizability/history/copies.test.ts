// Goal: a key, a value or an output that its client edits later changes no verdict.
import { describe, expect, test } from "vitest"
import {
  checkLinearizable,
  kv,
  OnlineChecker,
  OnlineFeed,
  Recorder,
  register,
  sequential,
  set
} from "../../../../../entries/linearizability.ts"

/** Each takes a model, and returns a way to make one call, and a way to get the verdict. */
const entrances = {
  "a recorder": (model) => {
    const recorder = new Recorder()
    return [callOf(recorder), () => checkLinearizable(recorder.history(), model).verdict]
  },
  "a recorder with a checker": (model) => {
    const checker = new OnlineChecker(model)
    return [callOf(new Recorder({ online: { checker, onViolation() {} } })), () => checker.result().verdict]
  },
  "a checker": (model) => {
    const checker = new OnlineChecker(model)
    const call = (op, key, value, output) =>
      checker.complete(checker.invoke({ client: 1, op, key, value }, 0), 0, output)
    return [call, () => checker.result().verdict]
  },
  "a feed": (model) => {
    const checker = new OnlineChecker(model)
    const feed = new OnlineFeed(checker)
    let time = 0
    const call = (op, key, value, output) =>
      feed.add({ client: 1, op, key, value, output, call: time++, return: time++ })
    return [call, () => (feed.end(), checker.result().verdict)]
  }
}

const callOf = (recorder) =>
  recorder.wrap(
    { call: async (_op, _key, _value, output) => output },
    { call: (op, key, value) => ({ op, key, value }) }
  ).call

describe.for(Object.entries(entrances))("With %s", ([, enter]) => {
  const [buffer, path] = [Buffer.alloc(1), ["users", ""]]
  test.for([
    ["one Buffer", (name) => buffer.fill(name)],
    ["one array", (name) => path.fill(name, 1)],
    ["a new object each time", (name) => ({ user: { name } })],
    ["a new Buffer each time", (name) => Buffer.from(name)]
  ])("%s serves as all keys", async ([, keyOf]) => {
    for (const [last, verdict] of [["b", "ok"], [null, "illegal"]]) {
      const [call, verdictOf] = enter(kv)
      for (const name of "ab") await call("put", keyOf(name), name, null)
      await call("get", keyOf("a"), null, "a")
      await call("get", keyOf("b"), null, last)
      expect(verdictOf()).toBe(verdict)
    }
  })

  test.for([
    ["a key", (account) => account],
    ["a part of a key", (account) => ["accounts", { account }]]
  ])("a plain object that has changed is refused as %s", async ([, keyOf]) => {
    const [call, verdictOf] = enter(kv)
    const account = { id: 1, calls: 0 }
    const lostWrite = async () => {
      await call("get", keyOf({ ...account }), null, null)
      await call("put", keyOf(account), "a", null)
      account.calls++
      await call("get", keyOf(account), null, null)
      return verdictOf()
    }
    await expect(lostWrite()).rejects.toThrow(/has changed to \{ id: 1, calls: 1 \}.*account\.id, or a copy/)
  })

  test("a client edits a row that it has written, and one that it has read", async () => {
    const [call, verdictOf] = enter(register)
    const [written, read] = [{ n: [1] }, { n: [1] }]
    await call("write", "k", written, null)
    written.n.push(2)
    await call("read", "k", null, read)
    read.n.push(3)
    expect(verdictOf()).toBe("ok")
  })

  test("a custom step knows an unchanged key by its identity", async () => {
    const account = { id: 1 }
    const [call, verdictOf] = enter({ name: "mine", init: 0, step: (n, x) => x.key === account ? n + 1 : undefined })
    await call("add", account, null, 1)
    expect(verdictOf()).toBe("ok")
  })

  test("a custom step gets a changed key as it was at its call", async () => {
    const keys = new Set()
    const step = (n, x) => (keys.add(`${x.key} ${x.value}`), n + 1)
    const [call, verdictOf] = enter({ name: "mine", init: 0, step })
    for (const name of "abab") await call("add", buffer.fill(name), name, 1)
    buffer.fill("c")
    expect([verdictOf(), keys]).toEqual(["ok", new Set(["a a", "b b"])])
  })
})

const list = sequential([], { add: (all, n) => [[...all, n], null], read: (all) => [all, all] })

test.for([set, list])("online, an output is the service's own list, while a slow read is in flight: $name", (model) => {
  const verdictOf = (last) => {
    const [checker, items] = [new OnlineChecker(model, { timeoutMs: Infinity }), []]
    const call = (op, value) => checker.invoke({ client: 1, op, key: "k", value }, 0)
    let slow = call("read", null)
    for (let n = 0; n < 80; n++) {
      const next = call("read", null)
      checker.complete(call("read", null), 0, items)
      items.push(n)
      checker.complete(call("add", n), 0, null)
      checker.complete(slow, 0, items)
      slow = next
    }
    checker.complete(slow, 0, last ?? items)
    return checker.result().verdict
  }
  expect([verdictOf(), verdictOf([1, 3])]).toEqual(["ok", "illegal"])
})

test("online, a subclass of Date keeps its own toJSON", () => {
  const [call, verdictOf] = entrances["a checker"](register)
  call("write", "k", "day", null)
  call("read", "k", null, Object.assign(new (class extends Date {})(0), { toJSON: () => "day" }))
  expect(verdictOf()).toBe("ok")
})

test("a feed sees the reply that an operation with an object gets after it was added", () => {
  const checker = new OnlineChecker(register)
  const feed = new OnlineFeed(checker)
  const read = { client: 1, op: "read", key: ["k"], value: null, call: 0 }
  feed.add(read)
  feed.watermark(1)
  Object.assign(read, { return: 2, output: "never written" })
  expect(feed.end()).toHaveLength(1)
})
