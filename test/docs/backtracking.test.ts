// Goal: the worked example of log backtracking has the numbers of its scenario. Method: run the scenario, and build the
// rows of the page's two tables from its steps.
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { openScenario } from "../../check/models/scenarios/runner/Scenario.ts"
import type { Tree } from "../../check/models/scenarios/runner/Scenario.ts"
import type { AppendEntriesResponse } from "../../src/raft/Message.ts"
import { entriesFrom, lastIndex, termAt } from "../../src/raft/Server.ts"
import { root } from "./Page.ts"

const read = (file: string): string => readFileSync(join(root, file), "utf8")

const rows = read("docs/learn/2-replication.md").split("\n")
  .filter((line) => /^\| s\d /.test(line))
  .map((line) => line.replaceAll("*", "").split("|").map((cell) => cell.trim()).filter((cell) => cell !== ""))

const momentsOf = (
  { children, moment }: Tree
): ReadonlyArray<Tree["moment"]> => [moment, ...children.flatMap(momentsOf)]

/** The moments from s1's election in term 7 on. */
const moments = momentsOf(openScenario(read("check/models/scenarios/conflicting-backup.txt")))
  .filter((moment) => moment.kind === "raft")
  .filter(({ servers }) => servers.get("s1")!.currentTerm === 7 && servers.get("s1")!.role === "leader")

const replyOf = ({ conflictIndex, conflictTerm, matchIndex, success }: AppendEntriesResponse): string =>
  success
    ? `yes, up to index ${matchIndex}`
    : `no: ${conflictTerm === 0 ? "nothing" : `term ${conflictTerm}`} from index ${conflictIndex}`

test("the example of log backtracking starts from the logs of its scenario", () => {
  const logs = Array.from(
    moments[0]!.servers,
    ([id, { log }]) => [id, ...entriesFrom(log, 1, lastIndex(log)).map(({ term }) => `${term}`)]
  )
  expect(rows.slice(0, 3)).toEqual(logs)
})

test("the example of log backtracking has the requests and replies of its scenario", () => {
  const rounds = moments.flatMap(({ event }) => {
    if (event?.step?.message?.type !== "AppendEntriesResponse" || event.ignored) return []
    const { after, before, message } = event.step
    const prevLogIndex = before.nextIndex[message.source]! - 1
    const next = after.nextIndex[message.source]
    return [[message.source, prevLogIndex, termAt(before.log, prevLogIndex), replyOf(message), next].map(String)]
  })
  expect(rows.slice(3).map((row) => row.slice(0, 5))).toEqual(rounds)
})
