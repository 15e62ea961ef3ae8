// Goal: `--weather` selects a run's fault profile and its final fault, and the line that replays a failure keeps both.
import { join } from "node:path"
import { fileURLToPath } from "node:url"
import { describe, expect, it } from "vitest"
import { spawnSync } from "../../../../../check/tools/support/childProcess.ts"
import { makeMutant } from "../../../../../check/zoo/mutants/Workshop.ts"
import { temporaryDirectory } from "../../../../support/temporary.ts"
import { mistakes } from "../../../zoo/simulation/systemMutants.ts"

const project = fileURLToPath(new URL("../../../../../", import.meta.url))

describe("fuzz --weather", () => {
  // Only the final fault `uploadSlowly` finds this bug.
  const mutant = makeMutant(join(temporaryDirectory(), "mutant"), "whole-waits", mistakes["whole-waits"]!.edits)
  const lockstep = (line: string) =>
    spawnSync(
      process.execPath,
      ["--import", join(project, "check/zoo/hooks.ts"), join(project, "cli/main.ts"), ...line.split(" ")],
      { encoding: "utf8", env: { ...process.env, LOCKSTEP_MUTANT: mutant } }
    )

  it("selects a profile and a final fault, and replays a failure with both", { timeout: 600_000 }, () => {
    const found = lockstep("fuzz --level system --weather uploadSlowly --weather idle --servers 1 --runs 8")
    const [verdict, again, _, cluster] = found.stdout.split("\n") as [string, string, string, string]
    expect([found.status, verdict]).toEqual([1, expect.stringMatching(/^violates HealthyServes/)])
    expect(cluster).toContain(`"profile":"idle"`)
    const replayed = lockstep(again.replace("again: lockstep ", ""))
    expect([replayed.status, ...replayed.stdout.split("\n", 2)]).toEqual([1, verdict, again])
  })

  it.each([
    ["--level system --weather idle --weather stall", "idle and stall: expected at most one fault profile"],
    ["--level system --weather hangFile --weather slowDisks", "expected at most one final fault"],
    ["--level shards --weather hangFile", "with --level shards there are"]
  ])("refuses %s", (flags, reason) => {
    expect(lockstep(`fuzz ${flags}`)).toMatchObject({ status: 2, stderr: expect.stringContaining(reason) })
  })
})
