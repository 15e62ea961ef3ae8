// Goal: a reason names the injected fault, and claims nothing false. Method: examples, and a simulated store with one
// fault, whose true order of events is known.
import { describe, expect, test } from "vitest"
import { decideLinearizability } from "../../../../../check/tools/linearizability/check/check.ts"
import type { Operation } from "../../../../../check/tools/linearizability/history/History.ts"
import type { Model } from "../../../../../check/tools/linearizability/history/Model.ts"
import type { Json } from "../../../../../check/tools/linearizability/history/Texts.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"

type Call = readonly [op: string, value: Json, output?: Json, changes?: Partial<Operation>]

const reasonOf = (model: Model, history: ReadonlyArray<Operation>): string | undefined => {
  const [key] = decideLinearizability(history, model, { timeoutMs: Infinity }).keys
  return key!.verdict === "illegal" ? key!.explanation!.reason : undefined
}

/** Operation `n` is of client `n`. By default, the operations follow each other. */
const historyOf = (calls: ReadonlyArray<Call>): ReadonlyArray<Operation> =>
  calls.map(([op, value, output = null, changes], n) => (
    { client: n, op, key: "k", value, output, call: 10 * n, return: 10 * n + 5, ...changes }
  ))

const long = { call: 0, return: 99 }
const unknown = { return: null }
const append = (value: string, changes: Partial<Operation> = {}): Call => ["append", value, null, changes]
const get = (output: Json, changes: Partial<Operation> = {}): Call => ["get", null, output, changes]

test.each<readonly [string, ReadonlyArray<Call>, string]>([
  [
    "kv",
    [["put", "a"], append("b"), append("c"), get("ac")],
    `a lost write: client 3's get() returned "ac", which lacks "b", although client 1's append("b") had completed before the read began`
  ],
  [
    "kv",
    [append("a"), get("a"), append("b"), get("b")],
    `a lost write: client 3's get() returned "b", which lacks "a"`
  ],
  [
    "kv",
    [["put", "a"], ["put", "b"], append("c"), get("ac")],
    `a lost write: client 3's get() returned "ac", which lacks "b"`
  ],
  [
    "kv",
    [append("a", unknown), get("a"), append("b"), get("b")],
    `although client 1's get() -> "a" had seen client 0's append("a")`
  ],
  ["kv", [["put", "a", null, long], get("a"), append("b"), append("c"), get("ac")], "a lost write: client 4's get()"],
  ["kv", [append("a"), append("b"), get("a"), append("c"), get("ac")], `a lost write: client 2's get() returned "a"`],
  ["kv", [append("a"), append("b"), get("a"), append("c"), get("abc")], `a stale read: client 2's get()`],
  ["kv", [append("a"), append("b"), get("b"), get("ba")], `^client 2's get() returned "b", which lacks "a"`],
  [
    "kv",
    [append("a"), append("b"), append("a"), get("ba")],
    `has "a" only once, although 2 writes of it had completed`
  ],
  [
    "kv",
    [append("a"), append("b"), get("aba")],
    `a write took effect twice: client 2's get() returned "aba", which has "a" twice, although only client 0's append("a") had added it`
  ],
  [
    "kv",
    [append("a"), append("a", { ...unknown, applied: false }), get("aa")],
    `^client 2's get() returned "aa", but the state was "a"`
  ],
  ["kv", [["put", "a"], append("b"), get("aab")], `^client 2's get() returned "aab", but the state was "ab"`],
  [
    "kv",
    [append("a"), append("b"), append("ab"), get("abb")],
    `^client 3's get() returned "abb", but the state was "abab"`
  ],
  [
    "kv",
    [append("a", long), append("b", long), get("ab"), get("ba")],
    `two reads disagree on the order of client 1's append("b") and client 0's append("a"): client 3's get() returned "ba", unlike client 2's get() -> "ab"`
  ],
  [
    "kv",
    [append("a"), append("b"), get("ba")],
    `writes out of order: client 2's get() returned "ba", although client 0's append("a") had`
  ],
  ["kv", [append("a"), get("az")], `client 1's get() returned "az", but nobody wrote its part "z"`],
  ["register", [["write", 1], ["read", null, 2]], "client 1's read() returned 2, which nobody wrote"],
  ["register", [["read", null, 2], ["write", 2]], "which nobody had written: client 1's write(2) began later"],
  ["register", [["write", 2, null, { ...unknown, applied: false }], ["read", null, 2]], "client 0's write(2) failed"],
  [
    "cas",
    [["write", 1], ["cas", [1, 2], true], ["cas", [1, 3], true]],
    "^client 2's cas(1, 3) returned true, but the state was 2"
  ],
  ["set", [["add", 1], ["add", 2], ["read", null, [2]]], "a lost write: client 2's read() returned [2], which lacks 1"],
  [
    "set",
    [["add", 1, null, long], ["add", 2, null, long], ["read", null, [1], long], ["read", null, [2], long]],
    "two reads disagree"
  ],
  [
    "queue",
    [["enq", 1], ["deq", null, 1], ["deq", null, 1]],
    "a duplicate: client 2's deq() returned 1, as did client 1's deq() -> 1"
  ],
  [
    "queue",
    [["enq", 1], ["enq", 2], ["deq", null, 2], ["deq", null, 1]],
    "^client 2's deq() returned 2, although client 0's enq(1) had completed before"
  ],
  [
    "queue",
    [["enq", 1], ["enq", 2], ["deq", null, 2], ["deq", null, null]],
    "a lost write: client 2's deq() returned 2"
  ],
  [
    "queue",
    [["enq", 1], ["deq", null, null]],
    "^client 1's deq() returned null, although client 0's enq(1) had completed"
  ]
])("%s %j is worded as: %s", (name, calls, expected) => {
  expect(`^${reasonOf(models[name]!, historyOf(calls))}`).toContain(expected)
})

test("the operations of a custom model prove no cause by their names", () => {
  const { init, step } = models["kv"]!
  const custom: Model = { name: "custom", init, step: (state, x) => step(state, x) }
  expect(reasonOf(custom, historyOf([append("a"), append("b"), get("b")])))
    .toBe(`client 2's get() returned "b", but the state was "ab"`)
})

const names = {
  lost: "a lost write",
  twice: "a write took effect twice",
  stale: "a stale read",
  swapped: "two reads disagree",
  invented: "nobody wrote"
} as const
type Fault = keyof typeof names

interface Workload {
  /** The maximum distance of a call and a return from the effect. Effects are 10 apart. */
  readonly spread: number
  /** The number of different values. */
  readonly values: number
  /** The percentage of updates that clear the key, and of those whose outcome is unknown. */
  readonly rare: number
}

/** Appends to a key, or adds to a set. The fault hits one operation in the middle, which is returned too. */
const simulate = (random: Random, name: string, fault: Fault, { rare, spread, values }: Workload) => {
  const history: Array<Operation> = []
  const states: Array<ReadonlyArray<string>> = [[]]
  const isText = name === "kv"
  const isReadFault = fault !== "lost" && fault !== "twice"
  const faulty = 5 + random.below(4)
  for (let n = 0; n < 14; n++) {
    const times = { call: 1000 + 10 * n - random.below(spread), return: 1000 + 10 * n + random.below(spread) }
    const x = { client: n, key: "k", value: null, output: null, ...times }
    const state = states.at(-1)!
    if (n === faulty ? isReadFault : n === 13 || (n > 1 && n < 12 && random.percent(45))) {
      const wrong = {
        stale: states.at(-2)!,
        swapped: [...state.slice(0, -2), ...state.slice(-2).reverse()],
        invented: state.toSpliced(random.below(state.length + 1), 0, "?")
      }
      const seen = n === faulty ? wrong[fault as keyof typeof wrong] : state
      history.push(
        isText ? { ...x, op: "get", output: seen.join("") || null } : { ...x, op: "read", output: [...new Set(seen)] }
      )
    } else if (n !== faulty && n > 1 && random.percent(rare)) {
      const value = state[0] ?? "<0>"
      history.push(isText ? { ...x, op: "delete" } : { ...x, op: "remove", value })
      states.push(isText ? [] : state.filter((other) => other !== value))
    } else {
      const value = `<${values === Infinity ? n : random.below(values)}>`
      history.push({ ...x, op: isText ? "append" : "add", value, ...random.percent(rare) && unknown })
      states.push([...state, ...n !== faulty ? [value] : fault === "twice" ? [value, value] : []])
    }
  }
  return { history, culprit: history[faulty]! }
}

describe.each<readonly [string, Fault]>([
  ...(Object.keys(names) as ReadonlyArray<Fault>).map((fault) => ["kv", fault] as const),
  ["set", "lost"],
  ["set", "stale"],
  ["set", "invented"]
])("model %s with the fault %s", (name, fault) => {
  test.each<readonly [string, Workload]>([
    ["sequential", { spread: 4, values: Infinity, rare: 0 }],
    ["concurrent", { spread: 30, values: Infinity, rare: 0 }],
    ["repeated values", { spread: 15, values: 3, rare: 0 }],
    ["removals and timeouts", { spread: 15, values: 6, rare: 15 }]
  ])("%s", (kind, workload) => {
    const random = new Random(5)
    const counts = { illegal: 0, named: 0 }
    for (let round = 0; round < 30; round++) {
      const { culprit, history } = simulate(random, name, fault, workload)
      const reason = reasonOf(models[name]!, history)
      if (reason === undefined) continue
      const context = `${reason} in ${JSON.stringify(history)}`
      const named = (Object.keys(names) as ReadonlyArray<Fault>).find((other) => reason.includes(names[other]))
      const isReordered = reason.startsWith("writes out of order")
      counts.illegal++
      if (named === fault || (isReordered && fault === "swapped")) counts.named++
      if (isReordered && fault !== "swapped") expect(workload.values, context).not.toBe(Infinity)
      // A stale read is defined by the history alone, and staleRead.test.ts compares that claim with brute force.
      if (named !== undefined && named !== "stale") expect(named, context).toBe(fault)
      if (named === "lost" || named === "twice")
        expect(reason, context).toMatch(new RegExp(`(lacks|has) "${culprit.value as string}"`))
      const [, write] = /although client (\d+)'s \S+ had completed before the read began/.exec(reason) ?? []
      const read = history[Number(/client (\d+)'s (get|read)\(\) returned/.exec(reason)![1])]!
      if (write !== undefined) expect(history[Number(write)]!.return ?? Infinity, context).toBeLessThan(read.call)
    }
    expect(counts.illegal).toBeGreaterThan(0)
    if (kind === "sequential") expect(counts.named).toBe(counts.illegal)
    if (kind === "concurrent") expect(counts.named).toBeGreaterThan(counts.illegal / 2)
  })
})

/** The states after all valid orders of `left`, by brute force. An order may omit operations of unknown outcome. */
const statesAfter = (model: Model, left: ReadonlyArray<Operation>, state: string): ReadonlyArray<string> => [
  ...left.every((x) => x.return === null) ? [state] : [],
  ...left.flatMap((x) => {
    const after = left.some((y) => (y.return ?? Infinity) < x.call) ? undefined : model.step(state, x) as string
    return after === undefined ? [] : statesAfter(model, left.filter((y) => y !== x), after)
  })
]

test("a reason lists the states that brute force finds, also for updates that overlap", () => {
  const [model, random] = [models["cas"]!, new Random(7)]
  let listed = 0
  for (let round = 0; round < 200; round++) {
    const history = historyOf(Array.from({ length: 5 }, (_, n): Call => {
      const [from, to, times] = [random.below(3), random.below(3), { return: 10 * (n + random.below(3)) + n + 1 }]
      return random.percent(50) ? ["write", to, null, times] : ["cas", [from, to], random.percent(70), times]
    }))
    const [, client, states] =
      /^client (\d).* the state was ((?:\w+ or )*\w+)(?: when|$)/.exec(reasonOf(model, history) ?? "") ?? []
    if (states === undefined) continue
    listed++
    const blocked = history[Number(client)]!
    const before = history.filter((x) => x !== blocked && x.call < blocked.return!)
      .map((x) => (x.return! < blocked.return! ? x : { ...x, return: null, output: null }))
    expect(new Set(states.split(" or ")), JSON.stringify(history)).toEqual(new Set(statesAfter(model, before, "null")))
  }
  expect(listed).toBeGreaterThan(50)
})
