// Goal: a twin that reads a clock is refused, and one that only calculates with times is not.
import * as fc from "fast-check"
import { expect, test, vi } from "vitest"
import { equal } from "../../../../../check/tools/protocol/equal/index.ts"
import { executions, explore } from "../../../../../check/tools/protocol/explore/index.ts"
import { each } from "../../../../../check/tools/protocol/twin/index.ts"
import { clockReads, installedClocks, withoutClock } from "../../../../support/clockReads.ts"
import { fakeSpec } from "../equal/fakeSpec.ts"

const counter = (mayCount: () => unknown): any => ({
  init: [{ n: 0 }],
  actions: { Up: (s) => s.n < 3 && mayCount() && { n: s.n + 1 } },
  sometimes: { Ends: (s) => s.n === 3 }
})

test.each(clockReads)("%s is refused with the user's line, and works again afterwards", async (name, read) => {
  const [before, twin] = [installedClocks(), counter(read)]
  const message = `action Up: ${name} is not a function of the state`
  await expect(explore(twin)).rejects.toThrow(message)
  await expect(explore(twin)).rejects.toThrow(/^\S+clockReads\.ts:\d+: /)
  await expect(async () => await fc.sample(executions(twin), { seed: 1 })).rejects.toThrow(message)
  const spec = fakeSpec({ init: twin.init, next: () => [] })
  await expect(equal(spec, { init: twin.init, actions: twin.actions })).rejects.toThrow(message)
  expect(installedClocks()).toEqual(before)
  expect(read).not.toThrow()
})

test.each(withoutClock)("%s is no clock", async (_, use) => {
  expect(await explore(counter(use))).toMatchObject({ verdict: "holds" })
})

test.each([
  ["Date.now()", () => Date.now()],
  ["Temporal.Now.instant()", () => Temporal.Now.instant().epochMilliseconds]
])("a lease that expires by %s does not hold Mutex", async (name, now) => {
  const until = Date.now() + 3_600_000
  const lease: any = {
    init: [{ until: 0, working: new Set() }],
    actions: {
      Take: each(["a", "b"], (s: any, p) => now() > s.until && { until, working: new Set(s.working).add(p) })
    },
    always: { Mutex: (s) => s.working.size <= 1 }
  }
  await expect(explore(lease)).rejects.toThrow(`${name} is not a function of the state`)
})

test("a test runner may stamp an action's log by its saved Date", async () => {
  const RealDate = Date
  expect(await explore(counter(() => RealDate.now() > 0))).toMatchObject({ verdict: "holds" })
})

test("fake timers are refused too", async () => {
  vi.useFakeTimers({ toFake: ["Date", "performance", "hrtime"] })
  try {
    for (const [name, read] of clockReads) await expect(explore(counter(read))).rejects.toThrow(name)
  } finally {
    vi.useRealTimers()
  }
})
