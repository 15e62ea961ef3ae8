// Goal: a finding of the check of each step is short, readable and replayable, and a pass says what it has left out.
import { expect, test } from "vitest"
import { replay } from "../../../../../check/tools/driver/campaign/replay.ts"
import { parseSavedRun, savedRunText } from "../../../../../check/tools/driver/report/savedRun.ts"
import { textOf } from "../../../../../check/tools/driver/report/text.ts"
import { grade } from "../../../../../check/tools/driver/stages/grade.ts"
import { loadAdapter } from "../../../../../check/tools/driver/stages/loadAdapter.ts"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { example, graded, other, renamed, written } from "./solutions.ts"
import { slowTest } from "../../../../support/tier.ts"

test("a finding names the method, the rule and the lesson, and its saved run passes after the fix", async () => {
  const mistake = ["this.vote = candidate", ""]
  const report = await graded(example, mistake, "election")
  if (report.verdict !== "violated") return expect(report.verdict).toBe("violated")
  expect(textOf(report)).toMatch(/^VIOLATED +Fig2\.RV2: .* `grantVote`, called by `receive`\n[^]*--lesson election/)
  expect(report.finding.transcript).toHaveLength(5)
  const saved = parseSavedRun(savedRunText(report.finding.saved), "run.json")
  const replayed = async (edits: ReadonlyArray<string>) =>
    replay(await loadAdapter(written(example, edits), "election"), saved)
  expect(await replayed(mistake)).toMatchObject({ finding: { explanation: report.finding.explanation } })
  expect(await replayed([])).toMatchObject({ verdict: "passed", gone: "Step" })
})

test.for(
  [
    [0, "election", "incomplete"],
    [1, "election", "passed"],
    [1, "replication", "incomplete"],
    [2, "replication", "passed"],
    [2, "persistence", "violated"],
    [3, "persistence", "passed"],
    [3, "snapshots", "incomplete"]
  ] as const
)("with %i stages solved, the stage %s is %s", async ([solved, stage, verdict]) => {
  const result = await graded(starterFiles(solved), [], stage, 12)
  expect(result.verdict).toBe(verdict)
  expect(result).not.toHaveProperty("summary.unchecked")
})

test("a renamed handler is not blamed for a mistake of `receive`", async () => {
  const [files] = renamed(example, ['        this.role = "follower"\n        this.reset', "        this.reset"])
  expect(await graded(files, [], "election")).toMatchObject({ finding: { explanation: { handler: "receive" } } })
})

test.for([[0, "election"], [1, "replication"], [3, "snapshots"]] as const)(
  "with %i stages solved and renamed methods, the stage %s is incomplete",
  async ([solved, stage]) => {
    expect((await graded(renamed(starterFiles(solved), [])[0], [], stage, 12)).verdict).toBe("incomplete")
  }
)

test("a `receive` that handles a request itself is blamed, and not the method that commits for it", async () => {
  const inline = `const match = message.prev[0] + message.entries.length
        if (message.prev[0] <= this.lastIndex()) this.commitUpTo(Math.min(message.commit, match))
        return this.send(from, { type: "Appended", match })`
  const edits = ["return this.send(from, this.append(message.prev, message.entries, message.commit))", inline]
  expect(await graded(example, edits, "replication")).toMatchObject({
    finding: { explanation: { handler: "receive" } }
  })
})

const findingOf = async (edits, stage) => {
  const report = await graded(other, edits, stage, 50)
  return report.verdict === "violated" ? report.finding.explanation : report.verdict
}

const withMethod = (text) => ["  private end()", `  ${text}\n  private end()`]

slowTest("a helper that only checks the term is not blamed for the log", async () => {
  const sharedHelper = [
    ...withMethod('accept(m) { this.rearm(); this.role = "follower" }'),
    '    this.rearm()\n    this.role = "follower"',
    "    this.accept(m)"
  ]
  const keepsNothing = ["this.termOf(index) === term ? this.log.slice(index - this.snapshot[0]) : []", "[]"]
  expect(await findingOf([...sharedHelper, ...keepsNothing], "snapshots")).toMatchObject({ handler: "onSnapshot" })
})

test("a finding lists the helpers whose results the method has used", async () => {
  const edits = [...withMethod("isFresh() { return true }"), "&& isFresh &&", "&& this.isFresh() &&"]
  expect(await findingOf(edits, "replication")).toMatchObject({
    handler: "onRequestVote",
    reason: expect.stringMatching(/, or in `end`, `termOf` or `isFresh`, whose results it uses$/)
  })
})

test("a wrong last entry is blamed on the method that has returned it", async () => {
  const edits = [
    ...withMethod("last() { return [this.end(), 0] }"),
    "[this.end(), this.termOf(this.end())!]",
    "this.last()"
  ]
  expect(await findingOf(edits, "replication")).toMatchObject({ handler: "last", rule: "Fig2.C1" })
})

test("a quorum of half the servers is found, with four of them", async () => {
  const edits = [
    ...withMethod("isQuorum(count) { return 2 * count >= this.peers.length + 1 }"),
    "2 * this.ballots.length > this.peers.length + 1",
    "this.isQuorum(this.ballots.length)"
  ]
  expect(await findingOf(edits, "election")).toMatchObject({ handler: "isQuorum", rule: "Fig2.C2" })
})

const noOp = ['    this.role = "leader"\n', '    this.role = "leader"\n    this.log.push([this.term, null])\n']

test("a candidate that wins at once with old votes is not blamed for its no-op", async () => {
  const edits = [
    ...noOp,
    "this.ballots = [this.id]",
    "this.ballots = [...new Set([...this.ballots, this.id])]",
    "this.termOf(this.end())!] })\n",
    "this.termOf(this.end())!] })\n    if (2 * this.ballots.length > this.peers.length + 1) this.becomeLeader()\n",
    " || this.ballots.includes(m.from)) return\n    this.ballots.push(m.from)",
    ") return\n    this.ballots = [...new Set([...this.ballots, m.from])]"
  ]
  expect(await findingOf(edits, "election")).toMatchObject({ reason: expect.stringContaining("kept the votes") })
})

test("the first stage does not ask a follower to store a no-op", async () => {
  const edits = [
    ...noOp,
    "next: this.end() + 1, match: 0",
    "next: this.end(), match: 0",
    "    const [prev, term] = m.prev\n",
    '    if (m.prev) return this.post(m.from, { type: "Rejected", next: 1 })\n    const [prev, term] = m.prev\n',
    "    this.sendTo(m.from)\n",
    ""
  ]
  expect(await findingOf(edits, "election")).toBe("passed")
})

test("an exception names its method", async () => {
  expect(await graded(other, ["this.term++", "this.absent()"], "election")).toMatchObject({
    finding: { violation: { rule: "Error", reason: expect.stringMatching(/raft\.ts:\d+\), in `startElection`$/) } }
  })
})

test.for(
  [
    [
      "a new message",
      ["this.sinceBeat = 0\n", `this.sinceBeat = 0\nthis.post(this.peers[0], { type: "Hello" })\n`],
      /message/
    ],
    ["other constants", [
      "{ min: 150, max: 300 }",
      "{ least: 150, max: 300 }",
      "MS.min +",
      "MS.least +",
      "MS.min)",
      "MS.least)"
    ], /timers/]
  ] as const
)("a solution with %s passes, and says what was not checked", async ([, edits, text]) => {
  expect(await graded(other, edits, "election", 2))
    .toMatchObject({ verdict: "passed", summary: { unchecked: [expect.stringMatching(text)] } })
})

test("another adapter passes, and says that no single step was checked", async () => {
  const report = await grade(exampleWith(), "election", { runs: 2 })
  expect(report.verdict === "passed" && textOf(report)).toMatch(/Not judged:\n {2}single steps/)
})
