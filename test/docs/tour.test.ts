// Goal: whoever breaks a rule or writes a story as the tour says sees what it says. Method: the same mistakes, in sources of a
// process's own; the same story.
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { makeMutant } from "../../check/zoo/mutants/Workshop.ts"
import type { Edit } from "../../check/zoo/mutants/Mutant.ts"
import { runScenario } from "../../check/models/Scenario.ts"
import { blocksOf, folder, root } from "./Page.ts"

const hooks = fileURLToPath(new URL("../../check/zoo/hooks.ts", import.meta.url))
const tour = readFileSync(join(root, "docs/internals/reading-the-code.md"), "utf8")

const rule = "&& termAt(s.log, n) === s.currentTerm"
const vote = "s.votedFor === null || s.votedFor === m.source"
const guard = "({ ...swap, from: [[tokenKey(name), `${token}`], ...swap.from] })"

test.for<readonly [command: string, violated: string, Edit]>([
  ["explore figure-8", "LeaderCompleteness", { file: "src/raft/Commit.ts", from: rule, to: "" }],
  ["scenario check/models/scenarios/figure-8.txt", "StateMachineSafety", { file: "src/raft/Commit.ts", from: rule, to: "" }],
  ["explore election", "VoteOnce", { file: "src/raft/Election.ts", from: `voteFree = ${vote}`, to: "voteFree = true" }],
  ["explore one-to-three", "CommittedIsDurable", { file: "src/raft/Server.ts", from: "InForce(s).voters.every(", to: "InForce(s).voters.some(" }],
  ["explore read-new-leader", "ReadsAreFresh", { file: "src/raft/Read.ts", from: "|| !KnowsCommitted(s)", to: "" }],
  ["explore locks", "OldTokensAreRefused", { file: "src/kv/Locks.ts", from: guard, to: "swap" }]
])("%s violates %s when the rule is broken", ([command, violated, edit]) => {
  using scratch = folder()
  const mutant = makeMutant(join(scratch.path, "mutant"), "tour", [edit])
  const args = ["--import", hooks, join(root, "cli/main.ts"), ...command.split(" ")]
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8", env: { ...process.env, LOCKSTEP_MUTANT: mutant } })
  expect(status).toBe(1)
  expect(stdout).toContain(`violates ${violated}`)
  for (const said of [command, edit.file, violated]) expect(tour).toContain(said)
})

test("the first story ends as the tour says", () => {
  const stories = blocksOf("docs/internals/reading-the-code.md").map(({ text }) => text).filter((text) => text.startsWith("servers "))
  expect(stories).toHaveLength(1)
  expect(runScenario(stories[0]!, "docs/internals/reading-the-code.md").differences).toEqual([])
})
