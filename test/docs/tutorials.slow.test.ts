// Goal: a reader who follows a tutorial or an exercise sees what the page says. Method: inject the same bugs into a
// copy of the sources; save the same files and run the same commands.
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { makeMutant } from "../../check/zoo/mutants/Workshop.ts"
import type { Edit } from "../../check/zoo/mutants/Mutant.ts"
import { blocksOf, commandLines, folder, guides, root, runCommand } from "./Page.ts"

const hooks = fileURLToPath(new URL("../../check/zoo/hooks.ts", import.meta.url))
const read = (file: string): string => readFileSync(join(root, file), "utf8")
const blocks = [...guides, "docs/check/histories.md", "docs/reference/tla-primer.md"].flatMap(blocksOf)

test.for<readonly [command: string, violated: string, Edit]>([
  ["explore figure-8", "LeaderCompleteness", {
    file: "src/raft/Commit.ts",
    from: "&& termAt(s.log, n) === s.currentTerm",
    to: ""
  }],
  ["scenario check/models/scenarios/figure-8.txt", "StateMachineSafety", {
    file: "src/raft/Commit.ts",
    from: "&& termAt(s.log, n) === s.currentTerm",
    to: ""
  }],
  ["explore election", "VoteOnce", {
    file: "src/raft/Election.ts",
    from: "voteFree = s.votedFor === null || s.votedFor === m.source",
    to: "voteFree = true"
  }],
  ["explore one-to-three", "CommittedIsDurable", {
    file: "src/raft/Server.ts",
    from: "InForce(s).voters.every(",
    to: "InForce(s).voters.some("
  }],
  ["explore read-new-leader", "ReadsAreFresh", { file: "src/raft/Read.ts", from: "|| !KnowsCommitted(s)", to: "" }],
  ["explore locks", "OldTokensAreRefused", {
    file: "src/kv/Locks.ts",
    from: "({\n  ...swap,\n  from: [[fenceKey(name, token), `${token}`], ...swap.from]\n})",
    to: "swap"
  }]
])("%s violates %s when the rule is broken", ([command, violated, edit]) => {
  using scratch = folder()
  const mutant = makeMutant(join(scratch.path, "mutant"), "exercise", [edit])
  const args = ["--import", hooks, join(root, "cli/main.ts"), ...command.split(" ")]
  const { status, stdout } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: "utf8",
    env: { ...process.env, LOCKSTEP_MUTANT: mutant }
  })
  expect(status).toBe(1)
  expect(stdout).toContain(`violates ${violated}`)
  const describes = (page: string) => [command, edit.file, violated].every((said) => read(page).includes(said))
  expect(guides.filter(describes)).not.toEqual([])
})

const withSavedFiles = blocks.filter(({ info }) => info === "saved")

test.for(withSavedFiles)("commands on saved files exit as the page says: $page, line $line", async (block) => {
  using scratch = folder()
  for (const { info, text } of blocksOf(block.page)) {
    if (info.startsWith("/tmp/")) writeFileSync(info.replace("/tmp", scratch.path), text)
  }
  for (const line of commandLines(block)) {
    expect({ command: line.command, status: (await runCommand(line, root, scratch.path)).status }).toEqual(line)
  }
})
