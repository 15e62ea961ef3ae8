// Goal: each request times out at its own deadline, once, unless it was answered. Method: random waits, on virtual time.
import * as Clock from "effect/Clock"
import * as Effect from "effect/Effect"
import * as Fiber from "effect/Fiber"
import { expect, test } from "vitest"
import { Random } from "../../../check/tools/support/Random.ts"
import { makeReplyTimeouts } from "../../../src/wire/ReplyTimeouts.ts"
import { now } from "../../../src/wire/Timer.ts"
import { runVirtually } from "../../check/runs/simulation/replicas/virtualTime.ts"

test("a request times out at its deadline, and all that still wait do when the timer stops", () =>
  runVirtually(Effect.gen(function*() {
    const [clock, random] = [yield* Clock.Clock, new Random(1)]
    const time = (): number => Math.round(now(clock))
    const ended: Array<{ readonly id: number; readonly at: number; readonly ms: number }> = []
    let expected: typeof ended = []
    const timeouts = makeReplyTimeouts<number>(clock, (id, ms) => ended.push({ id, at: time(), ms }))
    const timer = yield* Effect.forkChild(timeouts.run)
    for (let id = 0; id < 300; id++) {
      const ms = 5 + 10 * random.below(20)
      timeouts.wait(id, ms)
      expected.push({ id, at: time() + ms, ms })
      yield* Effect.sleep(10 * random.below(4))
      const answered = id - random.below(10)
      timeouts.forget(answered)
      expected = expected.filter((one) => one.id !== answered || one.at < time())
    }
    yield* Fiber.interrupt(timer)
    expect(expected.some(({ at }) => at > time())).toBe(true)
    expect(ended.toSorted((a, b) => a.id - b.id)).toEqual(
      expected.map((one) => ({ ...one, at: Math.min(one.at, time()) }))
    )
  })))
