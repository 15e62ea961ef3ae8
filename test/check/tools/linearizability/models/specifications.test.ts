// Goal: each built-in model means what the manual says, also for calls without a reply. Method: on random histories, each
// checker's verdict equals that of a brute force over an independent specification.
import { describe, expect, test } from "vitest"
import {
  beginningWith,
  checkLinearizable,
  checkSequential,
  OnlineChecker,
  OnlineFeed
} from "../../../../../entries/linearizability.ts"
import { models } from "../../../../../check/tools/linearizability/models/index.ts"
import type { Model } from "../../../../../entries/linearizability.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { long } from "../../../../support/long.ts"
import { seed } from "../../../../support/seed.ts"
import { sized } from "../../../../support/tier.ts"
import { specifications } from "./specifications.ts"
import {
  altered,
  bruteForce,
  correctHistory,
  inClientOrder,
  inRealTime,
  operationOf,
  statesAfter
} from "./specifiedHistories.ts"
import type { Call, Hidden } from "./specifiedHistories.ts"

const HISTORIES = sized(300, 5000)

/** With the default memory, eight enqueues can leave a queue undecided. */
const UNLIMITED = { memoryBytes: Infinity, timeoutMs: Infinity }

const feedVerdict = (history: ReadonlyArray<Call>, model: Model) => {
  const checker = new OnlineChecker(model, UNLIMITED)
  const feed = new OnlineFeed(checker)
  for (const call of history) feed.add(operationOf(call))
  feed.end()
  return checker.result().verdict
}

/** The checker remembers few events, so that it also discards its past. */
const onlineVerdict = (history: ReadonlyArray<Call>, model: Model) => {
  const checker = new OnlineChecker(model, { ...UNLIMITED, remembered: 6 })
  const tickets = new Map<Call, number>()
  const events = history.flatMap((call) => [{ call, time: call.start }, { call, time: call.end }])
  for (const { call, time } of events.sort((a, b) => a.time - b.time)) {
    const { client, hidden, op, output, start, value } = call
    if (time === start) tickets.set(call, checker.invoke({ client, op, key: "k", value }, time))
    const ticket = tickets.get(call)!
    if (time === start && hidden === "timeout") checker.unknown(ticket)
    if (time !== start && hidden !== "timeout") checker.complete(ticket, time, ...hidden ? [] : [output])
  }
  return checker.result().verdict
}

/** The online checker refuses such an acquire of `fenced-lock`. */
const losesToken = (history: ReadonlyArray<Call>) =>
  history.some(({ hidden, op }) => op === "acquire" && hidden === "completed")

test("each built-in model has a specification that calls all of its operations", () => {
  const called = Object.entries(specifications).map(([name, { calls }]) => [name, new Set(calls(1).map(([op]) => op))])
  expect(called).toEqual(Object.entries(models).map(([name, model]) => [name, new Set(Object.keys(model.operations!))]))
})

test.for([[1, 7, "ok"], [1, 8, "unknown"], [12, 2, "ok"], [13, 2, "unknown"]])(
  "with the default memory, %i rounds of %i overlapping enqueues are %s online, as the manual says",
  ([rounds, width, verdict]) => {
    const checker = new OnlineChecker(models["queue"], { timeoutMs: Infinity })
    for (let round = 0; round < rounds; round++) {
      const enqueue = (_, client) =>
        checker.invoke({ client, op: "enq", key: "k", value: width * round + client }, round)
      for (const ticket of Array.from({ length: width }, enqueue)) checker.complete(ticket, round, null)
    }
    expect(checker.result().verdict).toBe(verdict)
  }
)

/** Each model, and each that takes an initial value once more with one. */
const variants = Object.entries(models).flatMap(([name, model]) => {
  const specification = specifications[name]!
  if (model.from === undefined) return [{ name, model, specification }]
  const [value, state] = specification.begun!
  const begun = { model: beginningWith(model, value)!, specification: { ...specification, initial: [state] } }
  return [{ name, model, specification }, { name: `${name} from ${JSON.stringify(value)}`, ...begun }]
})

describe.for(variants)("$name agrees with its specification", ({ model, name, specification }) => {
  /** Yields histories with their verdicts. Both verdicts must occur with each way of hiding a reply. */
  function* cases(ways: ReadonlyArray<Hidden>) {
    const random = new Random(seed)
    const met = new Set<string>()
    for (let count = 0; count < HISTORIES;) {
      const correct = correctHistory(specification, random, ways)
      const history = count % 3 === 0 ? correct : altered(correct, correctHistory(specification, random, ways), random)
      if (name === "fenced-lock" && losesToken(history)) continue
      count++
      const verdict = bruteForce(specification, history, inRealTime)
      if (history === correct) expect(verdict).toBe("ok")
      for (const { hidden } of history) if (hidden) met.add(`${hidden} ${verdict}`)
      yield { history, verdict, text: JSON.stringify(history) }
    }
    expect(met.size).toBe(2 * ways.length)
  }

  test("offline, through a feed, and for sequential consistency", long, () => {
    for (const { history, text, verdict } of cases(["timeout", "applied"])) {
      const operations = history.map(operationOf)
      const offline = checkLinearizable(operations, model).keys[0]!
      expect({
        offline: offline.verdict,
        feed: feedVerdict(history, model),
        sequential: checkSequential(operations, model).verdict
      }, text).toEqual({
        offline: verdict,
        feed: verdict,
        sequential: bruteForce(specification, history, inClientOrder)
      })
      if (offline.verdict !== "ok") continue
      const witness = Array.from(offline.witness, (row) => history[row]!)
      const last = witness.reduce((states, call) => statesAfter(specification, states, call), specification.initial)
      expect(last, `the witness of ${text}`).not.toEqual([])
    }
  })

  test("online, where a call may complete without its output", long, () => {
    for (const { history, text, verdict } of cases(["timeout", "applied", "completed"]))
      expect(onlineVerdict(history, model), text).toBe(verdict)
  })
})
