import { describe, expect, test } from "vitest"
import { coreAdapter, variants } from "../../../runs/driver/coreAdapter.ts"
import { electionTimeoutMs } from "../../../runs/driver/CoreServer.ts"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { type Reply, type Request, transports } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import type { Rule } from "../../../../../check/tools/driver/run/Violation.ts"
import { forgottenVote } from "../../../../../check/tools/driver/scenarios/doubleVotes.ts"
import { continueToLoss, scenarios } from "../../../../../check/tools/driver/scenarios/index.ts"
import { lateSnapshot } from "../../../../../check/tools/driver/scenarios/lateSnapshot.ts"
import { oldReplies } from "../../../../../check/tools/driver/scenarios/oldReplies.ts"
import { rolesIn } from "../../../../../check/tools/driver/scenarios/Side.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { mistakes } from "../explanation/mistakes.ts"
import { lenientRun, playScenario, stepsToLoss } from "./playing.ts"

const injected = [["unsaved-vote", "forgotten-vote"], ["figure-8", "figure-8"], ["stale-tail", "stale-tail"]] as const

describe.each([3, 5])("%i servers", (servers) => {
  test.each(injected)("the bug %s is a visible loss within 300 steps of %s", async (bug, name) => {
    expect(await stepsToLoss(name, createAdapter(bug), servers)).toBeLessThan(300)
  })

  test("late-snapshot finds a snapshot that replaces a newer one", async () => {
    const run = await Run.begin(mistakes["a snapshot that replaces a newer one"], { servers, seed: 1 })
    expect((await playScenario("late-snapshot", run)).violation).toMatchObject({ server: 2 })
  })

  test.each(transports)("late-snapshot reaches its point only if %s can be reordered", async (transport) => {
    const run = await Run.begin(exampleWith({ traits: { transport } }), { servers, seed: 1 })
    expect(await lateSnapshot(run)).toBe(transport !== "connections")
  })

  const names = scenarios.filter((scenario) => scenario.servers <= servers).map(({ name }) => name)
  test.each(names)("%s elects a correct leader without an alarm", async (name) => {
    for (const adapter of [createAdapter(), ...variants.map(coreAdapter)]) {
      const run = await playScenario(name, await Run.begin(adapter, { servers, seed: 1 }))
      expect(run.violation).toBeUndefined()
      expect(run.counts.terms > 0).toBe(name !== "repeated-read" || run.traits.reads !== undefined)
    }
  })
})

describe.each(transports)("old-replies over %s", (transport) => {
  test.each([5, 7])("shows a lost write if the leader counts old replies, with %i servers", async (servers) => {
    const adapter = exampleWith({ bug: "old-reply", traits: { transport } })
    expect(await stepsToLoss("old-replies", adapter, servers)).toBeLessThan(300)
  })

  test.each(variants.filter((variant) => variant.transport === transport))("reaches its point: %j", async (variant) => {
    expect(await oldReplies(await Run.begin(coreAdapter(variant), { servers: 5, seed: 1 }))).toBe(true)
  })
})

test.each(transports)(
  "forgotten-vote reaches its point over %s if voters ask for pre-votes early",
  async (transport) => {
    const core = coreAdapter({ transport })
    const stickyMs = 2 * electionTimeoutMs.max
    const ask = async (request: Request): Promise<Reply> => {
      const reply = await core.ask(request) as Reply
      if (request.op === "start") return await core.ask({ op: "tick", server: request.server, ms: stickyMs }) as Reply
      return reply.traits ? { traits: { ...reply.traits, stickyMs } } : reply
    }
    expect(await forgottenVote(await Run.begin({ ...core, ask }, { servers: 3, seed: 1 }))).toBe(true)
  }
)

test.each([1, 2])("no scenario takes a step with %i servers", async (servers) => {
  for (const { name } of scenarios) {
    expect((await playScenario(name, await lenientRun(createAdapter(), servers))).steps).toEqual([])
  }
})

test.each(variants)("stale-tail makes a deposed leader install a snapshot: %j", async (variant) => {
  const run = await playScenario("stale-tail", await lenientRun(coreAdapter(variant), 3))
  expect(run.state(1).snapshot[0]).toBeGreaterThan(0)
})

test.each(variants)("stale-prefix re-elects a server that has a snapshot: %j", async (variant) => {
  const run = await playScenario("stale-prefix", await lenientRun(coreAdapter(variant), 5))
  expect(run.state(1).leader).toBe(true)
  expect(run.state(1).snapshot[0]).toBeGreaterThan(0)
  expect(run.state(5).commit).toBe(run.state(1).commit)
})

describe("continueToLoss", () => {
  const continued = (adapter: Adapter, rule: Rule, finding: (run: Run) => Promise<void>) => {
    const blank = (): Promise<Run> => lenientRun(adapter, 3)
    const replayed = async (): Promise<Run> => {
      const run = await blank()
      await finding(run)
      return run
    }
    return continueToLoss({ blank, replayed, rule })
  }

  const forgetVote = async (run: Run): Promise<void> => {
    await rolesIn(run).first.elect()
    await run.restart(3)
  }

  test("continues the finding's own run where a rival can take over", async () => {
    const loss = await continued(createAdapter("unsaved-vote"), "votedFor", forgetVote)
    expect(loss).toMatchObject({ scenario: "takeover", afresh: false, run: { loss: { rule: "WriteLost" } } })
  })

  test("starts a new run if the finding's run cannot lead to a loss", async () => {
    const loss = await continued(createAdapter("unsaved-vote"), "votedFor", async (run) => {
      await rolesIn(run).first.campaign()
      await run.restart(1)
    })
    expect(loss).toMatchObject({ scenario: "forgotten-vote", afresh: true })
  })

  test("does not blame a finding for the loss of another bug", async () => {
    expect(await continued(createAdapter("figure-8"), "votedFor", async () => {})).toBeUndefined()
  })
})
