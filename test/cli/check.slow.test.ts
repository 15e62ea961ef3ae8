// Goal: `check` runs what is named, says what did not run, and hides no changed module. Method: a copy of the project.
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { spawnSync } from "../../check/tools/support/childProcess.ts"
import { hasJava } from "../support/hasJava.ts"
import { temporaryDirectory } from "../support/temporary.ts"

const root = join(import.meta.dirname, "../..")
const withoutJava = { PATH: "" }
const lockstep = (project, args, env = process.env) =>
  spawnSync(process.execPath, [join(project, "cli/main.ts"), ...args], { encoding: "utf8", env })

test("--json lists the rows that did not run", () => {
  const { status, stdout } = lockstep(root, ["check", "split-vote", "--json"])
  const [ran, ...others] = JSON.parse(stdout).rows
  expect([status, ran]).toMatchObject([0, { section: "models", check: "split-vote", verdict: "as pinned" }])
  expect(new Set(others.map(({ verdict }) => verdict))).toEqual(new Set(["not run"]))
  expect(others).toHaveLength(lockstep(root, ["check", "--list"]).stdout.trim().split("\n").length - 1)
})

test("an unknown name is bad usage, and a run of skipped rows is no pass", () => {
  expect(lockstep(root, ["check", "nope"]).status).toBe(2)
  expect(lockstep(root, ["check", "replayed by TLC"], withoutJava))
    .toMatchObject({ status: 4, stdout: expect.stringMatching(/^SKIPPED scenarios/m) })
})

test.skipIf(!hasJava)("a comment after EXTENDS does not hide a broken coordinator (needs Java)", () => {
  const copy = temporaryDirectory()
  for (const path of ["check", "cli", "entries", "spec", "src", "package.json"]) {
    cpSync(join(root, path), join(copy, path), { recursive: true })
  }
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"))
  const read = (file) => readFileSync(join(copy, file), "utf8")
  const edit = (file, from, to) => writeFileSync(join(copy, file), read(file).replace(from, to))
  edit("spec/Transactions.tla", "EXTENDS Intents, Coordinator", "$& \\* a comment")
  expect(lockstep(copy, ["equal", "transactions-chain", "--stale", "--pin"]).status).toBe(0)
  edit("spec/Coordinator.tla", 'acknowledged("decide")', 'acknowledged("commit")')
  const pins = read("spec/pins.json")
  expect(lockstep(copy, ["check", "transactions-chain"], withoutJava))
    .toMatchObject({ status: 3, stdout: expect.stringContaining("no current pin") })
  expect(lockstep(copy, ["check", "transactions-chain"]))
    .toMatchObject({ status: 1, stdout: expect.stringContaining("violated: Atomic") })
  expect(read("spec/pins.json")).toBe(pins)
})
