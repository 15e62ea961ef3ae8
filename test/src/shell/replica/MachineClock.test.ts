// Goal: log time passes as time does, whatever a wall clock reads. Method: a clock that is set as the test likes.
import type * as Clock from "effect/Clock"
import { expect, test } from "vitest"
import { mapMachine } from "../../../../src/kv/Machine.ts"
import { Reading } from "../../../../src/kv/Sessions.ts"
import { MachineClock } from "../../../../src/shell/replica/MachineClock.ts"

const day = 24 * 60 * 60 * 1000

/** A server's clock, at a moment of its own, and what its wall clock reads. */
const clockAt = (moment: { ms: number; wallMs: number }) =>
  ({
    monotonicTimeNanosUnsafe: () => BigInt(moment.ms * 1e6),
    currentTimeMillisUnsafe: () => moment.wallMs
  }) as unknown as Clock.Clock

const command = { type: "command", term: 1 } as const

const stateAt = (time: number) => ({ ...mapMachine.init, time })

test("a wall clock that is a day ahead for one request, or all the time, changes nothing", () => {
  const moment = { ms: 500, wallMs: day }
  const state = stateAt(10_000)
  const clock = new MachineClock(clockAt(moment), mapMachine, state)
  const readings = [0, day, 0].map((aheadMs) => {
    moment.ms += 100
    moment.wallMs = 1_000_000 + aheadMs
    return Reading(state, clock.elapsed(state))
  })
  expect(readings).toEqual([10_100, 10_200, 10_300])
})

test("time goes on while entries are applied later than they were written, and when another server led", () => {
  const moment = { ms: 0, wallMs: 0 }
  const clock = new MachineClock(clockAt(moment), mapMachine, stateAt(1_000))
  moment.ms = 50
  // Written at 1,010, and applied 40 ms later.
  clock.applied(stateAt(1_010), command, 1)
  expect(Reading(stateAt(1_010), clock.elapsed(stateAt(1_010)))).toBe(1_050)
  // Of a leader whose log time is ahead.
  clock.applied(stateAt(5_000), command, 0)
  moment.ms = 60
  expect(Reading(stateAt(5_000), clock.elapsed(stateAt(5_000)))).toBe(5_010)
})

test("another leader's command and a snapshot set back a reading that is ahead of the log", () => {
  const moment = { ms: 0, wallMs: 0 }
  const state = stateAt(1_000)
  const clock = new MachineClock(clockAt(moment), mapMachine, state)
  for (const reset of [() => clock.applied(state, command, 0), () => clock.installed(state)]) {
    moment.ms += 12_000
    expect(clock.elapsed(state)).toBe(12_000)
    reset()
    expect(clock.elapsed(state)).toBe(0)
  }
})
