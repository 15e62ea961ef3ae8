// Goal: a clone's `lockstep` works in any directory, as docs/run/cluster.md says. Method: run bin/lockstep in a shell.
import { cpSync, mkdirSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { folder, root } from "./Page.ts"

test("a link to the launcher resolves paths in the caller's directory", () => {
  using scratch = folder()
  const cwd = join(scratch.path, "a directory")
  mkdirSync(cwd)
  symlinkSync(join(root, "bin/lockstep"), join(cwd, "lockstep"))
  cpSync(join(root, "examples/transactions/stale-read.edn"), join(cwd, "my history.edn"))
  const env = { ...process.env, PATH: `${cwd}:${process.env["PATH"]}` }
  const { status, stdout } = spawnSync("sh", ["-c", "lockstep verify 'my history.edn'"], { cwd, env, encoding: "utf8" })
  expect(stdout).toContain("my history.edn: 3 operations")
  expect(status).toBe(1)
})

test("the launcher of a clone without dependencies names the step that installs them", () => {
  using clone = folder()
  cpSync(join(root, "bin"), join(clone.path, "bin"), { recursive: true })
  const { status, stderr } = spawnSync(join(clone.path, "bin/lockstep"), ["models"], { encoding: "utf8" })
  expect(stderr).toBe(`lockstep: the dependencies are missing: run "npm run just setup" in ${clone.path}\n`)
  expect(status).toBe(4)
})
