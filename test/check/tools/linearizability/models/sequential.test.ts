// Goal: a model from `sequential` gives the right verdict, however its functions take their arguments and treat their
// state. Method: small services, recorded in memory.
import * as fc from "fast-check"
import { runInNewContext } from "node:vm"
import { describe, expect, test } from "vitest"
import { checkLinearizable, Recorder, sequential } from "../../../../../entries/linearizability.ts"

/** Operations one after the other, each as `[op, value, output]`. */
const inTurn = (...calls) =>
  calls.map(([op, value, output], n) => ({ client: 0, op, key: "k", value, call: 2 * n, return: 2 * n + 1, output }))
const atOnce = (...calls) => inTurn(...calls).map((x, client) => ({ ...x, client, call: 0, return: 1 }))
const verdictOf = (history, model) => checkLinearizable(history, model).verdict
const reasonOf = (history, model) => checkLinearizable(history, model).keys[0].explanation.reason

describe("Equal calls", () => {
  test("are interchangeable, so a lost update among 40 takes few steps", () => {
    let steps = 0
    const counter = sequential(0, { incr: (n) => [n + 1, void steps++], read: (n) => [n, n] })
    const increments = atOnce(...Array(40).fill(["incr", null, null]))
    const read = (output) => ({ ...inTurn(["read", null, output])[0], call: 2, return: 3 })
    const options = { memoryBytes: 2 ** 20, explanations: false }
    expect(checkLinearizable([...increments, read(39)], counter, options).verdict).toBe("illegal")
    expect(checkLinearizable([...increments, read(40)], counter, options).verdict).toBe("ok")
    expect(steps).toBeLessThan(2_000)
  })

  test("are explained in few steps if their outputs differ", () => {
    const counter = sequential(0, { incr: (n) => [n + 1, n + 1] })
    const history = Array.from({ length: 80 }, (_, i) => ({
      ...inTurn(["incr", null, i < 40 ? i + 1 : i])[0],
      client: i,
      return: 1 + i
    }))
    const [{ explanation }] = checkLinearizable(history, counter, { timeoutMs: 60_000 }).keys
    expect(explanation.core).toEqual([39, 40])
  })

  test("get the verdicts of a search that treats each call alone, also with unknown outcomes", async () => {
    const ring = sequential(0, { incr: (n) => [(n + 1) % 3, n], reset: () => [0, null] })
    const plain = { name: "plain", init: 0, step: (n, x) => ring.step(n, x) }
    const call = fc.tuple(
      fc.constantFrom("incr", "incr", "reset"),
      fc.nat(6),
      fc.option(fc.nat(6), { freq: 3 }),
      fc.nat(2)
    )
    const verdicts = (await fc.sample(fc.array(call, { minLength: 4, maxLength: 7 }), { numRuns: 600 })).map(
      (calls) => {
        const history = calls.map(([op, call, time, output], client) => ({
          client,
          op,
          key: "k",
          value: null,
          call,
          ...time === null
            ? { return: null, output: null }
            : { return: call + time, output: op === "incr" ? output : null }
        }))
        const [found, expected] = [ring, plain].map((m) =>
          checkLinearizable(history, m, { explanations: false }).keys[0].verdict
        )
        expect(found).toBe(expected)
        return found
      }
    )
    expect(new Set(verdicts)).toEqual(new Set(["ok", "illegal"]))
  })

  test("let an unknown call go before a different call that has returned", () => {
    const cell = sequential(0, { set: (_, n) => [n, null], get: (n) => [n, n] })
    const [slow, lost, ...reads] = inTurn(["set", 1, null], ["set", 2, null], ["get", null, 2], ["get", null, 1])
    const history = [{ ...slow, client: 1, return: 9 }, { ...lost, client: 2, return: null }, ...reads]
    expect(verdictOf(history, cell)).toBe("ok")
  })

  test("differ for a derived model whose step looks at the client", () => {
    const model = sequential(0, { mark: (n) => [n, null] })
    const derived = { ...model, step: (n, { client }) => client === n ? n + 1 : undefined }
    expect(verdictOf(atOnce(["mark", null, null], ["mark", null, null]), derived)).toBe("ok")
  })
})

describe("The model receives the service's arguments", () => {
  const lists = [
    [],
    [null],
    [undefined],
    [[]],
    [[1, 2]],
    [1, 2],
    [undefined, null, 3],
    [{ a: { b: undefined } }],
    [new Date(5), { at: new Date(6) }],
    [{ $args: [1] }]
  ]

  test.each(lists.map((args) => [args]))("%j, also from a saved history", async (args) => {
    let received
    const program = {
      optional: (state, ...all) => [state, void (received = all)],
      required(state, _first) {
        return [state, void (received = [...arguments].slice(1))]
      }
    }
    const model = sequential(0, program)
    for (const op of Object.keys(program)) {
      const recorder = new Recorder()
      await recorder.client(model, { optional: async () => {}, required: async () => {} })[op](...args)
      received = undefined
      checkLinearizable(JSON.parse(JSON.stringify(recorder.history().operations())), model)
      expect(received).toStrictEqual(args)
    }
  })

  test("so a service that ignores its second argument is found", async () => {
    const total = sequential(0, { add: (n, a, times = 1) => [n + a * times, n + a * times] })
    const recorder = new Recorder()
    await recorder.client(total, { add: async (a) => a }).add(2, 3)
    expect(reasonOf(recorder.history(), total)).toBe("client 0's add(2, 3) returned 2, but the model returns 6")
  })

  test("and a history has the plain value of a usual call", async () => {
    const cell = sequential(1, { write: (_, value) => [value, null], read: (value) => [value, value] })
    const recorder = new Recorder()
    const client = recorder.client(cell, { write: async () => {}, read: async () => null })
    for (const value of [[1, 2], null]) await client.write(value)
    await client.read()
    expect(recorder.history().operations().map(({ value }) => value)).toEqual([[1, 2], null, null])
    expect(verdictOf(recorder.history(), cell)).toBe("ok")
  })
})

describe("A function that changes its state in place", () => {
  const byText = (text) => ({ equal: (a, b) => text(a) === text(b), hash: text })
  const pushes = (list) => [...atOnce(["push", 1, null], ["push", 2, null]), {
    ...inTurn(["list", null, list])[0],
    call: 2,
    return: 3
  }]

  test.each([
    ["an array", () => [], (s, n) => s.push(n), (s) => s],
    ["a nested object", () => ({ a: { text: "" } }), (s, n) => s.a.text += n, (s) => Array.from(s.a.text, Number)],
    ["a Set", () => new Set(), (s, n) => s.add(n), (s) => [...s]],
    ["an array in a Map", () => new Map([["a", []]]), (s, n) => s.get("a").push(n), (s) => s.get("a")],
    ["the order of a Map", () => new Map([[1], [2]]), (s, n) => s.delete(n) && s.set(n), (s) => [...s.keys()]],
    ["a typed array", () => new Uint8Array(2), (s, n) => s[s.indexOf(0)] = n, (s) => [...s]],
    ["a Date", () => new Date(0), (s, n) => s.setTime(10 * s + n), (s) => Array.from(String(+s), Number)],
    ["a Map of another realm", () => runInNewContext("new Map()"), (s, n) => s.set(n), (s) => [...s.keys()]]
  ])("gets the right verdicts with %s", (_, init, push, list) => {
    const model = sequential(init(), {
      push: (state, n) => [state, void push(state, n)],
      list: (state) => [state, list(state)]
    }, byText((state) => list(state).join()))
    expect([[1, 2], [2, 1], [1]].map((output) => verdictOf(pushes(output), model))).toEqual(["ok", "ok", "illegal"])
    expect(list(model.init)).toEqual(list(init()))
  })

  test("may change its argument too", () => {
    const model = sequential(0, { last: (state, list) => [state, list.pop()] })
    expect(verdictOf(inTurn(["last", [1, 2], 2], ["last", [1, 2], 2]), model)).toBe("ok")
  })

  class List {
    #items
    constructor(items) {
      this.#items = items
    }
    get items() {
      return this.#items
    }
  }
  const ofList = (push) =>
    sequential(
      { list: new List([]) },
      { push: ({ list }, n) => [{ list: push(list, n) }, null], list: (state) => [state, state.list.items] },
      byText(({ list }) => list.items.join())
    )

  test("is refused if it changes an instance of a class, which a pure function may use", () => {
    const pure = ofList((list, n) => new List([...list.items, n]))
    expect([[2, 1], [1]].map((output) => verdictOf(pushes(output), pure))).toEqual(["ok", "illegal"])
    const impure = ofList((list, n) => list.items.push(n) && new List([...list.items]))
    expect(() => verdictOf(pushes([2, 1]), impure)).toThrow("push of model sequential changes an instance of a class")
  })
})

describe("A state", () => {
  test("keeps its identity for a pure function", () => {
    const [free, held] = [{ name: "free" }, { name: "held" }]
    const lock = sequential(free, { acquire: (state) => [held, state === free] })
    expect(verdictOf(inTurn(["acquire", null, true], ["acquire", null, false]), lock)).toBe("ok")
  })

  test("may have an undefined field, which differs from a missing one", () => {
    const keys = sequential({}, { add: (s, key) => [{ ...s, [key]: undefined }, Object.keys(s).length] })
    expect(verdictOf(inTurn(["add", "a", 0], ["add", "b", 1]), keys)).toBe("ok")
  })

  test("may come from another realm, as under jest, and so may a value", () => {
    const [init, push, empty] = runInNewContext("[{ items: [] }, (s, x) => [{ items: [...s.items, x] }, s.items], {}]")
    expect(verdictOf(inTurn(["push", empty, []], ["push", 1, [empty]]), sequential(init, { push }))).toBe("ok")
  })

  test("needs equal and hash if it is an instance of a class", () => {
    class Account {
      balance = 0
    }
    expect(() => sequential(new Account(), {})).toThrow("is not JSON")
  })
})

describe("A wrong output", () => {
  const cell = sequential("", { put: (_, value) => [value, null], get: (value) => [value, value] })

  test("is printed beside the model's", () => {
    expect(reasonOf(inTurn(["put", "a", "OK"]), cell))
      .toBe(`client 0's put("a") returned "OK", but the model returns null`)
    expect(reasonOf(inTurn(["put", "a", null], ["get", null, ["a"]]), cell))
      .toBe(`client 0's get() returned ["a"], but the model returns "a"`)
  })

  test("is compared with one order if calls overlap", () => {
    expect(reasonOf(atOnce(["put", "a", "OK"], ["put", "b", "OK"]), cell))
      .toMatch(/returned "OK", but the model returns null in one of the longest valid orders$/)
  })
})
