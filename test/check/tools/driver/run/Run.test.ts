import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { judge } from "../../../../../check/tools/conformance/judge.ts"
import type { Entry, State } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { Run } from "../../../../../check/tools/driver/run/Run.ts"
import type { Rule } from "../../../../../check/tools/driver/run/Violation.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { puppet } from "./Puppet.ts"
import type { Puppet } from "./Puppet.ts"

const directory = temporaryDirectory()

/** The rule and reason of `lockstep conform` on a run's lines. */
const conform = async (run: Run): Promise<string | undefined> => {
  const file = join(directory, "lines.ndjson")
  writeFileSync(file, run.lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
  const { broken } = await judge([file])
  return broken && `${broken.rule}: ${broken.look.node} ${broken.why}`
}

const verdict = (run: Run): string | undefined => {
  const violation = run.finish()
  return violation && `${violation.rule}: ${violation.reason}`
}

const elect = async ({ act }: Puppet, leader: number, voter: number, term: number): Promise<void> => {
  await act(leader, { term, vote: leader, leader: false })
  await act(voter, { term, vote: leader, leader: false })
  await act(leader, { leader: true })
}

/** s1 leads in term 1, values 1 to 3 are proposed, and s1 and s2 have this log. */
const replicated = async (log: ReadonlyArray<Entry>, options?: Parameters<typeof puppet>[0]): Promise<Puppet> => {
  const it = await puppet(options)
  await elect(it, 1, 2, 1)
  for (let n = 0; n < 3; n++) await it.run.propose(1)
  await it.act(1, { log })
  await it.act(2, { log })
  return it
}

const log: ReadonlyArray<Entry> = [[1, 1], [1, 2], [1, 3]]

const accepted = async ({ run }: Puppet): Promise<void> => {
  expect(verdict(run)).toBeUndefined()
  expect(await conform(run)).toBeUndefined()
}

describe("a safe variant of Raft violates no rule:", () => {
  test.for<readonly [string, Partial<State>]>([
    ["bootstrap entries", { term: 1, log: [[1, null], [1, null]], commit: 2 }],
    ["a bootstrap entry ahead of the term", { log: [[1, null]] }],
    ["a placeholder entry", { log: [[0, null]], commit: 1 }],
    ["a bootstrap snapshot", { term: 1, snapshot: [5, 1], commit: 5 }]
  ])("%s", async ([, first]) => {
    const it = await puppet({ first })
    await elect(it, 1, 2, 2)
    const longer: ReadonlyArray<Entry> = [...first.log ?? [], [2, null]]
    await it.act(1, { log: longer })
    await it.act(2, { log: longer })
    await it.act(1, { commit: (first.snapshot?.[0] ?? 0) + longer.length })
    await accepted(it)
  })

  test("a bootstrap entry that one server writes after its start", async () => {
    const it = await puppet()
    await it.act(1, { term: 1, log: [[1, null]] })
    await elect(it, 1, 2, 2)
    await it.act(2, { log: [[1, null]] })
    await accepted(it)
  })

  test("a conflicting tail is deleted one entry at a time", async () => {
    const it = await replicated([])
    await it.act(1, { log })
    await elect(it, 2, 3, 2)
    await it.act(2, { log: [[2, null]] })
    for (const length of [2, 1, 0]) await it.act(1, { term: 2, vote: null, leader: false, log: log.slice(0, length) })
    await it.act(1, { log: [[2, null]] })
    await accepted(it)
  })

  test("a restarted server applies its entries again", async () => {
    const it = await replicated(log)
    await it.act(1, { commit: 2 }, { applied: [[1, 1], [2, 2]], acked: [1, 2] })
    await it.act(2, { commit: 2 }, { applied: [[1, 1], [2, 2]] })
    await it.act({ op: "start", server: 2 }, { commit: 0 })
    await it.act(2, { commit: 2 }, { applied: [[1, 1], [2, 2]] })
    await accepted(it)
    expect(it.run.counts).toEqual({ terms: 1, committed: 2, applied: 2, acked: 2, reads: 0, readsAnswered: 0 })
  })

  test("a snapshot skips entries", async () => {
    const it = await replicated(log)
    await it.act(1, { commit: 3 })
    await it.act(3, { term: 1, log: log.slice(0, 1), commit: 1 }, { applied: [[1, 1]] })
    await it.act(3, { snapshot: [2, 1], log: log.slice(2), commit: 3 }, { applied: [[3, 3]] })
    await accepted(it)
  })

  test("a snapshot sets a state machine back, and the server applies the later entries again", async () => {
    const it = await replicated(log)
    await it.act(1, { commit: 3 })
    await it.act(2, { commit: 2 }, { applied: [[1, 1], [2, 2]] })
    await it.act(2, { snapshot: [1, 1], log: log.slice(1) }, { applied: [[2, 2]] })
    await accepted(it)
  })

  test("a forwarded proposal is in the log twice, and may be applied twice or once", async () => {
    const it = await replicated([[1, 1], [1, 1], [1, 2]])
    await it.act(1, { commit: 3 }, { applied: [[1, 1], [2, 1], [3, 2]], acked: [1, 1, 2] })
    await it.act(2, { commit: 3 }, { applied: [[1, 1], [3, 2]] })
    await accepted(it)
  })

  test("a restart loses a term that no message has exposed", async () => {
    const it = await replicated(log)
    await it.act(2, { term: 5, vote: null }, {})
    await it.act({ op: "start", server: 2 }, { term: 1, vote: 1 })
    await accepted(it)
  })

  test("a restart loses the entries that a leader has not sent", async () => {
    const it = await replicated([])
    await it.act(1, { log }, {})
    await it.act({ op: "start", server: 1 }, { leader: false, log: log.slice(0, 1) })
    await accepted(it)
  })

  test("a restart loses the entries that a leader has not saved", async () => {
    const it = await replicated([])
    await it.act(1, { log, saved: 1 })
    await it.act({ op: "start", server: 1 }, { leader: false, log: log.slice(0, 1) })
    await accepted(it)
  })
})

describe("violations", () => {
  test.for<readonly [string, (it: Puppet) => Promise<void>]>([
    ["votedFor: s2 voted for s1", ({ act }) => act({ op: "start", server: 2 }, { vote: null })],
    ["log: s2 had", ({ act }) => act({ op: "start", server: 2 }, { log: [] })],
    ["log: s1 had", ({ act }) => act({ op: "start", server: 1 }, { leader: false, log: [] })],
    ["Fig2.AE3: s2 had", ({ act }) => act(2, { log: [] }, {})],
    ["LogMatching: s2 entry 2 of term 1 holds no value", ({ act }) => act(2, { log: log.with(1, [1, null]) })],
    [
      "Fig2.AE3: s2 writes entry 1 of term 2",
      ({ act }) => act(2, { term: 2, vote: null, snapshot: [1, 2], log: log.slice(1) })
    ]
  ])("drive and conform both report: %s", async ([text, step]) => {
    const it = await replicated(log)
    await step(it)
    expect(verdict(it.run)).toContain(text)
    expect(await conform(it.run)).toBe(verdict(it.run))
  })

  test.for(
    [
      ["AppliedUncommitted: s1 applies value 3 at index 3, and no", 2, { applied: [[3, 3]] }],
      ["AppliedUncommitted: s1 applies value 1 at index 2, where its log", 3, { applied: [[2, 1]] }],
      ["ApplyOrder: s1 applies value 1 at index 1, after index 1", 3, { applied: [[1, 1], [1, 1]] }],
      ["ApplyOrder: s1 applies value 3 at index 3, and has skipped index 2", 3, { applied: [[1, 1], [3, 3]] }],
      ["ApplyOrder: s1 applies value 2 at index 2, and has skipped index 1", 3, { applied: [[2, 2]] }],
      ["WriteLost: s1 acknowledges value 3, which no server has committed", 2, { acked: [3] }],
      ["Error: s1 fails: panic", 0, { error: "panic" }]
    ] as const
  )("%s", async ([text, commit, effects]) => {
    const { act, run } = await replicated(log)
    await act(1, { commit }, effects)
    expect(verdict(run)).toContain(text)
  })

  test.for([[2, undefined], [3, "ApplyOrder"]] as const)(
    "a server that has applied index 1 restarts and continues at index %i: %s",
    async ([index, rule]) => {
      const { act, run } = await replicated(log)
      await act(1, { commit: 3 }, { applied: [[1, 1]] })
      await act({ op: "start", server: 1 }, { leader: false }, { applied: [[index, index]] })
      expect(run.finish()?.rule).toBe(rule)
    }
  )

  test("the violation of an ignored rule is counted, and the run goes on to the loss", async () => {
    const aside: Array<Rule> = ["Fig2.RV2", "LeaderCompleteness", "StateMachineSafety", "Fig2.AE3"]
    const it = await replicated([[1, 1]], { aside })
    await it.act(1, { commit: 1 }, { applied: [[1, 1]], acked: [1] })
    const ack = it.run.transcript.length - 1
    await elect(it, 3, 2, 2)
    await it.act(3, { log: [[2, 2]] })
    await it.act(2, { log: [[2, 2]] })
    expect([it.run.violation, it.run.loss, it.run.violations.get("Fig2.RV2")?.count]).toEqual([undefined, undefined, 1])
    await it.act(3, { commit: 1 }, { applied: [[1, 2]] })
    expect(it.run.finish()).toMatchObject({ rule: "WriteLost", server: 3, against: ack })
    expect(it.run.violations.get("AppliedDiffers")?.first.reason).toContain("where s1 has applied value 1")
  })

  test("a value that nobody has proposed is not linearizable", async () => {
    const { act, run } = await replicated([[1, 9]])
    await act(1, { commit: 1 })
    expect(run.violation).toBeUndefined()
    expect(verdict(run)).toContain("NotLinearizable: the committed values (9)")
  })

  test("a write that takes effect before a write that was acknowledged earlier is not linearizable", async () => {
    const { act, run } = await replicated([[1, 4], [1, 1]])
    await act(1, { commit: 2 }, { acked: [1] })
    await run.propose(1)
    expect(verdict(run)).toContain("NotLinearizable")
  })
})

test.for([undefined, "unsaved-vote", "figure-8"] as const)(
  "conform and drive agree on runs with the bug %s",
  async (bug) => {
    let seed = 1
    const below = (n: number): number => (seed = seed * 48271 % 2147483647) % n
    let [rejected, applied] = [0, 0]
    for (let n = 0; n < 400 && (bug === undefined ? n < 20 : rejected < 2); n++) {
      const run = await Run.begin(createAdapter(bug), { servers: 3, seed: n })
      for (let k = 0; k < 500 && run.violation === undefined; k++) {
        const [kind, server, message] = [below(90), below(3) + 1, run.inFlight[below(run.inFlight.length || 1)]]
        if (kind < 55) await (message && (kind < 40 ? run.deliver(message, kind < 4) : run.lose(message)))
        else if (kind < 83) await (kind < 75 ? run.tick(server, 100) : run.propose(server))
        else await (kind < 85 ? run.restart(server) : run.compact(server))
      }
      const own = verdict(run)
      if (own !== undefined || n < 20) expect(await conform(run)).toBe(own)
      if (own !== undefined) rejected++
      applied += run.counts.applied
    }
    if (bug === undefined) expect([rejected, applied > 20]).toEqual([0, true])
    else expect(rejected).toBe(2)
  }
)
