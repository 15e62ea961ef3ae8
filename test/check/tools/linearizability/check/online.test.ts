// Goal: the online checker does not pass after an error, and still judges all that it can compare. Method: small
// programs that ignore errors, as a loop under faults does.
import { describe, expect, test } from "vitest"
import { kv, OnlineChecker, Recorder, register, sequential } from "../../../../../entries/linearizability.ts"

const ignoring = (run) => {
  try {
    return run()
  } catch {
    return undefined
  }
}

/** One client makes the calls `[op, value, output, key]` in turn. */
const after = (model, calls, options = {}) => {
  const checker = new OnlineChecker(model, { timeoutMs: Infinity, ...options })
  for (const [op, value, output, key = "k"] of calls) {
    ignoring(() => checker.complete(checker.invoke({ client: 0, op, key, value }, 0), 0, output))
  }
  return checker
}

const verdictOn = (model, calls) => after(model, calls).result().verdict

describe("a recorded store that replies OK to a put, and keeps only the first one", () => {
  /** `last` has the key and the result of one more read. */
  const forgetful = async ({ output, as = String, last }) => {
    const checker = new OnlineChecker(kv, { timeoutMs: Infinity })
    let stored = null
    const store = { put: async (_, value) => (stored ??= value, "OK"), get: async (_, other) => other ?? stored }
    const client = new Recorder({ online: { checker, onViolation() {} } }).wrap(store, {
      put: (key, value) => ({ op: "put", key, value, output }),
      get: (key) => ({ op: "get", key })
    })
    for (let n = 0; n < 5; n++) {
      await client.put("x", as(n)).catch(() => {})
      await client.get("x").catch(() => {})
    }
    if (last !== undefined) await client.get(...last)
    return checker.result().verdict
  }

  test("has no verdict after a refused output", () => expect(forgetful({})).rejects.toThrow("the output of put must"))

  test("has no verdict after a refused argument", () =>
    expect(forgetful({ output: () => null, as: Number })).rejects.toThrow("the value of put must"))

  test("is illegal with the right output", async () => expect(await forgetful({ output: () => null })).toBe("illegal"))

  test.for(["x", "y"])("is illegal after a refused output, if a read of %s is wrong", async (key) => {
    expect(await forgetful({ last: [key, "never"] })).toBe("illegal")
  })
})

describe("result", () => {
  test("throws the first error, each time", () => {
    const checker = after(kv, [["get", null, null, "y"], ["put", "a", "OK", "x"], ["get", null, 7, "y"]])
    for (let n = 0; n < 2; n++) expect(() => checker.result()).toThrow("the output of put must")
  })

  test("lists a key with an error only if it is illegal", () => {
    const calls = [["put", "a", "OK", "x"], ["put", "a", "OK", "y"], ["get", null, "b", "y"], ["get", null, null, "z"]]
    expect(after(kv, calls).result().keys.map(({ key, verdict }) => [key, verdict]))
      .toEqual([["y", "illegal"], ["z", "ok"]])
  })

  test("ignores the calls that invoke refuses, which a program may skip", () => {
    expect(verdictOn(kv, [["ping", null, null], ["put", "a", null], ["get", null, "a"]])).toBe("ok")
    expect(after(register, [["write", 1n, null], ["read", null, null]]).result().keys)
      .toEqual([{ key: "k", operations: 1, verdict: "ok" }])
  })

  test("ignores a reply that comes after its call has ended", () => {
    const checker = new OnlineChecker(kv)
    const put = checker.invoke({ client: 0, op: "put", key: "x", value: "a" }, 0)
    checker.unknown(put)
    expect(() => checker.complete(put, 1, null)).toThrow("is not open")
    expect(checker.result().verdict).toBe("ok")
  })
})

test("the output is checked even if the time of the return is null", () => {
  const checker = new OnlineChecker(kv)
  expect(checker.complete(checker.invoke({ client: 0, op: "get", key: "x", value: null }, 0), null, "a")).toBeDefined()
})

describe("after the model has thrown", () => {
  const fragile = {
    name: "fragile",
    init: 0,
    reads: (x) => x.op === "read",
    step: (n, x) => x.op === "write" ? x.value : x.return === null || x.output.n === n ? n : undefined
  }
  /** A write completes while a read is in flight, and the model throws on the output of that read. */
  const afterError = (last) => {
    const checker = new OnlineChecker(fragile, { timeoutMs: Infinity })
    const invoke = (op, value = null) => checker.invoke({ client: 0, op, key: "k", value }, 0)
    const read = invoke("read")
    checker.complete(invoke("write", 1), 0, null)
    expect(() => checker.complete(read, 0, null)).toThrow(TypeError)
    return { violation: checker.complete(invoke("read"), 0, { n: last }), checker }
  }

  test("a correct read is not blamed, and the verdict is the error", () => {
    const { checker, violation } = afterError(1)
    expect(violation).toBeUndefined()
    expect(() => checker.result()).toThrow(TypeError)
  })

  test("a stale read is found", () => expect(afterError(0).checker.result().verdict).toBe("illegal"))
})

class Row {
  constructor(items) {
    this.items = items
  }
}

class Sealed {
  #items
  constructor(items) {
    this.#items = items
  }
  get items() {
    return this.#items
  }
}

describe("a sequential model", () => {
  const listing = (show) => sequential([], { add: (all, x) => [[...all, x], null], list: (all) => [all, show(all)] })
  const listed = (show, shown) => verdictOn(listing(show), [["add", 1, null], ["list", null, show(shown)]])

  test("has no verdict after its own error", () => {
    expect(() => verdictOn(listing((all) => all.missing.length), [["list", null, 7]])).toThrow("length")
  })

  test.for([
    ["Set", (all) => new Set(all)],
    ["Map", (all) => new Row(new Map(all.entries()))],
    ["Sealed", (all) => new Sealed(all)]
  ])("refuses an output with a %s, which would hide a loss", ([name, show]) => {
    expect(() => listed(show, [])).toThrow(`the output of list must be JSON, and has an instance of ${name}`)
  })

  test.for([
    ["an undefined field", (all) => ({ first: all[0], second: all[1] })],
    ["an undefined item", (all) => [all[0], all[1]]],
    ["an instance", (all) => new Row(all)],
    ["a Date", (all) => new Date(all.length)],
    ["a method", (all) => ({ all, close() {} })],
    ["Infinity", (all) => ({ all, limit: Infinity })],
    ["an empty typed array", (all) => [Uint8Array.from(all), new Uint8Array(0)]]
  ])("judges an output with %s", ([, show]) => expect([listed(show, [1]), listed(show, [])]).toEqual(["ok", "illegal"]))

  describe.for([new AbortController().signal, new Set([1]), new Error("boom")])("with %o in an argument", (part) => {
    test("is judged if it ignores that part", () => {
      const ids = sequential([], { add: (all, { id }) => [[...all, id], all.length], list: (all) => [all, all] })
      const calls = (listed) => [["add", { id: 1, part }, 0], ["list", part, listed]]
      expect([[1], []].map((listed) => verdictOn(ids, calls(listed)))).toEqual(["ok", "illegal"])
    })

    test.for([(x) => x, (x) => x.size ?? 0])("has no verdict if it uses that part: %s", (use) => {
      const cell = sequential(0, { write: (_, x) => [use(x), null], read: (x) => [x, x] })
      expect(() => verdictOn(cell, [["write", part, null], ["read", null, use({})]])).toThrow(/not (plain )?JSON/)
    })
  })
})

test.for([new Set([1]), new Sealed([1])])("a register that makes {} of %o does not pass", (value) => {
  expect(verdictOn(register, [["write", value, null], ["read", null, {}]])).toBe("illegal")
})

describe("a user's step", () => {
  /** The model counts the increments, and `sizeOf` reads the count from an output. */
  const counting = (sizeOf, more) => ({
    name: "count",
    init: 0,
    step: (n, x) => x.op === "inc" ? n + 1 : x.return === null || sizeOf(x.output) === n ? n : undefined,
    ...more
  })
  const counted = (model, ...outputs) =>
    verdictOn(model, outputs.flatMap((output) => [["inc", null, null], ["read", null, output]]))
  const sizeOf = (set) => set.size
  const alike = (x) => `${x.op} ${x.return === null} ${x.output instanceof Set ? [...x.output] : x.output}`

  test("does not get an earlier Set in the place of a wrong one", () => {
    expect(verdictOn(counting(sizeOf), [["read", null, new Set()], ["read", null, new Set([1])]])).toBe("illegal")
  })

  test("does not get null in the place of NaN", () => {
    expect(verdictOn(counting(Number), [["read", null, null], ["read", null, Number.NaN]])).toBe("illegal")
  })

  test.for([{}, { alike }])("passes a correct service that returns Sets or bigints, with %o", (more) => {
    expect(counted(counting(sizeOf, more), new Set([1]), new Set([1, 2]))).toBe("ok")
    expect(counted(counting(Number, more), 1n, 2n)).toBe("ok")
  })

  test("may ignore an output that is not JSON", () => {
    expect(verdictOn(counting(Number), [["inc", null, new Map()], ["read", null, 1]])).toBe("ok")
  })
})

describe("an option that is undefined", () => {
  test("remembered has its default", () => {
    const puts = Array.from({ length: 2000 }, (_, n) => ["put", `${n}`, null])
    expect(after(kv, puts, { remembered: undefined }).bytes).toBe(after(kv, puts).bytes)
  })

  test.for([[{}, "unknown"], [{ memoryBytes: undefined }, "ok"]])("memoryBytes is no limit: %o is %s", (row) => {
    const checker = new OnlineChecker(kv, { timeoutMs: Infinity, ...row[0] })
    const invoke = (op, value) => checker.invoke({ client: 0, op, key: "x", value }, 0)
    invoke("get", null)
    for (let n = 0; n < 20; n++) checker.complete(invoke("put", `${n}`.padEnd(500_000)), 0, null)
    expect(checker.result().verdict).toBe(row[1])
  })
})
