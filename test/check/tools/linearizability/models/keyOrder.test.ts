// Goal: a model that lists an object gets right verdicts from each checker, and other models stay cheap.
import { describe, expect, onTestFinished, test, vi } from "vitest"
import {
  assertLinearizable,
  checkLinearizable,
  checkSequential,
  History,
  OnlineChecker,
  sequential
} from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { long } from "../../../../support/long.ts"

const op = (client, op, value, call, end, output = null) => ({ client, op, key: "k", value, call, return: end, output })
const inTurn = (calls) => calls.map(([name, value, output], i) => op(0, name, value, 2 * i, 2 * i + 1, output))
const names = sequential(
  {},
  {
    add: (all, name) => [{ ...all, [name]: 1 }, null],
    del: ({ ...all }, name) => (delete all[name], [all, null]),
    list: (all) => [all, Object.keys(all)],
    evict: (all) => [Object.fromEntries(Object.entries(all).slice(1)), null],
    count: (all) => [all, Object.keys(all).length]
  }
)

const online = (history, model, options) => {
  const checker = new OnlineChecker(model, options)
  const tickets = new Map()
  const events = history.flatMap((
    x
  ) => [
    [x.call, () => tickets.set(x, checker.invoke(x, x.call))],
    [x.return, () => checker.complete(tickets.get(x), x.return, x.output)]
  ])
  for (const [, take] of events.sort(([a], [b]) => a - b)) take()
  return checker.result()
}

/** Overlapping calls with the outputs of one order. A listing may come reversed. */
const randomHistory = (random, model = names, ops = ["add", "add", "add", "del", "evict", "list", "count"]) => {
  let state = model.init
  return Array.from({ length: 8 }, (_, i) => {
    const [name, value] = [random.of(ops), random.of([..."abc"])]
    const [next, output] = model.program[name](state, value)
    state = next
    const shown = name === "list" && random.percent(70) ? output.toReversed() : output
    return op(i % 2, name, value, 100 + 10 * i - 2 * random.below(5), 101 + 10 * i + 2 * random.below(5), shown)
  })
}

describe.each([
  ["checkLinearizable", checkLinearizable],
  ["checkSequential", checkSequential],
  ["OnlineChecker", online]
])("%s", (_, check) => {
  const again = [["add", "a"], ["add", "b"], ["del", "a"], ["add", "a"]]

  test.each([[["a", "b"], "illegal"], [["b", "a"], "ok"]])(
    "takes the list %j after a key was added again for %s",
    (list, verdict) => {
      expect(check(inTurn([...again, ["list", null, list]]), names).verdict).toBe(verdict)
    }
  )

  test.each([[["a", "b"]], [["b", "a"]]])(
    "allows %j after concurrent additions, also if the list was asked for first",
    (list) => {
      const adds = [op(0, "add", "a", 1, 9), op(1, "add", "b", 2, 8)]
      expect(check([...adds, op(2, "list", null, 10, 11, list)], names).verdict).toBe("ok")
      expect(check([op(2, "list", null, 0, 11, list), ...adds], names).verdict).toBe("ok")
    }
  )

  test.each([[["a", "b"]], [["b", "a"]]])("allows %j if one of these fields is undefined", (list) => {
    const model = sequential({}, { ...names.program, reserve: (all, name) => [{ ...all, [name]: undefined }, null] })
    const history = [op(0, "add", "a", 1, 9), op(1, "reserve", "b", 2, 8), op(2, "list", null, 10, 11, list)]
    expect(check(history, model).verdict).toBe("ok")
  })

  test("agrees with a search that merges no orders, on random histories", long, () => {
    const [random, exact] = [new Random(1), sequential({}, names.program, { hash: JSON.stringify })]
    const verdicts = Array.from({ length: 300 }, () => {
      const history = randomHistory(random)
      const { verdict } = check(history, exact)
      expect(check(history, names).verdict, JSON.stringify(history)).toBe(verdict)
      return verdict
    })
    expect(new Set(verdicts)).toEqual(new Set(["ok", "illegal"]))
  })

  test.each([["repeated", "ok"], ["paid", "illegal"]])(
    "takes a retry that is %s, after 40 payments, for %s",
    long,
    (last, verdict) => {
      const model = sequential(
        { paid: {}, latest: null },
        {
          pay: ({ latest, paid }, [id, body]) =>
            id in paid
              ? [
                { paid, latest },
                [paid[id], latest].every((old) => JSON.stringify(old) === JSON.stringify(body))
                  ? "repeated"
                  : "conflict"
              ]
              : [{ paid: { ...paid, [id]: body }, latest: body }, "paid"]
        }
      )
      const body = { to: "anna", amount: 1 }
      const pays = Array.from({ length: 40 }, (_, i) => op(i % 2, "pay", [`p${i}`, body], 2 * i, 2 * i + 3, "paid"))
      // The search for an explanation would use all of its time.
      const options = { timeoutMs: 100_000, ...check !== online && { explanations: false } }
      expect(check([...pays, op(0, "pay", ["p0", body], 99, 100, last)], model, options).verdict).toBe(verdict)
    }
  )

  test.each([[["xa", "xb"]], [["xb", "xa"]]])(
    "allows %j after the order has passed to renamed keys in another object",
    (list) => {
      const model = sequential(
        { from: {}, to: { p: 1, q: 1 } },
        {
          add: ({ from, to }, name) => [{ from: { ...from, [name]: 1 }, to }, null],
          rename: (
            { from }
          ) => [{ from: {}, to: Object.fromEntries(Object.keys(from).map((key) => [`x${key}`, 1])) }, null],
          list: (state) => [state, Object.keys(state.to)]
        }
      )
      const adds = [op(2, "list", null, 0, 1, ["p", "q"]), op(0, "add", "a", 2, 9), op(1, "add", "b", 3, 8)]
      expect(check([...adds, op(2, "rename", null, 10, 11), op(2, "list", null, 12, 13, list)], model).verdict).toBe(
        "ok"
      )
    }
  )

  test("agrees with a search that merges no orders, if the order moves between objects", long, () => {
    const inner = Object.entries(names.program).map(([name, callee]) => [name, (state, value) => {
      const side = name === "list" ? "shown" : "draft"
      const [next, output] = callee(state[side], value)
      return [{ ...state, [side]: next }, output]
    }])
    const program = { ...Object.fromEntries(inner), publish: ({ draft }) => [{ shown: draft, draft }, null] }
    const init = { draft: {}, shown: { b: 1, a: 1 } }
    const [random, model, exact] = [
      new Random(2),
      sequential(init, program),
      sequential(init, program, { hash: JSON.stringify })
    ]
    const verdicts = Array.from({ length: 300 }, () => {
      const history = randomHistory(random, model, ["add", "add", "add", "del", "publish", "publish", "list", "list"])
      const { verdict } = check(history, exact)
      expect(check(history, model).verdict, JSON.stringify(history)).toBe(verdict)
      return verdict
    })
    expect(new Set(verdicts)).toEqual(new Set(["ok", "illegal"]))
  })

  test.each(["ab", "ba"])("gives each argument its own order, after an equal output in the order %s", (order) => {
    const of = (keys) => Object.fromEntries([...keys].map((key) => [key, 1]))
    const model = sequential("", {
      get: (all) => [all, of("ab")],
      add: (all, lines) => [all + Object.keys(lines)[0], null],
      log: (all) => [all, all]
    })
    const calls = [["get", null, of(order)], ["add", of("ab")], ["add", of("ba")], ["add", of("ab")]]
    const verdicts = ["aba", "aaa", "bbb"].map((log) => check(inTurn([...calls, ["log", null, log]]), model).verdict)
    expect(verdicts).toEqual(["ok", "illegal", "illegal"])
  })

  test("decides ten concurrent additions with a wrong count", () => {
    const adds = [..."abcdefghij"].map((name, i) => op(i, "add", name, i, 50 + i))
    const generous = (history, model) => check(history, model, { timeoutMs: 100_000 })
    if (check !== online) expect(generous([...adds, op(0, "count", null, 99, 100, 11)], names).verdict).toBe("illegal")
    else expect(online([...adds.slice(0, 6), op(0, "count", null, 99, 100, 11)], names).verdict).toBe("illegal")
  })
})

test.each([["ok", []], ["unknown", [["del", "a"], ["add", "a"]]]])(
  "the online checker says %s if a model first sees the order after the past is forgotten, after %j",
  (verdict, reordering) => {
    const counts = Array.from({ length: 5000 }, () => ["count", null, 2])
    const calls = [["add", "a"], ["add", "b"], ...reordering, ...counts, ["list", null, ["a", "b"]]]
    expect(online(inTurn(calls), names).verdict).toBe(verdict)
  }
)

test("a result that the order of keys leaves undecided names the remedy", () => {
  const adds = Array.from({ length: 40 }, (_, i) => op(i % 2, "add", `n${i}`, 4 * (i >> 1), 4 * (i >> 1) + 1))
  const history = [...adds, op(0, "list", null, 99, 100, [])]
  const options = { memoryBytes: 2 ** 22, timeoutMs: 100_000 }
  const undecided = { verdict: "unknown", note: expect.stringContaining("sort the keys") }
  expect(checkLinearizable(history, names, options).keys).toMatchObject([undecided])
  expect(checkSequential(history, names, options)).toMatchObject(undecided)
  expect(online(history, names, options).keys).toMatchObject([undecided])
  expect(() => assertLinearizable(history, names, options)).toThrow("sort the keys")
})

test("the online checker counts the arguments that it keeps, and discards them at its limit", () => {
  const model = sequential({ version: 0 }, { save: ({ version }) => [{ version: version + 1 }, version + 1] })
  const checker = new OnlineChecker(model, { memoryBytes: 2 ** 20, timeoutMs: 100_000, remembered: 2 })
  const sizes = Array.from({ length: 300 }, (_, i) => {
    checker.complete(checker.invoke(op(0, "save", `${i}`.padEnd(10_000)), 2 * i), 2 * i + 1, i + 1)
    return checker.bytes
  })
  expect(sizes[29]).toBeGreaterThan(30 * 10_000)
  expect(Math.max(...sizes)).toBeLessThanOrEqual(2 ** 20)
  expect(checker.result().verdict).toBe("ok")
})

test("the online checker remembers fewer events for explanations, rather than give up", () => {
  const history = inTurn(Array.from({ length: 100 }, (_, i) => ["save", `${i}`.padEnd(10_000)]))
  const model = sequential(0, { save: (n) => [n + 1, null] })
  expect(online(history, model, { memoryBytes: 2 ** 20, timeoutMs: 100_000 }).verdict).toBe("ok")
})

test("each argument keeps its order in the history of one key, and in another thread", () => {
  const values = [{ b: 1, a: 1 }, { a: 1, b: 1 }, { b: 1, a: 1 }]
  const history = History.of([
    { ...op(0, "add", 0, 0, 1), key: "other" },
    ...inTurn(values.map((value) => ["add", value]))
  ])
  const copy = History.shared(structuredClone(history.share(true))).onKey("k")
  expect(JSON.stringify(copy.operations().map(({ value }) => value))).toBe(JSON.stringify(values))
})

test("failed calls do not pile up in the states of the online checker", () => {
  let longest = 0
  const model = sequential([], { push: (all, n) => (longest = Math.max(longest, all.length), [[...all, n], null]) })
  const checker = new OnlineChecker(model)
  for (let n = 0; n < 100; n++) checker.fail(checker.invoke(op(0, "push", n), n))
  checker.complete(checker.invoke(op(0, "push", 0), 100), 101, null)
  expect([checker.result().verdict, longest]).toEqual(["ok", 0])
})

test("a listing after the violation needs no exact search", () => {
  const adds = [..."abcdefghij"].map((name, i) => op(i, "add", name, i, 50 + i))
  const history = [...adds, op(0, "count", null, 99, 100, 11), op(0, "list", null, 101, 102, [..."abcdefghij"])]
  const options = { memoryBytes: 2 ** 25, timeoutMs: 100_000, explanations: false }
  expect(checkLinearizable(history, names, options).verdict).toBe("illegal")
})

test(
  "a long history with a violation takes few calls for each operation, which leaves time to explain it",
  long,
  () => {
    let calls = 0
    const model = sequential(
      {},
      { ...names.program, add: (all, n) => (calls++, [{ ...all, [`n${n % 30}`]: n }, null]) }
    )
    const adds = Array.from({ length: 2000 }, (_, i) => op(i % 2, "add", i, 2 * i, 2 * i + 3))
    const history = [...adds, op(0, "count", null, 9000, 9001, 31)]
    expect(checkLinearizable(history, model, { timeoutMs: 100_000, explanations: false }).verdict).toBe("illegal")
    expect(calls).toBeLessThan(60 * history.length)
  }
)

test.each(Object.entries({ checkLinearizable, checkSequential }))(
  "%s allows another key in the middle, which reversing keeps",
  (_, check) => {
    const model = sequential({}, { ...names.program, middle: (all) => [all, Object.keys(all)[3]] })
    const adds = [..."abcdefg"].map((name, i) => op(i, "add", name, i, 50 + i))
    for (const name of "ag") {
      const reads = [op(0, "count", null, 90, 91, 7), op(0, "middle", null, 99, 100, name)]
      expect(check([...adds, ...reads], model, { timeoutMs: 100_000 }).verdict).toBe("ok")
    }
  }
)

test("a dependence that neither reversing nor rotating shows is no violation, also in a long history", () => {
  const model = sequential([{}, { b: 1, a: 1 }], {
    add: ([all, wanted], name) => [[{ ...all, [name]: 1 }, wanted], null],
    matches: (state) => [state, JSON.stringify(state[0]) === JSON.stringify(state[1])]
  })
  const adds = [op(0, "add", "a", 0, 5), op(1, "add", "b", 1, 6)]
  const reads = Array.from({ length: 6000 }, (_, i) => op(0, "matches", null, 10 + 2 * i, 11 + 2 * i, true))
  expect(checkLinearizable([...adds, ...reads], model, { timeoutMs: 100_000 }).verdict).toBe("ok")
})

test("the explanation blames the wrong call after a long search, and not the last one", () => {
  const adds = [..."abcdefghij"].map((name, i) => op(i, "add", name, i, 50 + i))
  const history = [...adds, op(0, "count", null, 99, 100, 11), op(0, "count", null, 101, 102, 10)]
  expect(checkLinearizable(history, names, { timeoutMs: 100_000 }).keys[0].explanation.blocked).toBe(10)
})

test("the explanation of twenty inserts with one id runs the model a bounded number of times", long, () => {
  let calls = 0
  // The searches take turns by the clock, so each call takes 5 µs on every machine.
  const clock = vi.spyOn(performance, "now").mockImplementation(() => calls / 200)
  onTestFinished(() => clock.mockRestore())
  const table = sequential([], { create: (rows, title) => (calls++, [[...rows, { title }], rows.length + 1]) })
  const history = Array.from({ length: 20 }, (_, i) => op(i, "create", `t${i}`, i, 100 + i, 1))
  expect(checkLinearizable(history, table, { timeoutMs: 100_000 }).keys[0].explanation.reason).toContain("create")
  expect(calls).toBeLessThan(400_000)
})

test("a rare dependence on the order is also found in a large state", long, () => {
  const model = sequential(
    { line: {}, catalogue: Array.from({ length: 500 }, (_, id) => ({ id })) },
    {
      join: (state, guest) => [{ ...state, line: { ...state.line, [guest]: true } }, null],
      isThird: (state, guest) => [state, Object.keys(state.line)[2] === guest]
    }
  )
  const history = [
    ...[..."abcdef"].map((guest, i) => op(i, "join", guest, i, 50 + i)),
    op(0, "isThird", "a", 99, 100, true)
  ]
  expect(checkLinearizable(history, model, { timeoutMs: Infinity, explanations: false }).verdict).toBe("ok")
})
