// Goal: a process busy-polls only for nearby peers, and never for long. Method: an event loop whose turns take 10 µs
// each.
import { expect, test } from "vitest"
import { maxPollMs, mostSkipped, polling } from "../../../../src/shell/transport/Polling.ts"

const turnMs = 0.01

/** Asks a peer that answers after so many milliseconds; for how many the process stayed awake. */
const asking = (): (answerMs: number) => number => {
  let time = 0
  const turns: Array<() => void> = []
  const poll = polling({ now: () => time, nextTurn: (go) => void turns.push(go) })
  return (answerMs) => {
    const asked = time
    poll(() => time < asked + answerMs)
    while (turns.length > 0) {
      time += turnMs
      turns.shift()!()
    }
    return time - asked
  }
}

test("polling continues until a nearby peer's reply arrives", () => {
  const ask = asking()
  for (let n = 0; n < 100; n++) expect(ask(0.055)).toBeCloseTo(0.06, 6)
})

test("polling for a reply that never comes ends after maxPollMs", () => {
  expect(asking()(Infinity)).toBeCloseTo(maxPollMs, 1)
})

test("polling for a distant peer costs under a microsecond per request on average", () => {
  const ask = asking()
  const awake = Array.from({ length: 10_000 }, () => ask(1))
  expect(awake.reduce((sum, ms) => sum + ms) / awake.length).toBeLessThan(0.001)
})

test("polling resumes when a slow peer becomes fast again", () => {
  const ask = asking()
  for (let n = 0; n < 10_000; n++) ask(1)
  for (let n = 0; n < mostSkipped; n++) ask(0.055)
  for (let n = 0; n < 10; n++) expect(ask(0.055)).toBeGreaterThan(0)
})

test("requests in the same turn of the event loop share one poll", () => {
  const turns: Array<() => void> = []
  const poll = polling({ now: () => 0, nextTurn: (go) => void turns.push(go) })
  for (let n = 0; n < 3; n++) poll(() => true)
  expect(turns).toHaveLength(1)
})
