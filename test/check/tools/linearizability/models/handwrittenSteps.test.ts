// Goal: no verdict rests on a `step` that changes its state, or on an order of keys that the checker chose.
import { isDeepStrictEqual } from "node:util"
import { describe, expect, test } from "vitest"
import { checkLinearizable, History, OnlineChecker } from "../../../../../entries/linearizability.ts"
import { refute } from "../refute.ts"
import { entries, serial, timed } from "./entries.ts"

const REFUSAL = "the step of model mine changes a state in place"

const returns = (x, output, state) => x.return === null || isDeepStrictEqual(x.output, output) ? state : undefined

const jobs = (copy, options = {}) => ({
  name: "mine",
  init: { items: [] },
  step: (state, x) => {
    const next = copy(state)
    return x.op === "push" ? (next.items.push(x.value), next) : returns(x, next.items.shift() ?? null, next)
  },
  ...options
})
const shallow = (state) => ({ ...state })
const overlapping = timed(
  [1, "push", 1, null, 0, 5],
  [2, "push", 2, null, 1, 6],
  [1, "pop", null, 2, 7, 8],
  [1, "pop", null, 1, 9, 10]
)

const listing = {
  name: "mine",
  init: {},
  step: (state, x) => {
    if (x.op === "add") return { ...state, [x.value]: true }
    if (x.op === "count") return returns(x, Object.keys(state).length, state)
    if (x.op === "list") return returns(x, Object.keys(state), state)
    return Object.fromEntries(Object.entries(state).filter(([key]) => key !== x.value))
  }
}
const moved = (output) =>
  serial(["add", "a", null], ["add", "b", null], ["del", "a", null], ["add", "a", null], ["list", null, output])

describe.each(Object.entries(entries))("%s", (_, verdictOn) => {
  test.each([
    ["no options", {}],
    ["equal and hash", { equal: isDeepStrictEqual, hash: JSON.stringify }],
    ["a hash that misses the change", { equal: isDeepStrictEqual, hash: () => 0 }]
  ])("refuses a shallow copy, with %s", (_, options) => {
    expect(() => verdictOn(overlapping, jobs(shallow, options))).toThrow(REFUSAL)
  })

  test("accepts a deep copy", () => {
    expect(verdictOn(overlapping, jobs(structuredClone))).toBe("ok")
  })

  test("refuses a single change late in a history, in a step that allows nothing", () => {
    const step = (state, x) => {
      if (state.n === 1001) state.n = 0
      return returns(x, state.n, { n: state.n + 1 })
    }
    const history = serial(...Array.from({ length: 1002 }, (_, n) => ["next", null, n]))
    expect(() => verdictOn(history, { name: "mine", init: { n: 0 }, step })).toThrow(REFUSAL)
  })

  // Only a late lock changes its state. The unlock undoes that change, so the states end as they began.
  test.each([["passing", true], ["failing", false]])(
    "refuses a rare change that is undone, in a %s history",
    (_, seen) => {
      const step = (state, x) => {
        if (x.op === "next") return { ...state, n: state.n + 1 }
        if (x.op === "held") return returns(x, state.lock.isHeld, state)
        if (state.n < 1000) return { ...state, lock: { isHeld: x.value } }
        state.lock.isHeld = x.value
        return state
      }
      const counting = Array.from({ length: 1000 }, () => ["next", null, null])
      const history = serial(...counting, ["set", true, null], ["held", null, seen], ["set", false, null])
      const model = { name: "mine", init: { n: 0, lock: { isHeld: false } }, step }
      expect(() => verdictOn(history, model)).toThrow(REFUSAL)
    }
  )

  test("refuses a change to a private field, which the hash shows", () => {
    class Count {
      #n = 0
      next = () => this.#n++
      hash = () => this.#n
    }
    const step = (state, x) => returns(x, state.count.next(), { ...state })
    const model = { name: "mine", init: { count: new Count() }, step, hash: (s) => s.count.hash(), equal: () => true }
    expect(() => verdictOn(serial(["next", null, 0], ["next", null, 1]), model)).toThrow(REFUSAL)
  })

  test("judges a step that lists the keys of its state", () => {
    expect([verdictOn(moved(["b", "a"]), listing), verdictOn(moved(["a", "b"]), listing)]).toEqual(["ok", "illegal"])
  })

  test("judges a model that is an instance with private fields", () => {
    class Listing {
      #model = listing
      name = "mine"
      init = {}
      step(state, x) {
        return this.#model.step(state, x)
      }
    }
    const verdicts = [["b", "a"], ["a", "b"]].map((keys) => verdictOn(moved(keys), new Listing()))
    expect(verdicts).toEqual(["ok", "illegal"])
  })
})

describe("a state with parts of every kind", () => {
  const verdictWith = (change) => {
    const init = {
      rows: [[1], [2, NaN]],
      record: { a: 1, b: undefined },
      map: new Map([["a", { n: 1 }]]),
      set: new Set([1]),
      bytes: new Uint8Array(1),
      date: new Date(0)
    }
    const step = (state, x) => (x.op === "change" && change(state), state)
    const model = { name: "mine", init, step, equal: isDeepStrictEqual, hash: () => 0 }
    return entries.checkLinearizable(serial(["keep", null, null], ["change", null, null]), model)
  }

  test("passes if the step keeps it", () => {
    expect(verdictWith(() => {})).toBe("ok")
  })

  test.each([
    ["removes the last item", (state) => state.rows[1].pop()],
    ["moves an item to the previous array", (state) => state.rows[0].push(state.rows[1].shift())],
    ["deletes an undefined field", (state) => delete state.record.b],
    ["adds a field", (state) => state.record.c = 1],
    ["changes a value in a Map", (state) => state.map.get("a").n++],
    ["adds to a Set", (state) => state.set.add(2)],
    ["writes a byte", (state) => state.bytes[0]++],
    ["sets a Date", (state) => state.date.setTime(1)]
  ])("is refused if the step %s", (_, change) => {
    expect(() => verdictWith(change)).toThrow(REFUSAL)
  })
})

test("online, a change to the initial state causes no violation on another key", () => {
  const push = (state, x) => (state.items.push(x.value), { ...state })
  const step = (state, x) => x.op === "push" ? push(state, x) : returns(x, state.items.length, state)
  const checker = new OnlineChecker({ name: "mine", init: { items: [] }, step })
  for (const x of serial(["push", 1, null], ["size", null, 0])) {
    const ticket = checker.invoke({ ...x, key: x.op }, x.call)
    expect(() => checker.complete(ticket, x.return, x.output)).toThrow(REFUSAL)
  }
  expect(() => checker.result()).toThrow(REFUSAL)
})

test("ten concurrent inserts and a wrong count are illegal", () => {
  const inserts = Array.from({ length: 10 }, (_, n) => [n, "add", `k${n}`, null, 0, 5])
  expect(entries.checkLinearizable(timed(...inserts, [0, "count", null, 9, 10, 15]), listing)).toBe("illegal")
})

describe("a step that compares JSON texts", () => {
  const byText = (saved) => ({
    name: "mine",
    init: null,
    step: (state, x) => {
      if (x.op === "save") return saved(x.value)
      return x.return === null || JSON.stringify(x.output) === JSON.stringify(state) ? state : undefined
    }
  })
  const [asGiven, idFirst] = [byText((value) => value), byText(({ id, name }) => ({ id, name }))]
  const profile = (id) => History.of(serial(["save", { name: "a", id: 1 }, null], ["load", null, { id, name: "a" }]))

  test.each([["in the service's order", idFirst], ["in the order of the call", asGiven]])("%s", (_, model) => {
    const { keys: [{ witness }], verdict } = checkLinearizable(profile(1), model)
    expect([verdict, refute(witness, profile(1), model)]).toEqual(["ok", undefined])
    const faulty = serial(...profile(1).operations().map((x) => [x.op, x.value, x.output]), ["load", null, { id: 2 }])
    expect(checkLinearizable(faulty, model).keys).toMatchObject([{ verdict: "illegal", explanation: { blocked: 2 } }])
  })

  test.for(Object.keys(entries))("gets the recorded order in %s", (entry) => {
    expect([1, 2].map((id) => entries[entry](profile(id).operations(), idFirst))).toEqual(["ok", "illegal"])
  })

  test("gets the recorded order also from one key, and from a saved history", () => {
    for (const history of [profile(1).onKey("k"), profile(1).operations()])
      expect(checkLinearizable(history, idFirst).verdict).toBe("ok")
  })
})
