import { describe, expect, test } from "vitest"
import { coreAdapter, variants } from "../../../runs/driver/coreAdapter.ts"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import type { Reply, Request } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import type { Finding, Options, Progress, Report } from "../../../../../check/tools/driver/campaign/Report.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { scenarios } from "../../../../../check/tools/driver/scenarios/index.ts"
import { exampleWith } from "./exampleWith.ts"

const findingOf = (report: Report): Finding => {
  if (report.verdict !== "violated") throw new Error(`the verdict is ${report.verdict}`)
  return report.finding
}

const found = async (bug: "unsaved-vote" | "figure-8"): Promise<Finding> =>
  findingOf(await drive(exampleWith({ bug }), { runs: 2 }))

describe("an interruption keeps the finding", () => {
  test.for<readonly [string, (progress: Progress) => boolean, Options]>([
    ["at the end of the search", ({ phase }) => phase === "searching", {}],
    ["during shrinking", ({ phase }) => phase === "shrinking", {}],
    ["during the search for a loss", ({ phase }) => phase === "continuing", {}],
    ["that follows the violation of an ignored rule", ({ summary }) => summary.runs === 3, { ignore: ["votedFor"] }]
  ])("%s", async ([, isDue, options]) => {
    const adapter = exampleWith({ bug: "unsaved-vote" })
    const controller = new AbortController()
    const onProgress = (progress: Progress): void => void (isDue(progress) && controller.abort())
    const report = await drive(adapter, { ...options, signal: controller.signal, onProgress })
    const { interrupted, saved, violation } = findingOf(report)
    expect(interrupted).toBe(true)
    expect(textOf(report)).toContain("interrupted")
    expect(textOf(report)).not.toMatch(/did not repeat|No scenario/)
    expect(findingOf(await replay(adapter, saved)).violation).toEqual(violation)
  })

  test("during a replay", async () => {
    const { saved, violation } = await found("unsaved-vote")
    const controller = new AbortController()
    const rewrite = (request: Request): Request => (controller.abort(), request)
    const report = await replay(exampleWith({ bug: "unsaved-vote", rewrite }), saved, { signal: controller.signal })
    expect(findingOf(report)).toMatchObject({ violation, interrupted: true })
  })
})

describe("a replay", () => {
  test("is undecided if the traits forbid a saved step", async () => {
    const adapter = exampleWith({ bug: "unsaved-vote", traits: { restart: false } })
    expect(await replay(adapter, (await found("unsaved-vote")).saved))
      .toMatchObject({ verdict: "undecided", reason: expect.stringContaining("forbid a saved step (start)") })
  })

  test("is undecided without most of its messages, and otherwise counts the missing ones", async () => {
    const { saved } = await found("figure-8")
    const renamed = (count: number): Promise<Report> => {
      const deliveries = saved.actions.filter(({ op }) => op === "deliver").slice(-count)
      const actions = saved.actions.map((action) =>
        deliveries.includes(action) && "message" in action
          ? { ...action, message: { ...action.message, text: "Other" } }
          : action
      )
      return replay(exampleWith({ bug: "figure-8" }), { ...saved, actions })
    }
    expect((await renamed(saved.actions.filter(({ op }) => op === "deliver").length - 1)).verdict).toBe("undecided")
    expect(textOf(await renamed(1), { isReplay: true })).toMatch(/^passed[^]*skipped 1 saved step/)
  })
})

describe("a single scenario", () => {
  test.for(scenarios.map(({ name }) => name))("%s passes a correct Raft", async (scenario) => {
    for (const adapter of [exampleWith(), coreAdapter({ ...variants[0], transport: "datagrams" })]) {
      expect((await drive(adapter, { scenario, runs: 1 })).verdict).toBe("passed")
    }
  })

  test.for(
    [
      ["forgotten-vote", { restart: false }],
      ["stale-tail", { compact: false }],
      ["stale-prefix", { compact: false }],
      ["duplicated-replies", { transport: "calls" }]
    ] as const
  )("%s is undecided with the traits %o", async ([scenario, traits]) => {
    expect(await drive(exampleWith({ traits }), { scenario, runs: 1 }))
      .toMatchObject({ verdict: "undecided", reason: `no run reached the point of the scenario ${scenario}` })
  })

  test("is undecided if the servers leave its script after the first commit", async () => {
    const rewrite = (request: Request): Request =>
      request.op === "tick" && request.server === 2 ? { op: "cut", server: 2, peer: 0 } : request
    const report = await drive(exampleWith({ bug: "figure-8", rewrite }), { scenario: "figure-8", runs: 1 })
    expect(report).toMatchObject({ verdict: "undecided", summary: { applied: 2, recovery: { recovered: 1 } } })
  })

  test("names the servers that it needs", async () => {
    expect(await drive(exampleWith(), { scenario: "stale-prefix", servers: 3, runs: 1 }))
      .toMatchObject({ verdict: "undecided", reason: "the scenario stale-prefix needs 5 servers" })
  })
})

test("a loss that follows a panic has a warning, since a real server may have stopped there", async () => {
  const example = exampleWith({ bug: "unsaved-vote" })
  const panicking: Adapter = {
    ...example,
    ask: (request) => {
      const reply = example.ask(request) as Reply
      return reply.state?.leader ? { ...reply, error: "panic" } : reply
    }
  }
  expect(textOf(await drive(panicking, { runs: 1 }))).toMatch(/A client can see a loss.*\n.*follows an error in step/)
})
