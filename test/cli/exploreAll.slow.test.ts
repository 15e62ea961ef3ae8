// Goal: `lockstep explore` without a model finds what an edit breaks, and its last line repeats the finding.
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { mutants } from "../../check/zoo/mutants/mutants.ts"
import { makeMutant } from "../../check/zoo/mutants/Workshop.ts"
import { folder, root } from "../docs/Page.ts"
import { main } from "../support/Program.ts"

const explore = (...args: ReadonlyArray<string>) =>
  spawnSync(process.execPath, [main(), "explore", ...args], { encoding: "utf8" })

test.for([
  { id: "E07", property: "ElectionSafety", ignoresHelpers: true },
  { id: "K04", property: "RefinesKV", ignoresHelpers: false }
])("the mutant $id violates $property, also by the printed command", ({ id, ignoresHelpers, property }) => {
  using scratch = folder()
  const mutant = makeMutant(join(scratch.path, "mutant"), id, mutants.find((one) => one.id === id)!.edits)
  const run = (args: ReadonlyArray<string>) => {
    const { status, stdout } = spawnSync(
      process.execPath,
      ["--import", "./check/zoo/hooks.ts", "cli/main.ts", ...args],
      {
        cwd: root,
        encoding: "utf8",
        env: { ...process.env, LOCKSTEP_MUTANT: mutant }
      }
    )
    expect(status).toBe(1)
    return JSON.parse(stdout) as { command: string; violations: ReadonlyArray<unknown> }
  }
  const { command, violations } = run(["explore", "--json"])
  expect(violations).toMatchObject([{ kind: "property", name: property }])
  expect(command.includes("--property")).toBe(ignoresHelpers)
  expect(run([...command.split(" ").slice(1), "--json"]).violations).toContainEqual(violations[0])
})

test("a search that runs out of time is undecided", () => {
  const { status, stdout } = explore("--timeout", "0.001", "--json")
  expect([status, JSON.parse(stdout)]).toMatchObject([3, { verdict: "undecided", stopped: "timeout", violations: [] }])
})

test.for([
  { args: ["--terms", "1"], message: "--terms applies only to a named model" },
  { args: ["election", "--property", "RefinesKV"], message: "--property RefinesKV: expected a property of election" },
  {
    args: ["election", "--property", "VoteOnce", "--workers", "2"],
    message: "--property applies only to a search in one thread"
  }
])("$args is bad input", ({ args, message }) => {
  expect(explore(...args)).toMatchObject({ status: 2, stdout: "", stderr: expect.stringContaining(message) })
})
