// Goal: whoever pastes an emitter that docs/how-to/check-your-raft.md names gets lines that are judged. Method: build it into a program that runs
// a cluster.
import { execFileSync } from "node:child_process"
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { findProgram } from "../../../../../check/tools/support/findProgram.ts"
import { judge } from "../../../../../check/tools/conformance/judge.ts"
import { build, isOffline } from "../../../../../check/runs/conformance/campaign/build.ts"
import type { Program } from "../../../../../check/runs/conformance/campaign/build.ts"

const programs: ReadonlyArray<readonly [Program, ...ReadonlyArray<string>]> = [
  ["lab", "-for", "3s"],
  ["etcd", "-events", "500"],
  ["hashicorp", "-for", "4s"],
  ["raft-rs", "-events", "500"],
  ["etcd-3.6", "-rounds=10"],
  ["hashicorp", "-monotonic", "-for", "1s"]
]

for (const tool of ["go", "cargo"]) {
  const those = programs.filter(([name]) => (name === "raft-rs") === (tool === "cargo"))
  it.skipIf(findProgram([tool]) === undefined).for(those)(
    `%s %s: its emitter writes what a correct Raft does (needs ${tool})`,
    { timeout: 1_800_000 },
    async ([name, ...args], { skip }) => {
      const folder = mkdtempSync(join(tmpdir(), "lockstep-emitter-"))
      onTestFinished(() => rmSync(folder, { recursive: true }))
      const out = join(folder, "out")
      mkdirSync(out)
      let program = ""
      try {
        program = build(name, join(folder, name))
      } catch (error) {
        if (isOffline(error)) skip(`the packages of ${name} can't be reached`)
        throw error
      }
      execFileSync(program, [...args, ...name === "lab" ? [] : ["-out", out]], {
        env: { ...process.env, CONFORM: out }
      })
      const verdict = await judge(readdirSync(out).map((file) => join(out, file)))
      expect(verdict.broken).toBeUndefined()
      expect(verdict.lines).toBeGreaterThan(20)
    }
  )
}
