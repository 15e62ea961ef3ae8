// Goal: no reply stays unchecked because of the way in which a test passes its output. Method: a store that may lose a
// key, and a loop that takes each error for a timeout.
import { describe, expect, test } from "vitest"
import {
  assertLinearizable,
  kv,
  lock,
  OnlineChecker,
  OnlineFeed,
  Recorder,
  register,
  sequential
} from "../../../../../entries/linearizability.ts"

const checkerOf = (model) => new OnlineChecker(model, { timeoutMs: Infinity })

describe("the function output", () => {
  const recorded = async ({ lost, output, reply = (row) => row }) => {
    const [rows, checker] = [new Map(), checkerOf(kv)]
    const recorder = new Recorder({ online: { checker, onViolation() {} } })
    const client = recorder.wrap(
      {
        put: async (key, text) => void (key === lost || rows.set(key, { text })),
        get: async (key) => reply(rows.get(key), key)
      },
      { put: (key, value) => ({ op: "put", key, value }), get: (key) => ({ op: "get", key, output }) }
    )
    for (const key of ["a", "b"]) await client.put(key, "1").then(() => client.get(key)).catch(() => {})
    return { offline: () => assertLinearizable(recorder.history(), kv), online: () => checker.result().verdict }
  }

  test.for([[(row) => row.text, TypeError], [(row) => row?.text ?? JSON.parse(""), SyntaxError]])(
    "leaves no verdict after a programming error: %s",
    async ([output, type]) => {
      for (const verdict of Object.values(await recorded({ lost: "b", output }))) {
        expect(verdict).toThrow(expect.objectContaining({
          message: expect.stringMatching(
            /the function output of get threw.*503, check its status in the call itself, and throw there/
          ),
          cause: expect.any(type)
        }))
      }
    }
  )

  test("returns undefined for a lost key, which is a violation", async () => {
    const { offline, online } = await recorded({ lost: "b", output: (row) => row?.text })
    expect(offline).toThrow("not linearizable")
    expect(online()).toBe("illegal")
  })

  const outage = (isDown) => ({
    reply: (data, key) => isDown(key) ? { error: new Error("503") } : { data },
    output: ({ data, error }) => {
      if (error) throw error
      return data.text
    }
  })

  test("throws the service's error on purpose, which is an unknown outcome", async () => {
    const { offline, online } = await recorded(outage((key) => key === "b"))
    expect(offline).not.toThrow()
    expect(online()).toBe("ok")
  })

  test("always throws on purpose, and the undecided test shows that error", async () => {
    expect((await recorded(outage(() => true))).offline).toThrow("The last error of get: Error: 503")
  })
})

/** Each call is `[op, value, output]`. A call without a third item is completed without a third argument. */
const resultOf = (model, ...calls) => {
  const checker = checkerOf(model)
  for (const [op, value, ...output] of calls)
    checker.complete(checker.invoke({ client: 1, op, key: "k", value }, 0), 1, ...output)
  return checker.result()
}

describe("online, the output undefined", () => {
  test("is null for a put and for an absent key", () => {
    expect(resultOf(kv, ["get", null, undefined], ["put", "1", undefined], ["get", null, "1"]).verdict).toBe("ok")
  })

  test("of a get hides no lost key, and is no violation because it may mean an unknown result", () => {
    expect(() => resultOf(kv, ["put", "1", null], ["get", null, undefined])).toThrow(
      "the output undefined of get was taken for null"
    )
  })

  test("of an operation with one possible output hides no violation", () => {
    expect(resultOf(kv, ["put", "1", undefined], ["get", null, null]).verdict).toBe("illegal")
    expect(resultOf(lock, ["acquire", null, undefined], ["release", null, false]).verdict).toBe("illegal")
  })

  test("does not replace an earlier violation", () => {
    expect(resultOf(kv, ["get", null, "1"], ["get", null, undefined]).verdict).toBe("illegal")
  })

  test("differs from an omitted argument, which is an unknown result", () => {
    expect(resultOf(kv, ["put", "1", null], ["get", null], ["get", null, "1"]).verdict).toBe("ok")
  })

  test("may be an omitted field of a put in a feed", () => {
    const checker = checkerOf(kv)
    const feed = new OnlineFeed(checker)
    feed.add({ client: 1, op: "put", key: "k", value: "1", call: 0, return: 1 })
    feed.add({ client: 1, op: "get", key: "k", value: null, call: 2, return: 3, output: "1" })
    expect([feed.end(), checker.result().verdict]).toEqual([[], "ok"])
  })
})

describe("online, a number that JSON writes as null", () => {
  test.for([Number.NaN, Infinity, [{ n: Number.NaN }]])("is refused by a built-in model: %o", (number) => {
    expect(() => resultOf(register, ["read", null, number])).toThrow("the output of read must be JSON")
    expect(() => resultOf(register, ["write", number, null])).toThrow("the value of write must be")
  })

  test("is refused by a program if it is NaN, because a program may return Infinity", () => {
    const least = sequential([], { add: (all, n) => [[...all, n], null], min: (all) => [all, Math.min(...all)] })
    expect(resultOf(least, ["min", null, Infinity], ["add", 3, null], ["min", null, 3]).verdict).toBe("ok")
    expect(() => resultOf(least, ["min", null, Number.NaN])).toThrow("the output of min must be JSON, and has NaN")
  })

  test.for([
    [null, Infinity, "illegal"],
    [-Infinity, Infinity, "illegal"],
    [{ limit: null }, { limit: Infinity }, "illegal"],
    [{ a: 1, limit: Infinity }, { limit: Infinity, a: 1 }, "ok"]
  ])("a program returns %o, and the service %o: %s", ([computed, reply, verdict]) => {
    expect(resultOf(sequential(0, { get: (n) => [n, computed] }), ["get", null, reply]).verdict).toBe(verdict)
  })

  test("differs from null in an output that follows a correct null", () => {
    const checker = checkerOf(sequential(0, { get: (n) => [n, null] }))
    const get = (output) =>
      checker.complete(checker.invoke({ client: 1, op: "get", key: "k", value: null }, 0), 1, output)
    expect([get(null), get(Infinity)?.reason]).toEqual([undefined, expect.stringContaining("get() -> Infinity")])
  })

  test("reaches a program as it is in an argument", () => {
    const signs = sequential(0, { sign: (n, { of }) => [n, Math.sign(of)] })
    const calls = [["sign", { of: Infinity }, 1], ["sign", { of: -Infinity }, -1]]
    expect(resultOf(signs, ...calls).verdict).toBe("ok")
    expect(resultOf(signs, ...calls, ["sign", { of: -Infinity }, 1]).verdict).toBe("illegal")
  })
})
