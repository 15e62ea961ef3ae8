// Goal: batches are as large as possible, and no request waits needlessly. Method: a manual clock.
import type * as Clock from "effect/Clock"
import * as Deferred from "effect/Deferred"
import { expect, it } from "vitest"
import type { Answer } from "../../../../src/client/Servers.ts"
import { Requests } from "../../../../src/shell/replica/Requests.ts"

/** Of which each entry is the next one, and each batch is applied at once. */
const make = () => {
  let ms = 0
  let last = 0
  const clock = { monotonicTimeNanosUnsafe: () => BigInt(ms * 1e6) } as unknown as Clock.Clock
  const requests = new Requests<string, string>(clock, 1000, ({ length }) => length, () => {})
  const ask = (count: number, value = "") => {
    for (let n = 0; n < count; n++) requests.ask(value, Deferred.makeUnsafe())
  }
  /** Whether it is one more for the log. */
  const isTaken = (id: string, answer: Deferred.Deferred<Answer<string>>) => {
    if (requests.joins(id, answer)) return false
    requests.ask("", answer, id)
    return true
  }
  const take = () => {
    const asked = requests.take()
    requests.proposed(asked, last + 1, 1)
    last += asked.length
  }
  const apply = (index: number) => requests.applied(index, { term: 1, type: "command", value: "" }, "", null)
  return { requests, ask, isTaken, take, apply, pass: (more: number) => void (ms += more) }
}

it("queued requests are proposed once they are as many as those in flight", () => {
  const { ask, apply, requests, take } = make()
  ask(2)
  expect(requests.isDue(0)).toBe(true)
  take()
  ask(1)
  expect(requests.isDue(0)).toBe(false)
  apply(1)
  expect(requests.isDue(0)).toBe(true)
})

it("while most clients read, the next batch waits for twice the duration of the last one, or until it is full", () => {
  const { ask, apply, pass, requests, take } = make()
  ask(1)
  take()
  pass(5)
  ask(1)
  expect([requests.isDue(5), requests.isDue(0)]).toEqual([false, true])
  apply(1)
  pass(9)
  expect([requests.isDue(5), requests.isDue(1)]).toEqual([false, true])
  pass(1)
  expect(requests.isDue(5)).toBe(true)
  take()
  ask(1, "v".repeat(1000))
  expect(requests.isDue(5)).toBe(true)
})

it("a slow batch delays the next one by at most 20 ms", () => {
  const { ask, apply, pass, requests, take } = make()
  ask(1)
  take()
  pass(10_000)
  apply(1)
  ask(1)
  pass(19)
  expect(requests.isDue(5)).toBe(false)
  pass(1)
  expect(requests.isDue(5)).toBe(true)
})

it("a retry of a pending request shares its reply, and is not proposed again", () => {
  const { apply, isTaken, requests, take } = make()
  const answers = Array.from({ length: 5 }, () => Deferred.makeUnsafe<Answer<string>>())
  const told = () => answers.map((answer) => Deferred.isDoneUnsafe(answer))
  // The second comes before the first is in the log, the third after; another command has nothing to do with them.
  expect([isTaken("1 1", answers[0]!), isTaken("1 1", answers[1]!)]).toEqual([true, false])
  take()
  expect([isTaken("1 1", answers[2]!), isTaken("1 2", answers[3]!)]).toEqual([false, true])
  for (const tell of apply(1)) tell()
  expect(told()).toEqual([true, true, true, false, false])
  // Whoever comes later can't wait for it any more.
  expect(isTaken("1 1", answers[4]!)).toBe(true)
  expect(requests.size).toBe(2)
  for (const tell of requests.dismiss(null)) tell()
  expect(told()).toEqual([true, true, true, true, true])
})

/** Requests on a disk whose saves take 10 ms. */
const onSlowDisk = (): ReturnType<typeof make> => {
  const made = make()
  for (let n = 0; n < 8; n++) made.requests.batching.saved(10)
  return made
}

it.each<readonly [string, (made: ReturnType<typeof make>) => unknown]>([
  ["the queue fills a message", ({ ask }) => ask(1, "v".repeat(1000))],
  ["the queue has 1,024 requests", ({ ask }) => ask(1023)],
  ["the batch in flight has taken four fsyncs", ({ pass }) => pass(40)],
  ["the leader is deposed", ({ ask, requests }) => [requests.dismiss(null), ask(1)]]
])("gathering ends when %s", (_, event) => {
  const made = onSlowDisk()
  made.ask(1)
  made.take()
  made.ask(1)
  expect(made.requests.isDue(0)).toBe(false)
  event(made)
  expect(made.requests.isDue(0)).toBe(true)
})

it("one long save does not make a disk slow", () => {
  const { ask, requests, take } = onSlowDisk()
  for (const ms of [1, 1000]) requests.batching.saved(ms)
  ask(1)
  take()
  ask(1)
  expect(requests.isDue(0)).toBe(true)
})

it("gathering does not take a pulse for a client", () => {
  const { apply, ask, pass, requests, take } = onSlowDisk()
  ask(1)
  take()
  requests.proposed([{ request: "", id: undefined, answers: [] }], 2, 1)
  pass(10)
  apply(1)
  ask(1)
  expect(requests.isDue(0)).toBe(true)
})
