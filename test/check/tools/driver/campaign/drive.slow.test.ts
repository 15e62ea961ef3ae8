import { describe, expect, test } from "vitest"
import { AdapterError } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { type Request, transports } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import type { Finding, Report, SavedRun } from "../../../../../check/tools/driver/campaign/Report.ts"
import { exampleWith } from "./exampleWith.ts"

const findingOf = (report: Report): Finding => {
  if (report.verdict !== "violated") throw new Error(`the verdict is ${report.verdict}`)
  return report.finding
}

const random = { scenario: "none" }

describe("a campaign without a finding", () => {
  test.for(
    [
      ["datagrams", ["cuts"]],
      ["connections", ["duplicated", "reordered"]],
      ["calls", ["duplicated", "cuts"]]
    ] as const
  )("exercises every event that the transport %s allows, and no other", async ([transport, impossible]) => {
    const { verdict, summary } = await drive(exampleWith({ traits: { transport } }), { ...random, runs: 40 })
    expect(verdict).toBe("passed")
    expect(Object.entries(summary).flatMap(([event, count]) => count === 0 ? [event] : [])).toEqual(impossible)
  })

  test("neither restarts nor compacts an adapter that can't", async () => {
    const adapter = exampleWith({ traits: { restart: false, compact: false } })
    const { summary } = await drive(adapter, { runs: 12 })
    expect(summary).toMatchObject({ runs: 12, restarts: 0, snapshotsTaken: 0, steps: adapter.requests.length - 12 })
    const sizes = adapter.requests.flatMap((request) => request.op === "reset" ? [request.servers] : [])
    expect(new Set(sizes)).toEqual(new Set([3, 5]))
  })

  test("gives a scenario the servers that it needs", async () => {
    const adapter = exampleWith()
    await drive(adapter, { scenario: "duplicated-replies", runs: 1 })
    expect(adapter.requests[0]).toMatchObject({ servers: 5 })
  })

  test("sends the same requests for the same seed, and others for another", async () => {
    const requestsOf = async (seed: number): Promise<string> => {
      const adapter = exampleWith()
      await drive(adapter, { seed, runs: 8 })
      return JSON.stringify(adapter.requests)
    }
    expect(await requestsOf(5)).toBe(await requestsOf(5))
    expect(await requestsOf(5)).not.toBe(await requestsOf(6))
  })

  test.for([
    ["tick", "no server became leader"],
    ["propose", "no proposed value was applied"]
  ])("is undecided if the adapter ignores each %s", async ([op, reason]) => {
    const rewrite = (request: Request): Request =>
      request.op === op && "server" in request ? { op: "cut", server: request.server, peer: 0 } : request
    expect(await drive(exampleWith({ rewrite }), { runs: 8 })).toMatchObject({ verdict: "undecided", reason })
  })

  test("reports an adapter that hangs, with the requests of its last run", async () => {
    const rewrite = (request: Request): Request => {
      if (request.op === "propose") throw new AdapterError("hung", "the adapter has not answered")
      return request
    }
    const report = await drive(exampleWith({ rewrite }))
    expect(report).toMatchObject({ verdict: "failed", failure: { failure: "hung" } })
    expect(report.verdict === "failed" && report.failure.requests.at(-1)?.op).toBe("propose")
  })

  test("ends at a signal, although the adapter never waits", async () => {
    const controller = new AbortController()
    setImmediate(() => controller.abort(new Error("interrupted")))
    await expect(drive(exampleWith(), { signal: controller.signal })).rejects.toThrow("interrupted")
  })

  test.for([{ scenario: "figure-9" }, { runs: 0 }, { steps: 0.5 }, { servers: -3 }, { seed: NaN }])(
    "refuses the options %o",
    async (options) => {
      await expect(drive(exampleWith(), options)).rejects.toThrow(RangeError)
    }
  )
})

describe("a finding", () => {
  const bugs = [["unsaved-vote", "votedFor"], ["figure-8", "Fig2.L4"], ["stale-tail", "StateMachineSafety"]] as const

  test.for(bugs.flatMap(([bug, rule]) => transports.map((transport) => [bug, transport, rule] as const)))(
    "of %s over %s comes from random runs, shrinks, and replays exactly",
    async ([bug, transport, rule]) => {
      const adapter = exampleWith({ bug, traits: { transport } })
      const { search, transcript, saved, violation } = findingOf(await drive(adapter, random))
      expect(violation.rule).toBe(rule)
      expect(transcript.length).toBeLessThanOrEqual(Math.min(80, search!.steps - 1))
      expect(search!.shrinkRuns).toBeLessThanOrEqual(200)
      const again = await replay(adapter, JSON.parse(JSON.stringify(saved)) as SavedRun)
      expect(again.differsAt).toBeUndefined()
      expect(findingOf(again).violation).toEqual(violation)
    }
  )

  test("is continued to a loss, and its replay passes after the fix", async () => {
    const { loss, saved, violation } = findingOf(await drive(exampleWith({ bug: "figure-8" })))
    expect(loss?.violation.rule).toMatch(/WriteLost|AppliedDiffers/)
    expect(await replay(exampleWith(), saved)).toMatchObject({ verdict: "passed", differsAt: violation.step })
  })

  test("can be ignored, so that another bug shows before its consequences", async () => {
    const [known, other] = [exampleWith({ bug: "unsaved-vote" }), exampleWith({ bug: "figure-8" })]
    const options = { ignore: ["votedFor"], runs: 8 } as const
    const consequence = await drive(known, options)
    expect(findingOf(consequence).after).toEqual(["votedFor"])
    expect(consequence.summary.ignored.votedFor).toBeGreaterThan(0)

    let runs = 0
    const both = { ...known, ask: (request: Request) => (runs < options.runs ? known : other).ask(request) }
    const next = await drive(both, { ...options, runs: 100, onProgress: ({ summary }) => void (runs = summary.runs) })
    expect(findingOf(next)).toMatchObject({ violation: { rule: "Fig2.L4" }, after: [] })
  })

  test("keeps the failing run of an adapter that never repeats it, and no replay passes", async () => {
    const traits = { deterministic: false }
    const fixed = exampleWith({ traits })
    let current = exampleWith({ bug: "figure-8", traits })
    const flaky = { ...fixed, ask: (request: Request) => current.ask(request) }
    const { search, transcript, saved } = findingOf(
      await drive(flaky, {
        onProgress: ({ phase }) => void (phase === "shrinking" && (current = fixed))
      })
    )
    expect(search).toMatchObject({ replays: false, steps: transcript.length })
    expect(await replay(flaky, saved)).toMatchObject({ verdict: "undecided", differsAt: expect.any(Number) })
  })
})
