// Goal: the map does what it says. Method: by example.
import { describe, expect, it } from "vitest"
import { execute, executeAt, keysOf, valueOf } from "../../../src/kv/Map.ts"
import type { Data, Operation, Swap } from "../../../src/kv/Map.ts"
import * as Table from "../../../src/kv/Table.ts"

/** The responses, and the map at the end. */
const run = (...operations: ReadonlyArray<Operation>) => {
  let data: Data = Table.empty
  const responses = operations.map((operation) => {
    const done = execute(data, operation)
    data = done.data
    return done.response
  })
  return { responses, data: Table.entries(data) }
}

describe("the sequential map", () => {
  it("KV.Get: answers the value, and null for an absent key", () => {
    expect(run({ op: "get", key: "k" }, { op: "put", key: "k", value: "" }, { op: "get", key: "k" }).responses)
      .toEqual([null, null, ""])
  })

  it("KV.Get: no key is there because objects have it", () => {
    for (const key of ["constructor", "__proto__", "toString"]) {
      expect(run({ op: "get", key }, { op: "delete", key }).responses).toEqual([null, false])
      expect(run({ op: "put", key, value: "x" }, { op: "get", key }, { op: "delete", key }).responses)
        .toEqual([null, "x", true])
    }
  })

  it("KV.Put: replaces what was there", () => {
    expect(run({ op: "put", key: "k", value: "x" }, { op: "put", key: "k", value: "y" }).data).toEqual([["k", "y"]])
  })

  it("KV.Append: adds at the end, and to an absent key is a Put", () => {
    expect(run({ op: "append", key: "k", value: "x" }, { op: "append", key: "k", value: "y" }).data).toEqual([["k", "xy"]])
  })

  it("KV.Add: answers the new number; what is none, or would be too large for 64 bits, stays as it is", () => {
    const add = (value: string, key = "k"): Operation => ({ op: "add", key, value })
    const { data, responses } = run(add("41"), add("1"), add("-43"), add("9223372036854775807"), add("2"), add("1"), add("01"), add(""), { op: "put", key: "l", value: "x" }, add("1", "l"))
    expect(responses).toEqual(["41", "42", "-1", "9223372036854775806", null, "9223372036854775807", null, null, null, null])
    expect(data).toEqual([["k", "9223372036854775807"], ["l", "x"]])
  })

  it("KV.Cas: swaps from the value expected only, and from null only an absent key", () => {
    const { data, responses } = run(
      { op: "cas", key: "k", from: "x", to: "y" },
      { op: "cas", key: "k", from: null, to: "x" },
      { op: "cas", key: "k", from: null, to: "z" },
      { op: "cas", key: "k", from: "x", to: "y" }
    )
    expect(responses).toEqual([false, true, false, true])
    expect(data).toEqual([["k", "y"]])
  })

  it("KV.Cas: to null, the key is absent afterwards, if it had the value expected", () => {
    const { data, responses } = run(
      { op: "cas", key: "k", from: "x", to: null },
      { op: "put", key: "k", value: "x" },
      { op: "cas", key: "k", from: "y", to: null },
      { op: "get", key: "k" },
      { op: "cas", key: "k", from: "x", to: null }
    )
    expect(responses).toEqual([false, null, false, "x", true])
    expect(data).toEqual([])
  })

  it("KV.Cas: the empty string is not an absent key", () => {
    expect(run({ op: "put", key: "k", value: "" }, { op: "cas", key: "k", from: null, to: "x" }).responses)
      .toEqual([null, false])
  })

  it("KV.Delete: the key is absent afterwards, and the answer tells whether it was there", () => {
    const { data, responses } = run(
      { op: "put", key: "k", value: "x" },
      { op: "delete", key: "k" },
      { op: "delete", key: "k" },
      { op: "get", key: "k" }
    )
    expect(responses).toEqual([null, true, false, null])
    expect(data).toEqual([])
  })

  it("KV.Remove: deletes the named keys, and counts each that was there once", () => {
    const { data, responses } = run(
      { op: "swap", from: [], to: [["k", "1"], ["l", ""], ["m", "1"]] },
      { op: "remove", keys: ["k", "l", "k", "absent"] },
      { op: "remove", keys: ["k", "l"] }
    )
    expect(responses).toEqual([true, "2", "0"])
    expect(data).toEqual(run({ op: "put", key: "m", value: "1" }).data)
  })

  it("KV.Clear: deletes all keys, and names none", () => {
    const { data, responses } = run({ op: "swap", from: [], to: [["k", "1"], ["l", "1"]] }, { op: "clear" })
    expect(responses).toEqual([true, null])
    expect(data).toEqual(run().data)
    expect(keysOf({ op: "clear" })).toEqual([])
  })

  it("KV.Swap: all keys at one moment, and only if each has the value expected", () => {
    const { data, responses } = run(
      { op: "swap", from: [["k", null], ["l", null]], to: [["k", "1"], ["l", "1"], ["m", "1"]] },
      { op: "swap", from: [["k", "1"], ["l", "2"]], to: [["k", "2"]] },
      { op: "swap", from: [["k", "1"], ["l", "1"]], to: [["k", "2"], ["l", null]] },
      { op: "swap", from: [], to: [["m", "2"], ["m", "3"]] },
      { op: "swap", from: [["k", "2"], ["l", null]], to: [] }
    )
    expect(responses).toEqual([true, false, true, true, true])
    expect(data).toEqual([["k", "2"], ["m", "3"]])
  })

  it("KV.Swap: of one key it is a Cas", () => {
    for (const from of [null, "x", "y"]) {
      for (const to of [null, "z"]) {
        const before: Operation = { op: "put", key: "k", value: "x" }
        expect(run(before, { op: "swap", from: [["k", from]], to: [["k", to]] }))
          .toEqual(run(before, { op: "cas", key: "k", from, to } as Operation))
      }
    }
  })
})

it("KV.Until: a swap may want keys to end as somebody has seen it", () => {
  const [data, ends] = [Table.tableOf([["k", "x"], ["l", "x"]]), Table.tableOf([["k", 5]], (end) => end)]
  const done = (until: Swap["until"]) => executeAt(3, ends, data, { op: "swap", from: [], to: [["l", "y"]], lives: [["k", 9]], ...until === undefined ? {} : { until } })
  for (const until of [undefined, [], [["k", 5]], [["l", null], ["k", 5], ["none", null]]] as const) {
    const { response, ...after } = done(until)
    expect([response, valueOf(after.data, "l"), Table.get<string, number>(after.ends, "k")]).toEqual([true, "y", 12])
  }
  for (const until of [[["k", null]], [["k", 4]], [["k", 5], ["l", 5]]] as const) expect(done(until)).toEqual({ data, ends, response: false })
})

const lock = { op: "lock", key: "k", lease: 5 } as const

it("Lock.Free: only an absent key gets the token, and a lock without a token is refused", () => {
  expect(run(lock, { ...lock, token: "7" }, { ...lock, token: "8" })).toEqual({ responses: [null, "7", null], data: [["k", "7"]] })
})

it("Lock.Ends: a lock's key gets its TTL with its token, and a refused lock changes no TTL", () => {
  const held = executeAt(3, Table.empty, Table.empty, { ...lock, token: "7" })
  const refused = executeAt(4, held.ends, held.data, { ...lock, token: "8" })
  expect([held, refused].map(({ ends }) => Table.entries(ends))).toEqual([[["k", 8]], [["k", 8]]])
  expect(executeAt(4, Table.empty, held.data, { ...lock, token: "8" }).ends.size).toBe(0)
})
