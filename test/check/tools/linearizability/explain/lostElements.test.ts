// Goal: a report on a queue that loses elements blames no correct dequeue, and counts the loss. Method: a simulated
// queue with concurrent consumers, which knows the dequeues that a loss made wrong; and the smallest histories.
import { describe, expect, test, vi } from "vitest"
import {
  checkLinearizable,
  explanationText,
  History,
  queue,
  unorderedQueue
} from "../../../../../entries/linearizability.ts"
import type { Model, Operation } from "../../../../../entries/linearizability.ts"
import { stateAfter } from "../../../../../check/tools/linearizability/models/unorderedQueue.ts"
import { historyPicture } from "../../../../../check/tools/linearizability/pictures/HistoryPicture.ts"
import { Random } from "../../../../../check/tools/support/Random.ts"
import { long } from "../../../../support/long.ts"
import { seed } from "../../../../support/seed.ts"
import { sized } from "../../../../support/tier.ts"

const call = (client, op, value, start, end, output = null): Operation => ({
  client,
  op,
  key: "q",
  value,
  call: start,
  return: end,
  output
})

const keyOf = (history, model: Model = unorderedQueue) =>
  checkLinearizable(history, model, { timeoutMs: Infinity }).keys[0]

/**
 * Call `n` takes effect at the time `100 * n`. `wrong` has the dequeues that a queue without the loss could not answer
 * so.
 */
const lossy = (random: Random, isFifo: boolean, timeouts: number) => {
  const history: Array<Operation> = []
  const wrong = new Set<number>()
  const stored: Array<number> = []
  let firstLost = Infinity
  for (let n = 0; n < 40; n++) {
    const [start, end] = [100 * (n - random.below(4)) - 1 - n, 100 * (n + random.below(4)) + 1 + n]
    if (n < 30 && random.percent(50)) {
      if (random.percent(20)) firstLost = Math.min(firstLost, n)
      else stored.push(n)
      history.push(call(n, "enq", n, start, end))
      continue
    }
    const [element = null] = stored.splice(isFifo ? 0 : random.below(stored.length || 1), 1)
    if (element === null ? firstLost < n : isFifo && firstLost < element) wrong.add(n)
    history.push(
      random.percent(timeouts) ? call(n, "deq", null, start, null) : call(n, "deq", null, start, end, element)
    )
  }
  return { history, wrong }
}

describe.for([queue, unorderedQueue])("$name", (model) => {
  test.for([0, 8])(
    "with timeouts in %s percent of the dequeues, the call that a report blames is wrong",
    long,
    (timeouts) => {
      const random = new Random(seed)
      const met = { illegal: 0, redirected: 0 }
      for (let n = 0; n < sized(80, 1500); n++) {
        const { history, wrong } = lossy(random, model === queue, timeouts)
        const { explanation } = keyOf(history, model)
        if (explanation === undefined) continue
        const { blamed, blocked, reason } = explanation
        met.illegal++
        if (blamed !== undefined) met.redirected++
        expect(Number(/client (\d+)'s deq\(\) returned/.exec(reason)[1]), reason).toBe(blamed ?? blocked)
        expect(wrong, `${reason} in ${JSON.stringify(history)}`).toContain(blamed ?? blocked)
      }
      expect(met.illegal).toBeGreaterThan(20)
      // In a FIFO queue, the dequeue in flight has usually skipped the lost element too.
      if (model === unorderedQueue) expect(met.redirected).toBeGreaterThan(0)
    }
  )
})

/** Client 2 correctly gets 9, and overlaps the dequeue that finds the queue empty. */
const overlap = [call(2, "deq", null, 20, 29, 9), call(1, "deq", null, 21, 22), call(0, "enq", 9, 23, 24)]
const [first, second] = [call(0, "enq", 1, 0, 1), call(0, "enq", 2, 2, 3)]

test.for([
  [[first], "although client 0's enq(1) had completed earlier, and no dequeue had taken that element"],
  [
    [first, second, call(3, "deq", null, 4, null)],
    "although 2 earlier elements were never returned, and only 1 dequeue until then had no reply"
  ],
  [[first, { ...second, value: 1 }, call(3, "deq", null, 4, 5, 1)], "although 1 earlier element was never returned"],
  [
    [first, second, call(3, "deq", null, 4, null), call(4, "deq", null, 40, 41, 2)],
    "although 2 earlier elements had not been returned, and only 1 dequeue until then had no reply"
  ]
])("the empty dequeue is blamed: %#", ([before, cause]) => {
  expect(keyOf([...before, ...overlap]).explanation.reason).toBe(`client 1's deq() returned null, ${cause}`)
})

test("the empty dequeue is blamed if the dequeue that ends all orders was called after it", () => {
  const history = [
    call(0, "enq", 3, 0, 1),
    call(1, "enq", 4, 2, 8),
    call(2, "deq", null, 4, 10),
    call(3, "deq", null, 5, 20),
    call(4, "deq", null, 9, 13),
    call(5, "enq", 9, 7, 15),
    call(6, "deq", null, 12, 17, 9)
  ]
  expect(keyOf(history).explanation).toMatchObject({ blocked: 6, blamed: 2 })
})

test("a duplicate is blamed, and not an empty dequeue that had returned before it began", () => {
  const history = [
    call(0, "enq", 2, 0, 1),
    call(1, "deq", null, 2, null),
    call(2, "deq", null, 4, 5),
    call(0, "enq", 2, 6, 7),
    call(2, "deq", null, 8, 9, 2),
    call(2, "deq", null, 10, 11, 2)
  ]
  const { blamed, reason } = keyOf(history, queue).explanation
  expect(blamed).toBeUndefined()
  expect(reason).toMatch(/^client 2's deq\(\) returned 2/)
})

test("the reports on many keys do not each pass over all failed calls", () => {
  const operationsBuiltFor = (keys) => {
    const calls = [first, call(1, "deq", null, 12, 13), { ...call(2, "enq", 2, 14, null), applied: false }]
    const history = History.of(Array.from({ length: keys }, (_, n) => calls.map((x) => ({ ...x, key: `${n}` }))).flat())
    const built = vi.spyOn(history, "operation")
    // The partition needs whole operations, so every pass shows in the count.
    const model = { ...unorderedQueue, partition: ({ key }) => key }
    expect(checkLinearizable(history, model, { timeoutMs: Infinity }).verdict).toBe("illegal")
    return built.mock.calls.length
  }
  expect(operationsBuiltFor(200)).toBe(4 * operationsBuiltFor(50))
})

test("neither the text nor the page presents the dequeue in flight as faulty", () => {
  const history = History.of([first, ...overlap])
  const result = checkLinearizable(history, unorderedQueue)
  expect(result.keys[0].explanation).toMatchObject({ blocked: 1, blamed: 2 })
  const text = explanationText(history, unorderedQueue, result.keys[0], { width: 500 })
  expect(text).not.toMatch(/is linearizable until|no place|not allow/)
  expect(text).toContain("deq() -> 9 by client 2 may be correct")
  const [sheet] = historyPicture(history, unorderedQueue, result, { title: "" }).sheets
  expect(sheet).toMatchObject({ core: [0, 2], blocked: 2, orders: [] })
})

test("a large loss gets a short report", () => {
  const operations = Array.from({ length: 2000 }, (_, n) => call(0, "enq", n, 2 * n, 2 * n + 1))
  const history = History.of([...operations, call(1, "deq", null, 0, null), call(2, "deq", null, 5000, 5001)])
  const key = keyOf(history)
  expect(key.explanation.reason).toContain("2,000 earlier elements were never returned")
  expect(explanationText(history, unorderedQueue, key).length).toBeLessThan(3000)
  expect(Math.max(...key.explanation.prefixes.flatMap(({ states }) => states.map(({ length }) => length))))
    .toBeLessThan(200)
})

test("the report on a large loss does not step through the whole queue, which each step would copy", long, () => {
  const stepsFor = (elements) => {
    const enqueues = Array.from({ length: elements }, (_, n) => call(0, "enq", n, 2 * n, 2 * n + 1))
    using step = vi.spyOn(unorderedQueue, "step")
    const { prefixes } = keyOf([...enqueues, call(2, "deq", null, 2 * elements, 2 * elements + 1)]).explanation
    expect(prefixes[0].order).toHaveLength(elements)
    return step.mock.calls.length
  }
  expect(stepsFor(20_000)).toBeLessThan(10_000)
})

test("stateAfter gives the state that step gives", () => {
  const random = new Random(seed)
  for (let n = 0; n < 200; n++) {
    const init = random.of([[], ["1", "1", "3"]])
    const order: Array<Operation> = []
    let state: ReadonlyArray<string> = init
    while (order.length < 12) {
      const x = random.of([
        call(0, "enq", random.below(4), 0, 1),
        call(0, "deq", null, 0, random.percent(10) ? null : 1, random.of([null, 0, 1, 2, 3]))
      ])
      const next = unorderedQueue.step(state, x)
      if (next === undefined) continue
      state = next
      order.push(x)
      expect(stateAfter(init, order)).toEqual(state)
    }
  }
})
