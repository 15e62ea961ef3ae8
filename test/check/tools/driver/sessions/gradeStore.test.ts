// Goal: the stage `sessions` asks for each method in turn, and explains the mistakes of chapters 6 and 7.
// Method: the starter and edits of the example, on the example's Raft. everyVariant.slow.test.ts has all edits.
import { expect, test } from "vitest"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { chapter, sections } from "../../../../../check/tools/driver/sessions/sections.ts"
import { readFileSync } from "node:fs"
import { gradeStore, storeText } from "../../../../../check/tools/driver/sessions/gradeStore.ts"
import { long } from "../../../../support/long.ts"
import { exampleWith } from "../campaign/exampleWith.ts"
import { classics, dropsWaitingRetry, edited, graded, load } from "./variants.ts"
import { slowTest } from "../../../../support/tier.ts"

const [empty, solved] = [starterFiles()["store.ts"]!, starterFiles(5)["store.ts"]!]

test.for(
  [
    ["export class Client", "incomplete", "Client.call"],
    ["export class Server", "incomplete", "Server.request"],
    ["Stage 5: Applies a committed", "incomplete", "Server.apply"],
    ["Stage 5: Returns all", "violated", "Server.snapshot"],
    ["Stage 5: Replaces the state", "violated", "Server.restore"]
  ] as const
)("the starter, solved up to %s, is %s at %s", long, async ([mark, verdict, method]) => {
  const text = solved.slice(0, solved.indexOf(mark)) + empty.slice(empty.indexOf(mark))
  expect(await graded(text)).toMatchObject({ verdict, finding: { method } })
})

test("the solved starter passes, and says what the runs met", async () => {
  const grade = await graded(solved, { runs: 60 })
  expect(storeText(grade, "", undefined)).toMatch(/^passed +60 runs[^]* [1-9]\d* gets at a deposed leader/)
})

test("a search that is too short to restore a snapshot is undecided", async () => {
  expect(await graded(solved, { runs: 20 })).toMatchObject({ verdict: "undecided" })
})

test.for(classics)("%s is blamed on %s, in a short illegal history", long, async ([, method, section, ...edits]) => {
  expect(await graded(edited(edits))).toMatchObject({
    verdict: "violated",
    finding: {
      method,
      section: sections[section],
      consequence: expect.stringContaining("not linearizable"),
      timeline: expect.toSatisfy((lines: Array<string>) => lines.length <= 14 && lines.some((it) => it[0] === "!"))
    }
  })
})

test("a leader that nothing disturbs commits its entries, also if the store proposes no more", long, async () => {
  const grade = await graded(edited([dropsWaitingRetry]))
  expect(grade).toMatchObject({ verdict: "incomplete", finding: { method: "Server.request" } })
  expect(storeText(grade, "", undefined)).toMatch(/proposes entry[^]*is elected in term/)
})

slowTest("a finding lists the private methods of the faulty call", async () => {
  const grade = await graded(edited([["seq <= session.seq", "seq === session.seq"]]))
  expect(grade).toMatchObject({ finding: { method: "Server.apply", helpers: ["execute"] } })
  expect(storeText(grade, "", undefined).replaceAll(/\s+/g, " ")).toContain("The mistake is there, or in `execute`")
})

test("a server that proposes nothing is sent to the exercise", async () => {
  const text = solved.slice(0, solved.indexOf("export class Server"))
    + empty.slice(empty.indexOf("export class Server"))
  expect(await graded(text)).toMatchObject({ finding: { reason: "Server.request proposes no request" } })
})

test("a timeline shows what the store prints, without control characters", async () => {
  const grade = await graded(edited([["this.seq += 1", `console.log("\\x1b[2J", 7); this.absent()`]]))
  expect(storeText(grade, "", undefined)).toMatch(
    /^VIOLATED +Client\.call throws .*store\.ts:\d+[^]*prints \\\w+\[2J 7/
  )
})

test("a Raft that fails leaves the store unjudged", async () => {
  const raft = exampleWith()
  const grade = await gradeStore(await load(solved), {
    ask: (request) => request.op === "compact" ? { error: "no disk" } : raft.ask(request),
    close: () => {}
  })
  expect(grade).toMatchObject({ verdict: "undecided", reason: expect.stringMatching(/^raft\.ts .*no disk/) })
})

test("each section that a finding names is a heading of the chapter", () => {
  const lines = readFileSync(new URL(`../../../../../${chapter}`, import.meta.url), "utf8").split("\n")
  expect(lines).toEqual(expect.arrayContaining(Object.values(sections).map((it) => `## ${it}`)))
})
