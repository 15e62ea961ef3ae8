// Goal: `simulate` finds each clock that decides an outcome of `apply`, and allows every other use of a time.
import * as Schema from "effect/Schema"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { within } from "../../../../check/runs/machine/surroundings.ts"
import { defineMachine, simulate } from "../../../../entries/replica.ts"
import type { ApplyContext } from "../../../../entries/replica.ts"
import { clockReads, installedClocks, withoutClock } from "../../../support/clockReads.ts"

/** Simulates a machine that counts the commands of the current period. */
const quota = (periodOf: (context: ApplyContext) => unknown): Promise<unknown> => {
  const machine = defineMachine({
    name: "quota",
    version: 1,
    state: Schema.Struct({ period: Schema.String, used: Schema.Number }),
    command: Schema.Number,
    initial: { period: "", used: 0 },
    apply: (state, amount, context) => {
      const period = String(periodOf(context))
      return [{ period, used: amount + (period === state.period ? state.used : 0) }, null]
    }
  })
  return simulate(machine, { commands: fc.integer({ min: 1, max: 9 }), seed: 1, runs: 4, maxCommands: 20 })
}

const SavedDate = Date

it.each([
  ...clockReads,
  ["Date.now()", () => SavedDate.now()],
  ["Date()", () => Date().slice(0, 3)],
  ["Temporal.Now.instant()", () => Temporal.Now.instant().epochMilliseconds > 4e12]
])("a machine that depends on %s is not deterministic", async (name, read) => {
  const before = installedClocks()
  await expect(quota(read)).rejects.toThrow(`apply is not deterministic: it calls ${name} (use context.time)`)
  expect(installedClocks()).toEqual(before)
})

const utc = new Intl.DateTimeFormat("en-CA", { timeZone: "UTC" })

it.each<[string, (context: ApplyContext) => unknown]>([
  ["log time in Temporal", ({ time }) => Temporal.Instant.fromEpochMilliseconds(Math.floor(time))],
  ["a format of log time", ({ time }) => utc.format(time)],
  ["clocks that have no effect", () => clockReads.map(([, read]) => read()).length]
])("a machine may use %s", async (_, periodOf) => {
  await expect(quota(periodOf)).resolves.toBeDefined()
})

it.each(withoutClock)("%s is no clock", (_, use) => {
  const used = new Set<string>()
  expect([within({ time: 5, random: 0 }, used, use), used.size]).toEqual([true, 0])
})

it("each clock shows the time of the surroundings, in its own form", () => {
  const time = Date.parse("2030-01-02T23:30:00.250Z")
  const seconds = Math.floor(time / 1000)
  within({ time, random: 0 }, new Set(), () => {
    const { Now } = Temporal
    const zone = "Asia/Tokyo"
    expect([Now.instant(), Now.plainDateISO(zone), Now.plainTimeISO(zone), Now.plainDateTimeISO(zone)].map(String))
      .toEqual(["2030-01-02T23:30:00.25Z", "2030-01-03", "08:30:00.25", "2030-01-03T08:30:00.25"])
    expect(Now.zonedDateTimeISO()).toMatchObject({ epochMilliseconds: time, timeZoneId: Now.timeZoneId() })
    expect([Date(), utc.format(), utc.formatToParts()[0]!.value]).toEqual([`${new Date(time)}`, "2030-01-02", "2030"])
    expect([process.hrtime(), process.hrtime([seconds - 2, 750e6])]).toEqual([[seconds, 250e6], [1, 500e6]])
    expect([process.hrtime.bigint(), process.uptime()]).toEqual([BigInt(time) * 1_000_000n, time / 1000])
  })
})
