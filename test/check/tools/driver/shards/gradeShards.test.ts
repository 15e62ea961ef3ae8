// Goal: the stage `shards` asks for each method in turn, and explains a mistake by a short timeline.
// Method: the starter and edits of the example. everyVariant.slow.test.ts has all edits.
import { readFileSync } from "node:fs"
import { expect, test } from "vitest"
import { shards } from "../../../../../check/tools/driver/shards/gradeShards.ts"
import { chapter, sections } from "../../../../../check/tools/driver/shards/sections.ts"
import { starterFiles } from "../../../../../check/tools/driver/stages/starter.ts"
import { long } from "../../../../support/long.ts"
import { edited, endless, graded, illegal, lateGet, ofRebalance, rememberedRefusal, tableOfGroup } from "./variants.ts"

const [empty, solved] = [starterFiles()["shards.ts"]!, starterFiles(6)["shards.ts"]!]

test.for(
  [
    ["Stage 6: Returns the owners", "rebalance"],
    ["Stage 6: Begins a call", "Client.call"],
    ["Stage 6: Handles a message", "Server.receive"],
    ["Stage 6: Applies a request", "Server.serve"],
    ["Stage 6: Runs regularly", "Server.tick"],
    ["Stage 6: Applies a configuration", "Server.reconfigure"],
    ["Stage 6: Applies a migration", "Server.install"],
    ["Stage 6: Applies a confirmation", "Server.forget"],
    ["Stage 6: Returns all", "Server.snapshot"],
    ["Stage 6: Replaces the state", "Server.restore"]
  ] as const
)("the starter, solved up to %s, is asked for %s", long, async ([mark, method]) => {
  const end = solved.indexOf("Stage 6: Returns whether")
  const blank = empty.slice(empty.indexOf(mark), empty.indexOf("Stage 6: Returns whether"))
  const grade = await graded(solved.slice(0, solved.indexOf(mark)) + blank + solved.slice(end))
  expect(grade).toMatchObject({ finding: { method } })
})

test("the solved starter passes, and says what the runs met", async () => {
  const grade = await graded(solved, { runs: 120 })
  expect(shards.text(grade, undefined, undefined)).toMatch(/^passed +120 runs[^]* [1-9]\d* migrations/)
})

test("a search that is too short to move a shard is undecided", async () => {
  expect(await graded(solved, { runs: 10 })).toMatchObject({
    verdict: "undecided",
    reason: "the runs met no migrations"
  })
})

test("a timeline has only the events that lead to the mistake and its consequence", async () => {
  const [, , , ...edits] = endless.find(([name]) => name === "a shard that is sent only once")!
  const grade = await graded(edited(edits))
  expect("finding" in grade && grade.finding.timeline.map((line) => line.replaceAll(/\d/g, "N"))).toEqual([
    "    N  --  configuration N has shard N (key x) at gN, shard N (key y) at gN, shard N (key z) at gN",
    "    N  --  configuration N moves shard N from gN to gN",
    "    N  gN  reconfigure(configuration N) → freezes shard N; sends shard N for configuration N to gN (lost)",
    "    N  gN  reconfigure(configuration N) → waits for shard N",
    "!   N  gN  tick()"
  ])
})

test.for([1, 2, 3, 4, 5])(
  "with seed %i, the first run catches a late get that lowers the saved number",
  long,
  async (seed) => {
    expect(await graded(edited([lateGet]), { seed, runs: 1 })).toMatchObject({
      verdict: "violated",
      finding: {
        reason: expect.stringMatching(/^Server\.serve lowers/),
        consequence: expect.stringContaining("not linearizable")
      }
    })
  }
)

test("the finding for one table of duplicates in a group says that the design is correct", async () => {
  const text = shards.text(await graded(edited(tableOfGroup), { runs: 1 }), undefined, undefined)
  expect(text.replaceAll(/\s+/g, " ")).toMatch(/whole group is a correct design[^]*one table for each shard/)
  expect(empty).toMatch(/whole group is a correct design[^]*one table for each shard/)
})

test("the timeline of a repeated refusal has the first refusal", async () => {
  const grade = await graded(edited([rememberedRefusal]))
  const lines = "finding" in grade ? grade.finding.timeline : []
  const refusal = /g\d {2}serve\(.*?\) →/.exec(lines.find((line) => line[0] === "!")!)![0]
  const arrival = lines.findIndex((line) => line.includes("serves shard"))
  expect(lines.slice(0, arrival)).toContainEqual(expect.stringContaining(refusal))
})

test.for([illegal[0]!, ...ofRebalance])("%s: the finding names %s", long, async ([, method, section, ...edits]) => {
  expect(await graded(edited(edits))).toMatchObject({
    verdict: "violated",
    finding: { method, section: sections[section] }
  })
})

test.for(
  [
    [
      "this.host.propose(message)",
      "this.host.propose({ message })",
      /^Server\.receive proposes \{ message.* which is no Request or/
    ],
    [
      "this.host.propose(message)",
      `message.operation.key = "q"; this.host.propose(message)`,
      /^Server\.receive proposes .*no client has sent/
    ],
    ["this.host.propose(message)", "this.absent()", /^Server\.receive throws TypeError.*\(shards\.ts:\d+\)$/],
    [
      "this.host.propose(message)",
      "this.frozen = undefined",
      /^Server\.receive leaves `frozen` as undefined, which is no array/
    ],
    ["send(migration.to, migration)", "send(migration, migration.to)", /^Server\.tick sends to .* which is no group/],
    [
      `{ type: "request", client: this.id`,
      "{ client: this.id",
      /^Client\.call sends .* which is no Request \(shards\.ts:\d+\)$/
    ],
    ["const count =", "throw new Error(`no`); const count =", /^rebalance throws Error: no \(shards\.ts:\d+\)$/]
  ] as const
)("%s, changed to %s, gets one line", async ([old, replacement, reason]) => {
  expect(await graded(edited([[old, replacement]]))).toMatchObject({
    finding: { reason: expect.stringMatching(reason) }
  })
})

test("each section that a finding names is a heading of the chapter", () => {
  const lines = readFileSync(new URL(`../../../../../${chapter}`, import.meta.url), "utf8").split("\n")
  expect(lines.map((line) => line.replace(/^###/, "##"))).toEqual(
    expect.arrayContaining(Object.values(sections).map((it) => `## ${it}`))
  )
})
