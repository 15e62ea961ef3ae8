// Goal: the cases in which two features of a model meet get their verdicts, and ordinary programs keep theirs.
import { describe, expect, test } from "vitest"
import { History } from "../../../../../check/tools/linearizability/history/History.ts"
import { historyPicture } from "../../../../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { workDone } from "../../../../../check/tools/linearizability/procedures/work.ts"
import { kv, oneOf, sequential } from "../../../../../entries/linearizability.ts"
import { assertion, checker, feed, functions, serial } from "../entrances.ts"

const { checkLinearizable } = functions
const upTo = (length, itemOf = (n) => n) => Array.from({ length }, (_, n) => itemOf(n))
const together = (rows) => serial(rows).map((x, client) => ({ ...x, client, call: client, return: 100 + client }))
const verdicts = (history, model, entrances = [checkLinearizable, feed]) => [
  ...new Set(entrances.map((enter) => enter(history, model).verdict))
]
const all = [...Object.values(functions), assertion, feed, checker]

const workOf = (check) => {
  const before = workDone()
  check()
  return workDone() - before
}

describe("a declared read", () => {
  const reads = (x) => x.op === "has"
  const cache = {
    ...sequential([], {
      put: (keys, key) => keys.length < 2 ? [[...keys, key], null] : oneOf(keys.map((kept) => [[kept, key], null])),
      has: (keys, key) => [keys, keys.includes(key)]
    }),
    reads
  }

  test.for([["a", "illegal"], ["b", "ok"]])("shows which key was evicted: has(%s) is %s", ([key, verdict]) => {
    const history = serial([["put", "a"], ["put", "b"], ["put", "c"], ["has", "a", false], ["has", key, true]])
    expect(verdicts(history, cache, all)).toEqual([verdict])
  })

  test("saves work until the search meets several possible states", () => {
    const history = together([["put", "a"], ["put", "b"], ...upTo(8, (n) => ["has", n, false]), ["has", "z", true]])
    const sequentially = (model) => functions.checkSequential(history, model)
    for (const check of [(model) => feed(history, model), sequentially]) {
      const refute = (model) => workOf(() => expect(check(model).verdict).toBe("illegal"))
      expect(refute(cache)).toBeLessThan(refute({ ...cache, reads: undefined }) / 2)
    }
  })
})

describe("the output of a program", () => {
  const returning = (output) => sequential(0, { put: (s) => [s + 1, null], get: (s) => [s, output] })
  const replying = (output) => serial([["put", null], ["get", null, output]])

  test.for([
    ["Infinity", Infinity, null],
    ["NaN", { sum: NaN }, { sum: null }],
    ["an instance of Map", new Map([["a", 1]]), {}],
    ["an instance of Set", { all: new Set(["a"]) }, { all: ["a"] }]
  ])("is refused if it has %s", ([lost, output, reply]) => {
    for (const enter of all)
      expect(() => enter(replying(reply), returning(output))).toThrow(`output of get must be JSON, and has ${lost}`)
  })

  test.for([
    [undefined, null],
    [{ a: 1, b: undefined }, { a: 1 }],
    [[1, undefined], [1, null]],
    [{ at: new Date(0) }, { at: new Date(0).toISOString() }],
    [Buffer.from("a"), Buffer.from("a")],
    [
      new (class {
        id = 1
      })(),
      { id: 1 }
    ]
  ])("%j matches %j", ([output, reply]) => {
    expect(verdicts(replying(reply), returning(output))).toEqual(["ok"])
  })

  test("may be Infinity or NaN in an order that is only tried", () => {
    const prices = sequential([], {
      add: (list, price) => [[...list, price], null],
      lowest: (list) => [list, Math.min(...list)],
      mean: (list) => [list, list.reduce((a, b) => a + b, 0) / list.length]
    })
    for (const op of ["lowest", "mean"]) expect(verdicts(together([[op, null, 5], ["add", 5]]), prices)).toEqual(["ok"])
  })

  test("matches a reply of Infinity online", () => {
    expect(feed(replying(Infinity), returning(Infinity)).verdict).toBe("ok")
  })
})

describe("the head start", () => {
  const seats = (count) =>
    sequential(upTo(count), { take: (free) => oneOf(free, (seat) => free.filter((other) => other !== seat)) })
  const sale = (calls, lost) => upTo(calls, (n) => ["take", null, n % 3 === 1 && n < 3 * lost ? "?" : n])

  test.for([[100, 3], [200, 2], [50, 5]])(
    "leaves %i seats with %i lost replies to the other searches",
    ([count, lost]) => {
      const work = workOf(() =>
        expect(checkLinearizable(serial(sale(0.6 * count, lost)), seats(count)).verdict).toBe("ok")
      )
      expect(work).toBeLessThan(20_000_000)
    }
  )

  test("finds no order in which a seat is sold twice", () => {
    expect(checkLinearizable(serial([...sale(12, 1), ["take", null, 0]]), seats(20)).verdict).toBe("illegal")
  })

  test("has its order replayed, so a counter outside the state passes no faulty service", () => {
    let last = 0
    const model = sequential(0, { next: (s) => [s, ++last] })
    expect(() => checkLinearizable(together([["next", null, 3], ["next", null, 2]]), model)).toThrow("is not pure")
  })
})

describe("a step that refuses only at a limit", () => {
  const stock = { name: "stock", init: 100, step: (n, x) => x.output !== "ok" ? n : n > 0 ? n - 1 : undefined }
  const orders = (sold) => serial(upTo(120, (n) => ["buy", 1, n < sold ? "ok" : "busy"]))

  test("gives its verdicts", () => {
    expect(verdicts(orders(100), stock, [checkLinearizable, feed, assertion])).toEqual(["ok"])
    expect(verdicts(orders(101), stock, [checkLinearizable, feed, assertion])).toEqual(["illegal"])
    expect(verdicts(orders(100).toReversed(), stock)).toEqual(["ok"])
  })

  test("is doubted if it refuses every reply there, or none", () => {
    const step = (queue, x) => x.op === "pop" ? queue.slice(1) : queue.length < 10 ? [...queue, x.value] : undefined
    const pops = serial(upTo(120, (n) => n % 2 === 1 ? ["pop", null, 999] : ["push", n]))
    expect(verdicts(pops, { name: "bounded", init: [], step })).toEqual(["unknown"])
    expect(verdicts(orders(101), { ...stock, step: (n) => n - 1 })).toEqual(["unknown"])
  })
})

test("the states on a page of appends have a bounded size", () => {
  const statesOf = (count, model) => {
    const history = History.of(serial([...upTo(count, (n) => ["append", `x${n} `.repeat(20)])]))
    const result = { verdict: "ok", keys: [{ key: "k", operations: count, verdict: "ok", witness: upTo(count) }] }
    return JSON.stringify(historyPicture(history, model, result, { title: "" }))
  }
  const inRecord = sequential({ text: "" }, { append: (s, more) => [{ text: s.text + more }, null] })
  for (const model of [kv, inRecord]) {
    expect(statesOf(200, model)).not.toContain("too large to show")
    expect(statesOf(1000, model)).toContain("too large to show")
  }
})
