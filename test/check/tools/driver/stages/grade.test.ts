// Goal: each stage asks for its own handlers, and no later ones. Method: starters with some stages solved.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { expect, test } from "vitest"
import type { Adapter } from "../../../../../check/tools/driver/adapter/Adapter.ts"
import { grade, stages } from "../../../../../check/tools/driver/stages/grade.ts"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { exampleWith } from "../campaign/exampleWith.ts"

const solution = async (solved: number, old = "", mistake = ""): Promise<Adapter> => {
  const directory = temporaryDirectory()
  const files = starterFiles(solved)
  expect(files["raft.ts"]).toContain(old)
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(directory, name), name === "raft.ts" ? text.replace(old, mistake) : text)
  }
  return (await import(pathToFileURL(join(directory, "adapter.ts")).href)).createAdapter()
}

const verdicts = async (adapter: Adapter): Promise<string> => {
  const all: Array<string> = []
  for (const stage of stages) all.push((await grade(adapter, stage, { runs: 14 })).verdict)
  return all.join(" ")
}

test.for(
  [
    [0, "incomplete incomplete incomplete incomplete"],
    [1, "passed incomplete incomplete incomplete"],
    [2, "passed passed violated incomplete"],
    [3, "passed passed passed incomplete"],
    [4, "passed passed passed passed"]
  ] as const
)("the starter with %i stages solved: %s", async ([solved, expected]) => {
  expect(await verdicts(await solution(solved))).toBe(expected)
})

test("the example passes every stage", async () => {
  expect(await verdicts(exampleWith())).toBe("passed passed passed passed")
})

test("a search that is too short to install a snapshot is undecided", async () => {
  expect(await grade(exampleWith(), "snapshots", { runs: 1 })).toMatchObject({ verdict: "undecided" })
})

test.for(
  [
    ["rare heartbeats", "election", "timerMs = HEARTBEAT_MS", "timerMs = 1000", /^incomplete.*without a fault/],
    ["a unanimous election", "election", "2 * count >", "count >=", /^incomplete.*no new leader/],
    ["two votes in a term", "election", "(this.vote ?? candidate) !== candidate", "false", /^violated/],
    ["a vote counted twice", "election", "add(voter)", "add(this.votes.size)", /^violated/],
    ["an exception", "election", "this.term += 1", "this.absent()", /^violated.*raft\.ts:\d+/],
    ["no acknowledgement", "replication", "this.waiting.add(value)", "", /^incomplete.*acknowledge/],
    ["a unanimous commit", "replication", "!this.isMajority(copies)", "copies <= this.peers.length", /^undecided/],
    ["the commit of an old term", "replication", "this.termAt(index) === this.term", "true", /^violated/]
  ] as const
)("%s fails the stage %s", async ([, stage, old, mistake, expected]) => {
  const result = await grade(await solution(4, old, mistake), stage, { runs: stage === "election" ? 500 : 4 })
  const reason = "finding" in result ? result.finding.violation.reason : "reason" in result ? result.reason : ""
  expect(`${result.verdict} ${reason}`).toMatch(expected)
})
