/** The row of random calls after edits of the TypeScript rules, which a child process loads. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { projectSources } from "../../../../check/models/proof/projectSources.ts"
import type { Outcome } from "../../../../check/suite/rows/Row.ts"
import { spawnSync } from "../../../../check/tools/support/childProcess.ts"
import { temporaryDirectory } from "../../../support/temporary.ts"

type Edit = readonly [file: string, from: string, to: string]

const root = new URL("../../../../", import.meta.url).href

const script = `
  import { readFileSync } from "node:fs"
  import { compareCalls } from "${root}check/runs/calls/compareCalls.ts"
  import { callsOutcome } from "${root}check/suite/rows/calls.ts"
  const texts = JSON.parse(readFileSync(process.env.LOCKSTEP_MUTANT, "utf8"))
  const read = (path) => texts["${root}" + path] ?? readFileSync(new URL(path, "${root}"), "utf8")
  console.log(JSON.stringify(callsOutcome(await compareCalls({ seed: 3, runs: 5, read }), { seed: 3 })))`

const outcomeWith = (...edits: ReadonlyArray<Edit>): Outcome => {
  const texts: Record<string, string> = {}
  for (const [file, from, to] of edits) {
    const text = texts[root + file] ?? projectSources.read(file)
    expect(text).toContain(from)
    texts[root + file] = text.replace(from, to)
  }
  const env = { ...process.env, LOCKSTEP_MUTANT: join(temporaryDirectory(), "texts.json") }
  writeFileSync(env.LOCKSTEP_MUTANT, JSON.stringify(texts))
  const args = ["--import", `${root}check/zoo/hooks.ts`, "--input-type=module", "-e", script]
  const { status, stderr, stdout } = spawnSync(process.execPath, args, { env, encoding: "utf8" })
  expect(status, stderr).toBe(0)
  return JSON.parse(stdout)
}

test.each<Edit>([
  ["src/raft/Replication.ts", "const s = Follow(s1)", 'if (s1.role === "leader") throw new Error("asserted"); $&'],
  ["src/shards/Intents.ts", "const held = keys.toSorted()", 'throw new Error("asserted"); $&']
])("an assertion in %s that fails on invented arguments is reported as such", (...edit) => {
  expect(outcomeWith(edit)).toMatchObject({
    status: "failed",
    found: expect.stringContaining("the code throws on invented arguments, which may be unreachable (asserted)"),
    detail: expect.stringContaining("The check invented")
  })
})

test("an assertion that fails on a real event is not blamed on invented arguments", () => {
  const outcome = outcomeWith(["src/raft/Commit.ts", "s.lastApplied + 1", '(() => { throw new Error("asserted") })()'])
  expect(outcome).toMatchObject({ status: "failed", found: expect.stringContaining("the code throws (asserted)") })
  expect(outcome.detail).not.toContain("invented")
})

const newField: ReadonlyArray<Edit> = [
  ["src/raft/Server.ts", "handedOver: false", "$&, campaigns: 0"],
  ["spec/Server.tla", "handedOver   |-> FALSE", "$&, campaigns |-> 0"],
  ["src/raft/Election.ts", "currentTerm: s.currentTerm + 1,", "$& campaigns: s.campaigns + 1,"]
]

test("a new field of a server is compared", () => {
  const counted: Edit = ["spec/Election.tla", "!.currentTerm = @ + 1,", "$& !.campaigns = @ + 1,"]
  expect(outcomeWith(...newField, counted)).toMatchObject({ status: "ran" })
  expect(outcomeWith(...newField).found).toContain("campaigns is 1 in the code, and 0 in the specification")
})

test("a result of the code that is no TLA+ value fails the row", () => {
  expect(outcomeWith(["src/raft/Server.ts", "handedOver: false", "$&, partial: { ...NoPartial, data: new Map() }"]))
    .toMatchObject({ status: "failed", found: expect.stringContaining("the results cannot be compared") })
})

test("the manual declares the differences that the row ignores", () => {
  const outcome = outcomeWith(
    ["src/raft/Replication.ts", "sends.push(...sent.sends)", "$&; $&"],
    ["src/raft/Server.ts", "Members(configuration), configuration }", "Voters(configuration), configuration }"],
    ["src/shards/Intents.ts", "const held = keys.toSorted()", "$&.reverse()"]
  )
  expect(outcome).toMatchObject({ status: "ran" })
  for (const words of ["repeated messages", "a snapshot's `members`", "the order of sorted lists"]) {
    expect(projectSources.read("docs/check/random-calls.md")).toContain(words)
  }
})
