// Goal: `/health` is 503 exactly when a server cannot serve, names each problem, and the log names each once. Method:
// chosen statuses and figures.
import * as Effect from "effect/Effect"
import * as Logger from "effect/Logger"
import * as TestClock from "effect/testing/TestClock"
import { expect, test } from "vitest"
import { Histogram } from "../../../../src/shell/Histogram.ts"
import { recentMaximum } from "../../../../src/shell/monitoring/EventLoopDelay.ts"
import { error, healthOf, replicaProblems, warning } from "../../../../src/shell/monitoring/Health.ts"
import type { Finding } from "../../../../src/shell/monitoring/Health.ts"
import { logChanges, processProblems } from "../../../../src/shell/monitoring/ProcessHealth.ts"
import { figures } from "../wholeServer/processFigures.ts"

const measurements = { fsync: new Histogram().read(), leaderChanges: 1, quotaBytes: 1000 }
const withMemory = (estimatedBytes: number) => ({
  measurements: { ...measurements, memory: { estimatedBytes, limitBytes: 100 } }
})
const authority = (to: number) => ({ ...figures, validities: [{ certificate: "authority", from: -1e12, to }] as const })

test.each<[string, number, ReadonlyArray<Finding>]>([
  ["the disk is stalled", 503, replicaProblems({ stalledMs: 1500 })],
  ["does not catch up with the leader", 503, replicaProblems({ catchingUp: true })],
  ["is replaying the log", 503, replicaProblems({ replaying: true })],
  ["group 2: this server is replaying", 503, replicaProblems({ replaying: true }, "2")],
  ["responds, but does not catch up", 200, replicaProblems({ lagging: ["s2"] })],
  ["of its quota", 200, replicaProblems({ bytes: 800, measurements })],
  ["of its memory limit", 200, replicaProblems(withMemory(80))],
  ["memory is nearly exhausted", 200, processProblems({ ...figures, heapBytes: 900 })],
  ["client connections are in use", 200, processProblems({ ...figures, clients: 80 })],
  ["new clients are refused", 200, processProblems({ ...figures, clients: 100 })],
  ["certificate expires within", 200, processProblems(authority(1))],
  ["certificate expired at", 503, processProblems(authority(-1))]
])("%s: /health replies %d", (text, status, problems) => {
  expect(problems).toMatchObject([{ text: expect.stringContaining(text) }])
  expect(healthOf(problems)).toEqual({
    status,
    text: `${status === 200 ? "ok\nwarning: " : ""}${problems[0]!.summary}\n`
  })
})

test("a server just below every threshold replies exactly ok", () => {
  const problems = [
    ...replicaProblems({ bytes: 799, ...withMemory(79) }),
    ...processProblems({ ...figures, clients: 79, heapBytes: 899 })
  ]
  expect(healthOf(problems)).toEqual({ status: 200, text: "ok\n" })
})

test("errors come first, and a summary appears once", () => {
  expect(
    healthOf([warning("late"), ...["1", "2"].flatMap((group) => replicaProblems({ stalledMs: 1500 }, group))]).text
  )
    .toBe("the disk is stalled\nwarning: late\n")
})

test("the type checker refuses a summary that is no literal", () => {
  const key: string = "k"
  // @ts-expect-error A variable may have stored data.
  const variable = warning(key)
  // @ts-expect-error So may a template.
  const template = error(`no value of ${key}`)
  expect([variable.text, template.text]).toEqual(["k", "no value of k"])
})

test.each<Parameters<typeof replicaProblems>[0]>([
  { upgradeError: "hunter2" },
  { snapshotError: "hunter2" },
  { writesRefused: "hunter2" },
  { lagging: ["hunter2"] }
])("only the status has the text in %j", (status) => {
  const problems = replicaProblems(status)
  expect(problems).toMatchObject([{ text: expect.stringContaining("hunter2") }])
  expect(healthOf(problems).text).not.toContain("hunter2")
})

test("the log names an intermittent problem once, and says when the last problem has ended", () => {
  const rounds = [[], ["a"], [], ["a"], ["a", "b"], ["b"], [], [], ["a"]]
  const log: Array<string> = []
  const step = logChanges(Effect.sync(() => rounds.shift()!.map((text) => warning("a problem", text))), 2)
  const logger = Logger.layer([Logger.make(({ message }) => log.push(String(message)))])
  while (rounds.length > 0) Effect.runSync(Effect.provide(step, logger))
  expect(log).toEqual(["a", "b", expect.stringContaining("have cleared"), "a"])
})

test("every scrape within a minute sees an event loop delay", () =>
  Effect.gen(function*() {
    const monitor = { max: 3e9, reset: () => void (monitor.max = 1e9) }
    const delay = yield* recentMaximum(monitor)
    expect([delay(), delay()]).toEqual([3, 3])
    yield* TestClock.adjust("69 seconds")
    expect(delay()).toBe(3)
    yield* TestClock.adjust("1 second")
    expect(delay()).toBe(1)
  }).pipe(Effect.scoped, Effect.provide(TestClock.layer()), Effect.runPromise))
