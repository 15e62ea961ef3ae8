// Goal: a livelock that exhausts the message budget never passes. Method: a restarted server sends only useless
// messages.
import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Recovery } from "../../../../../check/tools/driver/calm/Recovery.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const firstNoise = 1e9

/** After so many starts in a run, no server applies anything, and each tick sends `noise` messages to each peer. */
const noisy = (healthyStarts: number, noise: number): Adapter => {
  const example = exampleWith({ traits: { reads: undefined } })
  let [starts, id] = [0, firstNoise]
  return {
    ...example,
    ask: (request) => {
      if (request.op === "reset") starts = 0
      if (request.op === "start") starts++
      if (request.op === "reset" || request.op === "start" || starts <= healthyStarts) return example.ask(request)
      const peers = request.op === "tick" ? [1, 2, 3].filter((to) => to !== request.server) : []
      const sent = peers.flatMap((to) => Array.from({ length: noise }, () => ({ id: id++, to })))
      return { ...example.ask({ op: "cut", server: request.server, peer: 0 }) as Reply, sent }
    }
  }
}

const search = { servers: 3, steps: 1, scenario: "none" }
const undecided = { verdict: "undecided", reason: expect.stringContaining("livelock") }

test("a flood of messages that outlasts the recovery limit violates Stuck", async () => {
  const adapter = noisy(3, 60)
  const begin = (): Promise<Run> => Run.begin(adapter, { servers: 3, seed: 1 })
  const run = await begin()
  await run.restart(1)
  await new Recovery().judge(run, { servers: run.servers, losesAll: false }, begin)
  expect(run.violation?.rule).toBe("Stuck")
})

test("a flood that exhausts the message budget before that limit leaves the search undecided", async () => {
  const report = await drive(noisy(0, 400), { ...search, runs: 2 })
  expect(report).toMatchObject({ ...undecided, summary: { runs: 1, recovery: { flooded: 1 } } })
})

test("the deadline stops a flood, but not a healthy run", async () => {
  const report = await drive(noisy(0, 60), { ...search, seconds: 1e-9 })
  expect(report).toMatchObject(undecided)
  expect(report.summary.steps).toBeLessThan(100_000)
  expect((await drive(exampleWith(), { ...search, seconds: 1e-9 })).verdict).toBe("passed")
})
