// Goal: `explore FILE --workers` gives the result of one thread, and says that it used one.
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"

const explored = (...flags: Array<string>) =>
  spawnSync(process.execPath, ["cli/main.ts", "explore", "examples/protocols/two-phase-commit/twin.ts", ...flags], {
    encoding: "utf8"
  })

test("--workers adds only a note to the output", () => {
  const { status, stdout } = explored("--workers", "2")
  const [before, after] = stdout.split(/note: the search ran in one thread.*\n/)
  expect([status, before + after]).toEqual([0, explored().stdout])
})

test("--workers with --walks prints the same note", () => {
  const { status, stdout } = explored("--workers", "2", "--walks", "1")
  expect([status, stdout]).toEqual([3, expect.stringContaining("note: the search ran in one thread")])
})
