// Goal: a finding names the student's mistake, its rule and a lesson. Method: drive the example with each mistake.
import { readdirSync, writeFileSync } from "node:fs"
import { basename, join } from "node:path"
import { expect, test } from "vitest"
import { lessonName } from "../../../../../check/playground/lessonNames.ts"
import { judge } from "../../../../../check/tools/conformance/judge.ts"
import { verdictText } from "../../../../../check/tools/conformance/report.ts"
import type { State } from "../../../../../check/tools/driver/adapter/protocol.ts"
import { driverLessons, explanationOf } from "../../../../../check/tools/driver/explanation/Explanation.ts"
import { stepLessons } from "../../../../../check/tools/driver/explanation/stepRules.ts"
import { drive, pageOf, textOf } from "../../../../../entries/drive.ts"
import { blank } from "../../../../../check/tools/driver/run/lines.ts"
import type { Exchange } from "../../../../../check/tools/driver/run/Run.ts"
import { long } from "../../../../support/long.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { mistakes } from "./mistakes.ts"

const directory = temporaryDirectory()

const names = readdirSync(new URL("../../../../../check/playground/lessons", import.meta.url))
  .map((file) => lessonName(basename(file, ".txt")))

test("each rule's lesson exists, and no two lessons share a name", () => {
  expect(names).toEqual(expect.arrayContaining(Object.values(driverLessons)))
  expect(names).toEqual(expect.arrayContaining(Object.values(stepLessons)))
  expect(new Set(names).size).toBe(names.length)
})

test.each<[keyof typeof mistakes, RegExp, string]>([
  ["an unsaved vote", /votedFor: .* had not saved it/, "crash-and-restart"],
  ["two votes in a term", /votedFor: .* and now for s\d/, "election"],
  ["a vote for any log", /Fig2.RV2: .* votes for/, "log-repair"],
  ["a commit of an earlier term", /Fig2.L4: .*Figure 8/, "figure-8"],
  ["a reply of an earlier term", /Fig2.L4: .* which only/, "late-reply"],
  ["entries from a deposed leader", /Fig2.AE1: .* obeys s\d, the leader of term/, "partition"],
  ["a truncation at every request", /Fig2.AE3: .* deletes .* although no entry/, "truncation"],
  ["no truncation at a conflict", /Fig2.AE3: .* fails to delete/, "log-repair"],
  ["a conflicting tail after a snapshot", /Fig13.IS7: .* installs a snapshot .* fails to discard/, "snapshots"],
  ["a snapshot that is compared by its index alone", /Fig13.IS7: .* commits its own entries/, "snapshots"],
  ["a snapshot that always empties the log", /Fig13.IS6: .* discards later entries/, "snapshots"],
  ["a snapshot that replaces a newer one", /Fig13.IS5: .* in place of its newer one/, "snapshots"],
  ["a snapshot that the state machine never gets", /Fig13.IS8: .* installs a snapshot/, "snapshots"],
  ["a snapshot with the current term", /Compaction: .* but that entry has term/, "snapshots"],
  ["a compaction of one entry too many", /Compaction: .* changes the rest of its log/, "snapshots"],
  ["an unsaved snapshot", /Compaction: .* restarts with none/, "snapshots"],
  ["a refused snapshot", /Stuck: /, "snapshots"]
])("%s is explained", long, async (mistake, headline, lesson) => {
  const text = textOf(await drive(mistakes[mistake], { seed: 3 }))
  expect(text.split("\n")[0]).toMatch(headline)
  expect(text).toContain(`Lesson: lockstep playground --lesson ${lesson}\n`)
  expect(names).toContain(lesson)
})

test("programs see the rule and the signature of the failed check", async () => {
  const report = await drive(mistakes["a conflicting tail after a snapshot"])
  expect(report).toMatchObject({
    finding: {
      violation: { rule: "Fig2.AE3" },
      saved: { rule: "Fig2.AE3" },
      signature: "Fig2.AE3 at deliver InstallSnapshot: sN writes entry N of term N; before entry N of term N "
        + "comes entry N of term N"
    }
  })
  expect(textOf(report)).toContain("this finding's id is Fig2.AE3")
  expect(textOf(report)).not.toContain("AppendEntries 3")
})

test("a livelock shows its cycle before its steps", long, async () => {
  const report = await drive(mistakes["a refused snapshot"])
  for (const shown of [textOf(report), pageOf(report)]) {
    expect(shown).toMatch(/cycle of messages[^]*InstallSnapshot[^]*The states after[^]*The run \(/)
  }
})

const tail: State["log"] = [[1, 7], [1, 8], [1, 9]]

test.each<[string, string, Partial<State>, Partial<State>, string]>([
  ["an older snapshot", "InstallSnapshot", { snapshot: [3, 2] }, { snapshot: [2, 2] }, "Fig13.IS5"],
  ["a snapshot with another term", "InstallSnapshot", {}, { snapshot: [2, 1] }, "Fig13.IS5"],
  ["a deposed leader's snapshot", "MsgSnap", { term: 3 }, { term: 3, snapshot: [2, 2] }, "Fig13.IS1"],
  ["a snapshot in an unnamed message", "", { log: tail }, { snapshot: [2, 2], log: [[1, 9]] }, "Fig13.IS7"],
  ["a chunk that commits", "append, chunk of a snapshot", { log: tail }, { log: tail, commit: 2 }, "Fig13.IS7"],
  ["a compaction during a request", "Append Snapshot:nil", { log: tail }, { snapshot: [2, 1] }, "Fig2.AE3"]
])("%s has its rule", (_, text, before, after, rule) => {
  const exchange = (server: number, op: string, state: Partial<State>): Exchange =>
    ({
      step: { op, server },
      outcome: { state: { ...blank, term: 2, ...state } },
      message: { from: 1, step: 0, text }
    }) as Exchange
  const transcript = [
    exchange(1, "tick", { leader: true, snapshot: [2, 2] }),
    exchange(2, "tick", before),
    exchange(2, "deliver", after)
  ]
  expect(explanationOf({ rule: "Fig2.AE3", server: 2, reason: "", step: 2 }, transcript).rule).toBe(rule)
})

test.each([
  ["applyCh delivers index 2, but the service expects index 1", "ApplyOrder", "replication"],
  ["applyCh delivers index 2, but …: the snapshot of index 3 has overtaken the entry", "ApplyOrder", "snapshots"],
  ["applyCh delivers the snapshot of index 1 with SnapshotIndex 2", "MachineDiffers", "snapshots"],
  ["the service receives a snapshot of 0 bytes that it has not written", "MachineDiffers", "snapshots"],
  ["panic: applyCh delivers no snapshot", "Error", "how-raft-agrees"]
])("a lab's error has its rule: %s", (error, rule, lesson) => {
  const reason = `s1 fails: ${error}`
  expect(explanationOf({ rule: "Error", server: 1, reason, step: 0 }, [])).toMatchObject({ rule, reason, lesson })
})

test("conform cites Figure 13 for a line that keeps a conflicting tail", async () => {
  const report = await drive(mistakes["a conflicting tail after a snapshot"])
  if (report.verdict !== "violated") throw new Error("the bug was not found")
  const file = join(directory, "run.ndjson")
  writeFileSync(file, report.finding.lines.map((line) => `${JSON.stringify(line)}\n`).join(""))
  const verdict = await judge([file])
  expect(verdict.broken?.rule).toBe("Fig2.AE3")
  expect(verdictText([file], verdict)).toMatch(/Figure 13, InstallSnapshot 7[^]*--lesson snapshots/)
})
