// Goal: a report describes what happened, and escapes an adapter's text. Method: reports about the example adapter.
import { expect, test } from "vitest"
import { drive, pageOf, textOf } from "../../../../../entries/drive.ts"
import type { Adapter, Reply } from "../../../../../entries/drive.ts"
import { commandLine } from "../../../../../check/tools/driver/report/quoted.ts"
import { storyOf } from "../../../../../check/tools/driver/report/story.ts"
import type { Exchange } from "../../../../../check/tools/driver/run/Run.ts"
import { execFileSync } from "../../../../../check/tools/support/childProcess.ts"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { createAdapter } from "../../../../../examples/adapters/typescript/adapter.ts"

const changed = (adapter: Adapter, change: (reply: Reply) => Reply): Adapter => ({
  ask: (request) => change(adapter.ask(request) as Reply),
  close: () => {}
})

test("a finding has its steps, the rule with its place in the paper, the loss and the command", async () => {
  const text = textOf(await drive(createAdapter("unsaved-vote")), { replay: ["lockstep", "a b"] })
  expect(text).toMatch(/^VIOLATED {2}votedFor: s\d voted for/)
  expect(text).toContain("  1-3  all servers start: follower, term 0, vote none, commit 0, log []\n")
  expect(text).toMatch(/^\* +5 +(s\d) receives from (s\d) \(sent in step 4\): RequestVote.*\n +→ \1: .* vote \2,/m)
  expect(text).toMatch(/^! +6 +(s\d) crashes and restarts\n +→ \1: follower, term 1, vote none/m)
  expect(text).toContain("Rule votedFor. Figure 2, State")
  expect(text).toMatch(/^A loss that a client can see[^]*acknowledges \d+ as committed[^]*^Rule WriteLost/m)
  expect(text).toMatch(/Replay:\n {2}lockstep 'a b'$/)
})

test("a loss within the finding's own steps is not printed twice", async () => {
  const text = textOf(await drive(createAdapter("stale-tail"), { scenario: "stale-tail" }))
  expect(text).not.toMatch(/^A loss/m)
  expect(text.match(/^Rule /gm)).toHaveLength(2)
})

test("a finding without a loss is not called harmless", async () => {
  const report = await drive(createAdapter("unsaved-vote"))
  if (report.verdict !== "violated") throw new Error(`the verdict is ${report.verdict}`)
  const { loss: _, ...finding } = report.finding
  expect(textOf({ ...report, finding })).not.toContain("loss")
})

test("a pass lists what could not be judged with this adapter", async () => {
  const whole = textOf(await drive(createAdapter(), { runs: 6 }))
  const limited = changed(
    createAdapter(),
    (reply) => reply.traits ? { traits: { ...reply.traits, restart: false } } : { ...reply, acked: [] }
  )
  const text = textOf(await drive(limited, { runs: 6 }))
  expect(text).toMatch(/^passed +no rule was violated in 6 runs/)
  for (const gap of [`persistence: the adapter's trait "restart" is false`, "acknowledged writes: no reply"]) {
    expect(text).toContain(gap)
    expect(whole).not.toContain(gap)
  }
})

test("markup and control characters of an adapter are escaped, on the terminal and on the page", async () => {
  const odd = "</div><img src=x>\u001b[2J\r\nforged\u202e"
  const talkative = changed(
    createAdapter("unsaved-vote"),
    (reply) => ({ ...reply, sent: reply.sent?.map((sent) => ({ ...sent, text: sent.text + odd })) })
  )
  const throwing = changed(createAdapter(), (reply) => reply.state?.leader ? { ...reply, error: odd } : reply)
  const found = [await drive(talkative), await drive(throwing)]
  const failure = { failure: "died", message: odd, requests: [], stderr: odd } as const
  for (const report of [...found, { ...found[0]!, verdict: "failed", failure } as const]) {
    const [text, page] = [textOf(report, { replay: [odd] }), pageOf(report, { replay: [odd] })]
    expect(text).toContain("<img src=x>\\u001b[2J")
    expect(page).toContain("&lt;img src=x&gt;\\u001b[2J")
    expect(page).not.toContain("<img")
    expect((text + page).replaceAll("\n", "")).not.toMatch(/[\p{Cc}\p{Bidi_Control}]/u)
    expect(text).not.toMatch(/^forged/m)
  }
})

test("the page has an arrow for each delivered message, and marks both steps of the violation", async () => {
  const report = await drive(createAdapter("stale-tail"), { scenario: "stale-tail" })
  const page = pageOf(report)
  const delivered = textOf(report).match(/\d {2}s\d receives from /g)!
  const diagrams = page.split('<div class="diagram ').slice(1)
  expect(diagrams).toHaveLength(2)
  for (const diagram of diagrams) {
    expect(diagram.match(/<path class="message"/g)).toHaveLength(delivered.length)
    expect(diagram.match(/<rect class="state \w+ (violating|against)"/g)).toHaveLength(2)
  }
  expect(page).not.toMatch(/NaN|undefined/)
})

test("idle ticks of one server are one event, unless a violation names one", () => {
  const state = { term: 0, vote: null, leader: false, commit: 0, snapshot: [0, 0], log: [] } as const
  const exchange = (step: Exchange["step"]): Exchange => ({
    step,
    outcome: { state, sent: [], applied: [], acked: [] },
    entailed: false
  })
  const ticks = [10, 20, 40].map((ms) => exchange({ op: "tick", server: 1, ms }))
  const told = (kept: ReadonlyArray<number>) =>
    storyOf([exchange({ op: "start", server: 1 }), ...ticks], kept).map(({ action, number }) => `${number} ${action}`)
  expect(told([])).toEqual(["1 s1 starts", "4 s1's clock advances by 70 ms"])
  expect(told([2])).toEqual(["1 s1 starts", "3 s1's clock advances by 30 ms", "4 s1's clock advances by 40 ms"])
})

test.skipIf(findProgram(["bash"]) === undefined)("a shell reads a command line as the same words (needs bash)", () => {
  const words = ["plain", "", "a b", "it's", "$HOME", "*", "~", "#", "a\\b", "é", "line\nbreak's \\ é", "\u001b1"]
  const printed = execFileSync("bash", ["-c", commandLine(["printf", "%s\\0", ...words])], { encoding: "utf8" })
  expect(printed.split("\0").slice(0, -1)).toEqual(words)
})

test("a server that has voted for itself is no candidate after a restart, or after it has led", () => {
  const roles = (...steps: ReadonlyArray<readonly [op: "start" | "compact", term: number, leader?: boolean]>) =>
    storyOf(
      steps.map(([op, term, leader = false]): Exchange => {
        const state = { term, vote: term === 0 ? null : 1, leader, commit: 0, snapshot: [0, 0], log: [] } as const
        return { step: { op, server: 1 }, outcome: { state, sent: [], applied: [], acked: [] }, entailed: false }
      }),
      []
    ).map(({ role }) => role).join(" ")
  expect(roles(["start", 0], ["compact", 1], ["compact", 1], ["start", 1], ["compact", 1]))
    .toBe("follower candidate candidate follower follower")
  expect(roles(["start", 0], ["compact", 1, true], ["compact", 1], ["compact", 2]))
    .toBe("follower leader follower candidate")
})

test("a report omits a connection that the violating restart breaks, unless that has an effect", async () => {
  const report = await drive(createAdapter("unsaved-vote"))
  if (report.verdict !== "violated") throw new Error("the bug was not found")
  const { finding } = report
  const last = finding.transcript.at(-1)!
  const cut: Exchange = { ...last, step: { op: "cut", server: last.step.server, peer: 1 }, entailed: true }
  const told = (extra: Exchange): string =>
    textOf({ ...report, finding: { ...finding, transcript: [...finding.transcript, extra] } })
  expect(told(cut)).not.toContain("breaks")
  expect(told({ ...cut, outcome: { ...cut.outcome, acked: [1] } })).toContain("breaks")
})
