// Goal: a custom model with a bug is refused with the reason. Method: a register with each kind of bug, on a legal and
// an illegal history; and correct models that resemble these bugs.
import { describe, expect, test } from "vitest"
import { checkLinearizable, checkSequential } from "../../../../../entries/linearizability.ts"
import type { Json, Model, Operation } from "../../../../../entries/linearizability.ts"
import { reportOn } from "../../../../../check/tools/linearizability/files/reportOn.ts"
import { History } from "../../../../../check/tools/linearizability/history/History.ts"

type Call = readonly [op: string, value: Json, output: Json, client?: number]
type Step = (state: any, x: Operation) => unknown

const inTurn = (...calls: ReadonlyArray<Call>): ReadonlyArray<Operation> =>
  calls.map(([op, value, output, client = 0], i) => ({
    client,
    op,
    key: "x",
    value,
    call: 2 * i,
    return: 2 * i + 1,
    output
  }))

const right = inTurn(["write", 1, null], ["write", 2, null], ["read", null, 2])
const wrong = inTurn(["write", 1, null], ["write", 2, null], ["read", null, 1])

const own = (step: Step, more: Partial<Model> = {}): Model => ({
  name: "mine",
  init: 0,
  step: step as Model["step"],
  ...more
})

const verdict = (history: ReadonlyArray<Operation>, model: Model): string => {
  try {
    return checkLinearizable(history, model).verdict
  } catch (error) {
    return (error as Error).message
  }
}

const isAllowed: Step = (state, x) => x.return === null || x.output === state
const step: Step = (state, x) => (x.op === "write" ? x.value : isAllowed(state, x) ? state : undefined)
/** What a read answers here where it isn't allowed. */
const saying = (no: unknown): Step => (state, x) => step(state, x) ?? no

describe("a model is refused", () => {
  let asked = 0
  test.each<readonly [mistake: string, reason: RegExp, model: Model]>([
    [
      "that says no by null",
      /^the step of model mine answers null where an operation isn't allowed/,
      own(saying(null))
    ],
    ["that rejects by returning false", /answers false where an operation isn't allowed/, own(saying(false))],
    ["that rejects by returning null, which is also a state", /answers null where/, own(saying(null), { init: null })],
    [
      "that answers whether, and no state",
      /answers false where/,
      own((state, x) => x.op === "write" || isAllowed(state, x))
    ],
    [
      "that answers as Porcupine's",
      /answers \[allowed, state\]/,
      own((state, x) => [x.op === "write" || isAllowed(state, x), state])
    ],
    [
      "that says no by an exception",
      /throws at read\(\) -> \d \(no\): where an operation isn't allowed/,
      own((state, x) => {
        const after = step(state, x)
        if (after === undefined) throw new Error("no")
        return after
      })
    ],
    ["that is asynchronous", /is asynchronous/, own(async (state, x) => step(state, x))],
    ["that returns nothing", /allows nothing in any state/, own(() => undefined)],
    [
      "that answers by chance",
      /answers differently to read\(\) -> \d at another time/,
      own((state, x) => (x.op === "write" ? x.value : asked++ % 2 === 0 ? state : undefined))
    ],
    [
      "that looks at the clock",
      /answers differently to read\(\) -> \d at another time/,
      own((state, x) => (x.op === "write" ? x.value : x.call < 1000 ? state : undefined))
    ],
    [
      "that changes its states",
      /changes a state in place/,
      own(({ of }, x) => {
        if (x.op === "write") of.value = x.value
        return step(of.value, x) === undefined ? undefined : { of }
      }, { init: { of: { value: 0 } } })
    ],
    ["whose reads write", /^reads of model mine is true of write\(1\)/, own(step, { reads: () => true })],
    [
      "whose overwrites don't",
      /^overwrites of model mine is true of read\(\) -> \d/,
      own(step, { overwrites: () => true })
    ],
    ["whose calls aren't alike", /^alike of model mine says the same of write/, own(step, { alike: ({ op }) => op })],
    [
      "whose states aren't equal",
      /^equal of model mine takes two states for one/,
      own(step, { equal: () => true, hash: () => 0 })
    ],
    [
      "whose objects have no names",
      /^partition of model mine must answer a string, and answers undefined/,
      own(step, { partition: () => undefined as unknown as string })
    ],
    [
      "whose operations have no shapes",
      /^operations.read of model mine needs value and output/,
      own(step, { operations: { read: {} } } as unknown as Partial<Model>)
    ]
  ])("%s", (_, reason, model) => {
    for (const history of [right, wrong]) expect(verdict(history, model)).toMatch(reason)
    expect(() => checkSequential(right, model)).toThrow(reason)
  })

  test("that is a lock, and rejects an acquire by returning null, its free state", () => {
    const taken = inTurn(["acquire", null, true, 1], ["acquire", null, true, 2], ["release", null, true, 1])
    const lock = (no: null | undefined) =>
      own((holder, x) => (x.op === "release" ? (holder === x.client ? null : no) : holder === null ? x.client : no), {
        init: null
      })
    expect(verdict(taken, lock(null))).toMatch(/answers null where/)
    expect(verdict(taken, lock(undefined))).toBe("illegal")
  })
})

describe("a correct model is accepted", () => {
  const absent = (x: Operation, state: Json) => x.output === (state !== null)
  test.each<readonly [what: string, model: Model, more: ReadonlyArray<Call>]>([
    ["whose states are null now and then", own(step), [["write", null, null], ["read", null, null]]],
    ["that deletes", own((state, x) => (x.op === "delete" ? (absent(x, state) ? null : undefined) : step(state, x))), [
      ["delete", null, true],
      ["read", null, null]
    ]],
    [
      "that believes a delete",
      own((state, x) => (x.op === "delete" ? (x.output === false ? state : null) : step(state, x))),
      [["delete", null, true], ["read", null, null]]
    ],
    ["whose states are true and false", own(step), [
      ["write", false, null],
      ["read", null, false],
      ["write", true, null]
    ]],
    [
      "whose compare-and-sets may fail for no reason",
      own((state, x) => {
        if (x.op !== "cas") return step(state, x)
        const [from, to] = x.value as readonly [Json, Json]
        return x.output === true ? (state === from ? to : undefined) : state
      }),
      [["cas", [2, null], false], ["cas", [2, null], true], ["read", null, null]]
    ],
    ["whose answers make the state", own((state, x) => (x.op === "next" ? x.output : step(state, x))), [
      ["next", null, 7],
      ["read", null, 7]
    ]],
    [
      "whose states are large",
      own((state, x) => {
        const after = step(state[0], x)
        return after === undefined ? undefined : [after, ...state.slice(1)]
      }, { init: Array.from({ length: 20_000 }, () => 0) }),
      []
    ],
    [
      "whose states are Maps",
      own((state, x) => {
        const after = step(state.get("x"), x)
        return after === undefined ? undefined : new Map([["x", after]])
      }, {
        init: new Map([["x", 0]]),
        equal: (a, b) => a.get("x") === b.get("x"),
        hash: (map) => String(map.get("x"))
      }),
      []
    ]
  ])("%s", (_, model, more) => {
    const calls = (read: Json): ReadonlyArray<Call> => [["write", 1, null], ["write", 2, null], ["read", null, read]]
    expect(verdict(inTurn(...calls(2), ...more), model)).toBe("ok")
    expect(verdict(inTurn(...calls(1), ...more), model)).toBe("illegal")
  })
})

test("a model that allows every output makes an order undecided", () => {
  const found = { promise: "linearizability", verdict: "ok", keys: 1, bad: [], undecided: [] } as const
  const reportFor = (model) => reportOn(found, { entrance: "verify", history: History.of(wrong), model }).report
  expect(reportFor(own((state, x) => (x.op === "write" ? x.value : state)))).toMatchObject({
    verdict: "unknown",
    nothing: "model mine allows whatever is answered: does its step look at the output?"
  })
  expect(reportFor(own(step))).toEqual(found)
})
