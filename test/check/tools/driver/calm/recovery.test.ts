import { readFileSync } from "node:fs"
import { describe, expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { type Reply, transports } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Phase } from "../../../../../check/tools/driver/calm/phase.ts"
import { Recovery } from "../../../../../check/tools/driver/calm/Recovery.ts"
import { drive } from "../../../../../check/tools/driver/campaign/drive.ts"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import type { Finding, Report } from "../../../../../check/tools/driver/campaign/Report.ts"
import { parseSavedRun, savedRunText } from "../../../../../check/tools/driver/report/savedRun.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import { long } from "../../../../support/long.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { exampleAs, original, refusedSnapshot, unansweredCandidate, type Variant } from "./variants.ts"

const findingOf = (report: Report): Finding => {
  if (report.verdict !== "violated") throw new Error(`the verdict is ${report.verdict}`)
  return report.finding
}

/** Ten timeouts keep the stuck phases short. */
const quick = { recoveryMs: 3000 }
const staleTail = { scenario: "stale-tail", runs: 6 }
const sample = readFileSync(new URL("stuck.json", import.meta.url), "utf8")

/** A restarted server sleeps for so long. */
const sleepy = (ms: number, traits = {}): Adapter => {
  const example = exampleWith({ traits })
  const left = new Map<number, number>()
  return {
    ...example,
    ask: (request) => {
      if (request.op === "reset") left.clear()
      if (request.op === "start") left.set(request.server, left.has(request.server) ? ms : 0)
      if (request.op === "tick") left.set(request.server, left.get(request.server)! - request.ms)
      const sleeps = (request.op === "tick" || request.op === "deliver") && left.get(request.server)! > 0
      return example.ask(sleeps ? { op: "cut", server: request.server, peer: 0 } : request)
    }
  }
}

describe("a deadlock", () => {
  test.for(
    [
      ["an unanswered candidate", unansweredCandidate, { scenario: "none" }, /^Stuck without a leader: RequestVote/],
      ["a refused snapshot", refusedSnapshot, staleTail, /^Stuck with a leader: InstallSnapshot$/]
    ] as const
  )("by %s is shrunk, saved and replayed", long, async ([, variant, options, signature]) => {
    const adapter = exampleAs(variant, quick)
    const report = await drive(adapter, options)
    const finding = findingOf(report)
    expect(finding.signature).toMatch(signature)
    expect(finding.violation.reason).toContain("no new value in 12,000 ms")
    expect(finding.search!.replays).toBe(true)
    expect(finding.transcript.length).toBeLessThan(Math.min(40, finding.search!.steps))
    expect(textOf(report)).toMatch(
      /The last cycle of messages:\n {2}s\d → s\d {2}\w[^]*The states after the calm phase/
    )
    expect(textOf(report).split("\n").length).toBeLessThan(100)

    const saved = parseSavedRun(savedRunText(finding.saved), "run.json")
    const again = await replay(adapter, saved)
    expect(again.differsAt).toBeUndefined()
    expect(findingOf(again).violation).toEqual(finding.violation)
    expect((await replay(exampleWith(), saved)).verdict).toBe("passed")
  })

  test("is not shrunk to a run that is only slow", async () => {
    const adapter = sleepy(9000, quick)
    const { saved, violation } = findingOf(await drive(exampleAs(refusedSnapshot, quick, adapter), { runs: 20 }))
    expect(violation.reason).toContain("in 12,000 ms")
    expect((await replay(adapter, saved)).verdict).toBe("passed")
  })

  test("can be ignored, or known by its signature", async () => {
    const adapter = exampleAs(refusedSnapshot, quick)
    const runs = 12
    const ignored = await drive(adapter, { runs, ignore: ["Stuck"] })
    const known = await drive(adapter, { runs, known: ["Stuck with a leader: InstallSnapshot"] })
    const stuck = runs - ignored.summary.recovery!.recovered
    expect(stuck).toBeGreaterThan(0)
    expect(ignored.summary.ignored).toEqual({ Stuck: stuck })
    expect(known).toMatchObject({ verdict: "passed", summary: { known: [{ runs: stuck }] } })
  })

  test("replays from a file of the first format with a calm phase", async () => {
    const report = await replay(exampleAs(refusedSnapshot, quick), parseSavedRun(sample, "stuck.json"))
    expect(findingOf(report).violation.rule).toBe("Stuck")
  })

  test.for(
    [
      [undefined, "calm is missing"],
      [{ servers: [1, 4], losesAll: true }, "calm.servers[1] is 4"],
      [{ servers: [1], losesAll: true }, "must be a majority"],
      [{ servers: [1, 1], losesAll: true }, "without repeats"],
      [{ servers: [1, 2] }, "calm.losesAll is missing"]
    ] as const
  )("is refused in a file whose calm phase is %j", ([calm, message]) => {
    expect(() => parseSavedRun(JSON.stringify({ ...JSON.parse(sample), calm }), "run.json")).toThrow(message)
  })
})

describe("a correct Raft recovers", () => {
  const expectRecovery = async (adapter: Adapter, options = {}): Promise<void> => {
    const report = await drive(adapter, { runs: 16, steps: 150, scenario: "none", ...options })
    expect(report).toMatchObject({ verdict: "passed", summary: { recovery: { recovered: 16, unjudged: 0 } } })
  }

  test.for(transports)(
    "over %s, without restarts",
    (transport) => expectRecovery(exampleWith({ traits: { transport, restart: false } }))
  )

  test("with two servers", () => expectRecovery(exampleWith(), { servers: 2 }))

  test("if its leader drops two of three proposals", () =>
    expectRecovery(exampleAs({
      propose(value) {
        if (value % 3 === 0) original.propose.call(this, value)
      }
    })))

  test("with fixed timeouts, although the server that cannot win is always the first", async () => {
    const fixed: Variant = {
      resetElectionTimer() {
        this.timerMs = 150 + 50 * this.id
      },
      receive(message) {
        if (message.term > this.term) this.resetElectionTimer()
        original.receive.call(this, message)
      }
    }
    await expectRecovery(exampleAs(fixed))
  })

  test("within four times the limit, which recoveryMs sets", async () => {
    const after = async (adapter: Adapter): Promise<string | undefined> => {
      const begin = (): Promise<Run> => Run.begin(adapter, { servers: 3, seed: 1 })
      const run = await begin()
      await run.restart(1)
      await new Recovery().judge(run, { servers: [1, 2], losesAll: false }, begin)
      return run.violation?.rule
    }
    expect(await after(sleepy(33_000))).toBeUndefined()
    expect(await after(sleepy(100_000))).toBe("Stuck")
    expect(await after(sleepy(100_000, { recoveryMs: 30_000 }))).toBeUndefined()
  })

  test("if a follower gets the new value only within a snapshot", async () => {
    const run = await Run.begin(
      exampleAs({
        receive(message) {
          const isHidden = this.id === 3 && message.type === "AppendEntries" && message.entries.length > 0
          original.receive.call(this, isHidden ? { ...message, entries: [] } : message)
          if (this.role === "leader") this.compact()
        },
        campaign() {
          if (this.id !== 3) original.campaign.call(this)
        }
      }),
      { servers: 3, seed: 1 }
    )
    expect((await new Phase(run, { servers: run.servers, losesAll: false }).play(3000)).result).toBe("recovered")
    expect(run.transcript.filter(({ outcome, step }) => step.server === 3 && outcome.applied.length > 0)).toEqual([])
  })
})

describe("a calm phase has no verdict", () => {
  const oneCandidate: Variant = {
    campaign() {
      if (this.id === 3) original.campaign.call(this)
    }
  }

  test("if its servers elect no leader even without faults", async () => {
    const report = await drive(exampleAs(oneCandidate, quick), { runs: 20, servers: 3, steps: 20, scenario: "none" })
    const { recovered, unjudged } = report.summary.recovery!
    expect([report.verdict, recovered + unjudged]).toEqual(["passed", 20])
    expect(textOf(report)).toContain(`recovery in ${unjudged} runs`)
    const saved = { ...parseSavedRun(sample, "stuck.json"), actions: [], calm: { servers: [1, 2], losesAll: false } }
    expect(await replay(exampleAs(oneCandidate, quick), saved))
      .toMatchObject({ verdict: "undecided", reason: "the calm phase had no verdict" })
  })

  test("if the adapter omits what it applies", async () => {
    const example = exampleWith({ traits: quick })
    const silent: Adapter = { ...example, ask: (request) => ({ ...example.ask(request) as Reply, applied: undefined }) }
    const report = await drive(silent, { scenario: "figure-8", runs: 3 })
    expect(report).toMatchObject({ verdict: "passed", summary: { recovery: { recovered: 0, unjudged: 3 } } })
    expect(textOf(report)).toContain("recovery: no calm phase ended with a new value")
  })
})
