// Each of these edits changes only the code, as a student does, and needs a property or a model of its own.
import { expect, test } from "vitest"
import { link } from "../../../check/playground/page/engine/link.ts"
import { compileRules } from "../../../check/playground/page/engine/Rules.ts"
import { suiteFor } from "../../../check/playground/search/bugs.ts"
import { checkLinearizable, kv } from "../../../entries/linearizability.ts"
import { playgroundData } from "../../support/Playground.ts"
import { edit, editsOf } from "./edits.ts"

const data = await playgroundData()

const storesZ = edit("src/raft/Replication.ts", `"command", value }`, `"command", value: "z" }`)

const rulesWith = (change) => {
  const { plainCode, texts } = compileRules(data, { edits: editsOf(data, change) })
  return { engine: link(plainCode), suite: suiteFor(data, texts) }
}

test.for([
  ["Validity", storesZ],
  ["ReadsAreFresh", edit("src/raft/Read.ts", "index: s.commitIndex", "index: s.lastApplied")],
  ["ChecksNeedReplies", edit("src/raft/Replication.ts", "{ ...s, recentActive: [] }", "{ ...s }")],
  ["AppliesEachEntry", edit("src/raft/Commit.ts", "lastApplied: s.lastApplied + 1", "lastApplied: s.commitIndex")]
])("the search finds a run that violates %s", async ([name, change]) => {
  const { engine, suite } = rulesWith(change)
  expect(await engine.runSearch({ from: suite }, () => {})).toMatchObject({ verdict: "found", name })
})

test("the history has the value that the client wrote, so a read of another value is not linearizable", () => {
  const { begin, historyOf, step } = rulesWith(storesZ).engine
  const commands = ["timeout s1", "propose s1 x", "read s1"]
  const end = commands.reduce((moment, command) => step(moment, command).at(-1), begin(["servers 1"]))
  expect(historyOf(end)).toMatchObject([{ op: "put", value: "x" }, { op: "get", output: "z" }])
  expect([checkLinearizable(historyOf(end), kv).verdict, ...end.violated]).toEqual(["illegal", "Validity"])
})
