// Goal: a reader who follows a tutorial or an exercise sees what the page says. Method: inject the same bugs into a
// copy of the sources; save the same files and run the same commands.
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { makeMutant } from "../../check/zoo/mutants/Workshop.ts"
import { breakagesOf } from "./chapters.ts"
import { blocksOf, commandLines, folder, guides, pages, root, runCommand } from "./Page.ts"

const hooks = fileURLToPath(new URL("../../check/zoo/hooks.ts", import.meta.url))
const blocks = pages.flatMap(blocksOf)

test.for(guides.flatMap(breakagesOf))("$page: $command violates $violated", ({ command, edit, excerpt, violated }) => {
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
  expect(stdout).toContain(excerpt)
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
